package legacy

// CREATE TABLE and CREATE STREAM.
const (
	// ConflictingDeclarations: NULL with NOT NULL, and history = false with SYSTEM VERSIONING, are
	// accepted.
	ConflictingDeclarations = fixedIn3
	// DuplicateUniqueKept: a repeated UNIQUE creates a second constraint.
	DuplicateUniqueKept = fixedIn3
	// DeferrableMisapplied: a primary key is never deferrable, and DEFERRABLE applies to the last
	// UNIQUE or REFERENCES of any column. Fix: a misplaced one is 42601.
	DeferrableMisapplied = fixedIn3
	// ReferenceSkipsNewTable: a foreign key to the new table's own name refers to a table that comes
	// later in the search path.
	ReferenceSkipsNewTable = fixedIn3
	// ReferenceClausesUnchecked: ON DELETE SET NULL can name columns outside the foreign key, and the
	// referenced key can be deferrable. Fix: both are rejected, the former with 42P10.
	ReferenceClausesUnchecked = fixedIn3
	// ReferenceTypesUnchecked: the sides of a foreign key can be different enums, text-backed types
	// or arrays.
	ReferenceTypesUnchecked = fixedIn3
	// TableAsKeepsModifiers: CREATE TABLE AS keeps the modifier of an argument for the result of an
	// aggregate or window function, and for a value that is merged with NULL or with another modifier.
	TableAsKeepsModifiers = fixedIn3
	// TableAsReadsPendingView: CREATE TABLE AS binds the new columns of a view that is being
	// replaced, but reads its old rows.
	TableAsReadsPendingView = fixedIn3
	// LikeIgnoresExcluding: EXCLUDING has no effect after INCLUDING ALL.
	LikeIgnoresExcluding = fixedIn3
	// LikeSharesIdentity: LIKE copies an identity column as a default that uses the original's
	// sequence.
	LikeSharesIdentity = fixedIn3
	// LikeSkipsUniques: LIKE ... INCLUDING INDEXES does not copy unique constraints.
	LikeSkipsUniques = fixedIn3
	// LikeCopiesRowNumber: LIKE copies an expression over weir_rowid as one over the first column.
	// Fix: 0A000.
	LikeCopiesRowNumber = fixedIn3
	// StreamTakesTableFeatures: CREATE STREAM accepts ON COMMIT, and the indexes, identities and
	// volatile defaults that LIKE copies. Fix: they are rejected, as is a stream or history from a
	// query.
	StreamTakesTableFeatures = fixedIn3
	// TemporarySequenceIsPermanent: validators ignore TEMPORARY in CREATE SEQUENCE. Fix: 0A000.
	TemporarySequenceIsPermanent = fixedIn3
	// PredicateRejectsWidening: an index predicate cannot compare integers of different widths.
	PredicateRejectsWidening = fixedIn3
)

// ALTER TABLE and DROP.
const (
	// AlterAppliesAsWritten: subcommands apply in the written order, and not in PostgreSQL's passes.
	AlterAppliesAsWritten = fixedIn3
	// AlterIgnoresKind: ALTER STREAM and ALTER SEQUENCE change relations of other kinds.
	AlterIgnoresKind = fixedIn3
	// AlterRevalidatesChecks: ALTER TABLE evaluates all checks again, also those that it does not
	// affect.
	AlterRevalidatesChecks = fixedIn3
	// AddedColumnTakesLaterDefault: existing rows get the value of a SET DEFAULT that follows ADD
	// COLUMN.
	AddedColumnTakesLaterDefault = fixedIn3
	// AddIdentityNumbersRows: ADD IDENTITY after ADD COLUMN tries to number the existing rows, which
	// is an internal error.
	AddIdentityNumbersRows = fixedIn3
	// IdentityUnprotected: an identity column can become nullable, or get another default or a type
	// that is no integer.
	IdentityUnprotected = fixedIn3
	// IdentityUsesOldSequence: DROP IDENTITY on a former serial column drops the wrong sequence.
	IdentityUsesOldSequence = fixedIn3
	// CheckNameCollides: a new check can take the name of a unique constraint or foreign key.
	CheckNameCollides = fixedIn3
	// RenameLosesComment: the comment on a constraint does not follow it to a new name.
	// Test: testnet/abcisim.TestLegacyComments
	RenameLosesComment = fixedIn3
	// RetypeTwiceAccepted: a statement can change a column's type twice, if the second change converts
	// nothing. Fix: 0A000.
	RetypeTwiceAccepted = fixedIn3
	// RetypeSkipsValidation: a change of type to an enum or a text-backed type does not validate the
	// values.
	RetypeSkipsValidation = fixedIn3
	// RetypeRebindsEarly: a check is bound again after each change of type, and fails if it needs
	// both.
	RetypeRebindsEarly = fixedIn3
	// RetypeRebindsOldText: a change of type binds a check from its stored text, which has the casts
	// for the old type. Fix: they are removed, and a check or index on the whole row survives.
	RetypeRebindsOldText = fixedIn3
	// RetypeDropsLengthCheck: a user's check on the length of a column is taken for the limit of a
	// varchar.
	RetypeDropsLengthCheck = fixedIn3
	// RetypeKeepsSerialCast: the default of a serial column keeps its cast to the old type.
	RetypeKeepsSerialCast = fixedIn3
	// RetypeCastsStoredDefault: a change of type converts the default as rounded to the old type, and
	// not as written.
	RetypeCastsStoredDefault = fixedIn3
	// HistoryLosesKeyColumn: a key column can be dropped from a table with history. Fix: 0A000.
	HistoryLosesKeyColumn = fixedIn3
	// DropColumnRepeatsIndex: dropping two columns of one index drops the index twice, and fails.
	DropColumnRepeatsIndex = fixedIn3
	// DropColumnDropsRowChecks: DROP COLUMN silently drops the checks and indexes on the whole row.
	// Fix: it needs CASCADE.
	DropColumnDropsRowChecks = fixedIn3
	// DropColumnIgnoresSelfReference: DROP COLUMN ignores the table's own foreign keys to the column.
	DropColumnIgnoresSelfReference = fixedIn3
	// UnusedUniqueUndroppable: a unique constraint cannot be dropped if a foreign key has its
	// columns, even if another serves that key, or the statement drops it.
	UnusedUniqueUndroppable = fixedIn3
	// UsedSequenceDropped: a column or table is dropped with its sequence while another table's
	// default uses that.
	UsedSequenceDropped = fixedIn3
	// DropSchemaIgnoresUsers: DROP SCHEMA CASCADE ignores what uses its functions, sequences and enums
	// from other schemas. Fix: it drops dependent views and functions, and is 2BP01 if a table
	// elsewhere uses one of these, or a function its enums.
	DropSchemaIgnoresUsers = fixedIn3
)

