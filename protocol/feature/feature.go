package feature

// Since is the first protocol version that has an addition. Zero means all versions.
type Since uint32

// Version 2.
const (
	// PackedBodies: a payload may be compressed as a Zstandard frame, and may use row format 2. The
	// uncompressed sizes of a transaction and of a block are limited.
	PackedBodies Since = 2
	// CountedParameters: the stored parameters are preceded by their count, so that more can be added.
	CountedParameters Since = 2
	// LateRows: streams include their late rows.
	LateRows Since = 2
	// WholeAppends: an Append can be marked as whole, so that one invalid row rejects the transaction.
	WholeAppends Since = 2
	// IdleCheckpoints: a checkpoint is taken at most idle_blocks blocks after the previous one.
	IdleCheckpoints Since = 2
	// DeclaredWork: a transaction with SQL declares its maximum work, which counts towards its block's
	// limit. Block proposals take transactions from the roles in turn.
	DeclaredWork Since = 2
	// Successors: a view whose query is replaced keeps running the old query until the new one has
	// been backfilled.
	Successors Since = 2
	// Members: the network has system tables. Organisations, keys and validators are changed by SQL
	// and by votes. Only its owner can drop, alter or suspend a relation.
	Members Since = 2
	// Schemas: relations belong to schemas, and statements are bound with a search path.
	Schemas Since = 2
	// ReadRights: GRANT SELECT is stored, and enforced for the relations that statements read.
	ReadRights Since = 2
)

// Version 3.
const (
	// Histories: a history has one version for each transaction, with its signer, and writes can
	// read current_user.
	Histories Since = 3
	// Corrections: the owner of a stream can retract a row.
	Corrections Since = 3
	// SessionZones: a statement carries its session's time zone and date style, and times can be
	// infinite.
	SessionZones Since = 3
	// FlinkSQL: statements may use the syntax, types and functions of Flink SQL.
	FlinkSQL Since = 3
	// Models: there are models, which are imported or trained, and functions that evaluate them.
	Models Since = 3
	// Modules: functions can be written in WebAssembly, if the parameter wasm allows it.
	Modules Since = 3
	// Lineage: a stream with the option lineage keeps the signing key and header of each batch.
	Lineage Since = 3
	// Links: a stream or a table can import the proven rows of views in other networks.
	Links Since = 3
	// Policies: a policy restricts a role to its own rows, which can be proven in a blinded tree.
	Policies Since = 3
)
