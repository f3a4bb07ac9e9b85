package feature

// Views and their storage.
const (
	// BoundedState: a view whose state exceeds the parameter view_entries is suspended.
	BoundedState Since = 2
	// BoundedLeaves: a leaf of a tree is limited in bytes, and not only in entries.
	BoundedLeaves Since = 3
	// LateRowCounts: a view reads <stream>_late too, and counts the rows that its closed windows miss.
	LateRowCounts Since = 3
)

// Blocks.
const (
	// HeaderTree: a checkpoint contains the peaks of a Merkle mountain range over all header hashes.
	HeaderTree Since = 2
	// IndexedWrites: the statements of transactions find their rows through indexes.
	IndexedWrites Since = 2
	// LoadSigners: a load records the key that began it.
	LoadSigners Since = 3
	// ListedLegacyKeys: weir_keys also lists the keys that roles had under protocol version 1.
	ListedLegacyKeys Since = 3
)
