package feature

// Blocks, and the execution of their statements.
const (
	// HeaderTree: a checkpoint contains the peaks of a Merkle mountain range over all header hashes.
	HeaderTree Since = 2
	// IndexedWrites: the statements of transactions find their rows through indexes.
	IndexedWrites Since = 2
	// AccessPaths: keys and indexes serve lists, OR, prefixes, joins, min, max and backward order, and
	// UPDATE and DELETE read only ranges of the key.
	AccessPaths Since = 3
	// LoadSigners: a load records the key that began it.
	LoadSigners Since = 3
	// TimedLoads: a load expires only after 15 seconds without a part, or five minutes after its
	// first, however many blocks have passed.
	TimedLoads Since = 5
	// ListedLegacyKeys: weir_keys also lists the keys that roles had under protocol version 1.
	ListedLegacyKeys Since = 3
)
