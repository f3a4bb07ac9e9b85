package feature

// Since is the first protocol version that has an addition. Zero means all versions.
type Since uint32

// Formats, members and schemas. See docs/spec/header.md and docs/spec/system-tables.md.
const (
	// PackedBodies: a payload may be compressed as a Zstandard frame, and may use row format 2. The
	// uncompressed sizes of a transaction and of a block are limited.
	PackedBodies Since = 2
	// CountedParameters: the stored parameters are preceded by their count, so that more can be added.
	CountedParameters Since = 2
	// LateRows: a stream with a watermark includes its late rows, and <stream>_on_time has the others
	// and the watermarks. A stream of version 1, and the views over it, show only its on-time rows.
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
	// and by votes, for which GOVERN is the privilege. There are REVOKE, row quotas and stamps. Only
	// its owner can drop, alter, erase, suspend or resume a relation, or grant privileges on it. A
	// Change needs INSERT to insert, also UPDATE to replace, and DELETE to delete.
	Members Since = 2
	// Schemas: relations belong to schemas, and statements are bound with a search path. Earlier
	// objects are in public.
	Schemas Since = 2
	// ReadRights: GRANT SELECT is stored, and enforced for the relations that statements read.
	ReadRights Since = 2
)

// Histories, settings and extensions. See docs/spec/histories.md and docs/spec/wasm.md.
const (
	// Histories: a history has one version for each transaction, with its signer, and writes can read
	// current_user. Old objects: A history keeps one version for each block time, only the system
	// columns weir_valid_from and weir_deleted, and up to 254 columns; weir_histories.versions shows
	// "block". To convert it, save it with CREATE TABLE AS, renaming the system columns. Then run DROP
	// SYSTEM VERSIONING and ADD SYSTEM VERSIONING in one transaction.
	Histories Since = 3
	// Corrections: the owner of a stream can retract a row.
	Corrections Since = 3
	// SessionZones: a statement carries its session's time zone and date style, which a materialized
	// view stores as options. Times other than event times can be infinite. Old objects: Views compute
	// in UTC. A definition that contains AT TIME ZONE 'UTC' makes all its casts between timestamp and
	// timestamptz in UTC.
	SessionZones Since = 3
	// FlinkSQL: statements may use the syntax, types, functions and group windows of Flink SQL.
	// Validators translate the text before they parse it, and store the translation. A generated
	// column of type unknown takes the type of its expression, INSERT skips computed columns, and DROP
	// TABLE drops a stream whose stored statement begins with CREATE TABLE.
	FlinkSQL Since = 3
	// Models: there are blobs, models, which are imported or trained, and predict and its relatives,
	// ML_PREDICT and ML_EVALUATE.
	Models Since = 3
	// Modules: functions and aggregates can be written in WebAssembly, if the parameter wasm allows it
	// and the role has may_create_wasm.
	Modules Since = 3
	// Lineage: a stream with the option lineage keeps the signing key and header of each batch.
	Lineage Since = 3
	// Links: a stream or a table can import the proven rows of views in other networks.
	Links Since = 3
	// Policies: a policy restricts a role to its own rows, which can be proven in a blinded tree. Once
	// a relation has been blinded, the top tree is masked.
	Policies Since = 3
)