// Enums.
const (
	// AlterTypeAcceptsBadLabels: RENAME VALUE accepts a label that is too long, and an empty label is
	// taken for an absent clause. Fix: an empty label is 22023.
	AlterTypeAcceptsBadLabels = fixedIn3
	// EnumUsersIgnored: an enum can be altered or dropped while a plan, an expression or a function
	// depends on its labels. Fix: ADD VALUE is rejected while a stored plan or expression embeds the
	// labels or a view has weir.lists_enum.N, and RENAME VALUE and DROP TYPE while one, or a function,
	// uses the type. A default that lists the labels is not folded.
	EnumUsersIgnored = fixedIn3
	// DropTypeMisreadsNames: DROP TYPE t[] drops t instead of failing, and a repeated name, or a
	// missing schema with IF EXISTS, fails.
	DropTypeMisreadsNames = fixedIn3
)

// Views.
const (
	// StateEntriesRejected: a view cannot have the option state_entries.
	StateEntriesRejected = fixedIn2
	// ReplacedViewLosesComments: replacing a view discards its comments.
	// Test: testnet/abcisim.TestLegacyComments
	ReplacedViewLosesComments = fixedIn3
	// ReplaceMovesHiddenColumns: a new query can move the hidden columns that a plain view reads.
	ReplaceMovesHiddenColumns = fixedIn3
	// InlinedViewsUntracked: a view does not depend on the materialized views that it inlines, and
	// keeps their old queries. Fix: it needs SELECT on them, and is replaced with them.
	InlinedViewsUntracked = fixedIn3
)

// Functions.
const (
	// LanguageCheckedLate: a function in an unknown language is rejected for its types instead of with
	// 0A000.
	LanguageCheckedLate = fixedIn3
	// SignaturesLoseEnums: an enum in a signature becomes text.
	SignaturesLoseEnums = fixedIn3
	// SignaturesLoseTextTypes: char, varchar, json and the text-backed types in a signature become
	// text, so CREATE OR REPLACE, ALTER and DROP FUNCTION do not tell them apart. Old views keep it.
	SignaturesLoseTextTypes = fixedIn3
	// ArrayFunctionsNotFound: DROP and ALTER FUNCTION do not find a function by a signature with an
	// array.
	ArrayFunctionsNotFound = fixedIn3
	// JSONAggregatesNotReserved: a function can be named json_agg or json_object_agg.
	JSONAggregatesNotReserved = fixedIn3
)

// Privileges and procedures.
const (
	// GrantedByIgnored: GRANTED BY is ignored. Fix: an error.
	GrantedByIgnored = fixedIn3
	// PublicMeansSigner: CREATE SCHEMA ... AUTHORIZATION PUBLIC makes the signer the owner.
	// Fix: 42704.
	PublicMeansSigner = fixedIn3
	// CallIgnoresSyntax: CALL ignores the procedure's schema, and DISTINCT, ORDER BY and VARIADIC.
	// Fix: the schema must be public or pg_catalog, and the others are rejected.
	CallIgnoresSyntax = fixedIn3
	// UnsupportedOwnerPanics: OWNER TO for the schema public, a database or another object without an
	// owner is an internal error. Fix: 0A000.
	UnsupportedOwnerPanics = fixedIn4
)
