package legacy

// CREATE TABLE and CREATE STREAM.
const (
	// ConflictingDeclarations: NULL with NOT NULL, and history = false with SYSTEM VERSIONING, are
	// accepted.
	ConflictingDeclarations = fixedIn3 | screened
	// DuplicateUniqueKept: a repeated UNIQUE creates a second constraint.
	DuplicateUniqueKept = fixedIn3 | screened
	// DeferrableMisapplied: a primary key is never deferrable, and DEFERRABLE applies to the last
	// UNIQUE or REFERENCES of any column.
	DeferrableMisapplied = fixedIn3 | screened
	// ReferenceSkipsNewTable: a foreign key to the new table's own name refers to a table that comes
	// later in the search path.
	ReferenceSkipsNewTable = fixedIn3 | screened
	// ReferenceClausesUnchecked: ON DELETE SET NULL can name columns outside the foreign key, and the
	// referenced key can be deferrable.
	ReferenceClausesUnchecked = fixedIn3 | screened
	// ReferenceTypesUnchecked: the sides of a foreign key can be different enums, text-backed types
	// or arrays.
	ReferenceTypesUnchecked = fixedIn3 | screened
	// TableAsKeepsModifiers: CREATE TABLE AS gives a computed column the type modifier of an
	// argument.
	TableAsKeepsModifiers = fixedIn3
	// TableAsReadsPendingView: CREATE TABLE AS binds the new columns of a view that is being
	// replaced, but reads its old rows.
	TableAsReadsPendingView = fixedIn3
	// LikeIgnoresExcluding: EXCLUDING has no effect after INCLUDING ALL.
	LikeIgnoresExcluding = fixedIn3 | screened
	// LikeSharesIdentity: LIKE copies an identity column as a default that uses the original's
	// sequence.
	LikeSharesIdentity = fixedIn3 | screened
	// LikeSkipsUniques: LIKE ... INCLUDING INDEXES does not copy unique constraints.
	LikeSkipsUniques = fixedIn3 | screened
	// LikeCopiesRowNumber: LIKE copies an expression over weir_rowid as one over the first column.
	LikeCopiesRowNumber = fixedIn3 | screened
	// StreamTakesTableFeatures: CREATE STREAM accepts ON COMMIT, and the indexes and volatile
	// defaults that LIKE copies.
	StreamTakesTableFeatures = fixedIn3 | screened
	// TemporarySequenceIsPermanent: validators ignore TEMPORARY in CREATE SEQUENCE.
	TemporarySequenceIsPermanent = fixedIn3 | screened
	// PredicateRejectsWidening: an index predicate cannot compare integers of different widths.
	PredicateRejectsWidening = fixedIn3
)

// ALTER TABLE and DROP.
const (
	// AlterAppliesAsWritten: subcommands apply in the written order, and not in PostgreSQL's passes.
	AlterAppliesAsWritten = fixedIn3 | screened
	// AlterIgnoresKind: ALTER STREAM and ALTER SEQUENCE change relations of other kinds.
	AlterIgnoresKind = fixedIn3 | screened
	// AlterRevalidatesChecks: ALTER TABLE evaluates all checks again, also those that it does not
	// affect.
	AlterRevalidatesChecks = fixedIn3 | screened
	// AddedColumnTakesLaterDefault: existing rows get the value of a SET DEFAULT that follows ADD
	// COLUMN.
	AddedColumnTakesLaterDefault = fixedIn3 | screened
	// AddIdentityNumbersRows: ADD IDENTITY after ADD COLUMN tries to number the existing rows, which
	// is an internal error.
	AddIdentityNumbersRows = fixedIn3 | screened
	// IdentityUnprotected: an identity column can become nullable, or get another default or a type
	// that is no integer.
	IdentityUnprotected = fixedIn3 | screened
	// IdentityUsesOldSequence: DROP IDENTITY on a former serial column drops the wrong sequence.
	IdentityUsesOldSequence = fixedIn3 | screened
	// CheckNameCollides: a new check can take the name of a unique constraint or foreign key.
	CheckNameCollides = fixedIn3 | screened
	// RenameLosesComment: the comment on a constraint does not follow it to a new name.
	// Test: testnet/abcisim.TestLegacyComments
	RenameLosesComment = fixedIn3 | screened
	// RetypeTwiceAccepted: a statement can change a column's type twice, if the second change
	// converts nothing.
	RetypeTwiceAccepted = fixedIn3 | screened
	// RetypeSkipsValidation: a change of type to an enum or a text-backed type does not validate the
	// values.
	RetypeSkipsValidation = fixedIn3 | screened
	// RetypeRebindsEarly: a check is bound again after each change of type, and fails if it needs
	// both.
	RetypeRebindsEarly = fixedIn3 | screened
	// RetypeRebindsOldText: a change of type binds a check from its stored text, which has the casts
	// for the old type.
	RetypeRebindsOldText = fixedIn3 | screened
	// RetypeDropsLengthCheck: a user's check on the length of a column is taken for the limit of a
	// varchar.
	RetypeDropsLengthCheck = fixedIn3 | screened
	// RetypeKeepsSerialCast: the default of a serial column keeps its cast to the old type.
	RetypeKeepsSerialCast = fixedIn3 | screened
	// RetypeCastsStoredDefault: a change of type converts the default as rounded to the old type, and
	// not as written.
	RetypeCastsStoredDefault = fixedIn3
	// HistoryLosesKeyColumn: a key column can be dropped from a table with history.
	HistoryLosesKeyColumn = fixedIn3
	// DropColumnRepeatsIndex: dropping two columns of one index drops the index twice, and fails.
	DropColumnRepeatsIndex = fixedIn3 | screened
	// DropColumnDropsRowChecks: DROP COLUMN silently drops the checks and indexes on the whole row.
	DropColumnDropsRowChecks = fixedIn3 | screened
	// DropColumnIgnoresSelfReference: DROP COLUMN ignores the table's own foreign keys to the column.
	DropColumnIgnoresSelfReference = fixedIn3 | screened
	// UnusedUniqueUndroppable: a unique constraint cannot be dropped if a foreign key has its
	// columns, even if another serves that key, or the statement drops it.
	UnusedUniqueUndroppable = fixedIn3 | screened
	// UsedSequenceDropped: a column or table is dropped with its sequence while another table's
	// default uses that.
	UsedSequenceDropped = fixedIn3 | screened
	// DropSchemaIgnoresUsers: DROP SCHEMA CASCADE ignores what uses its functions, sequences and
	// enums from other schemas.
	DropSchemaIgnoresUsers = fixedIn3 | screened
)

// Enums.
const (
	// AlterTypeAcceptsBadLabels: RENAME VALUE accepts a label that is too long, and an empty label is
	// taken for an absent clause.
	AlterTypeAcceptsBadLabels = fixedIn3 | enumOrder
	// EnumUsersIgnored: an enum can be altered or dropped while a plan, an expression or a function
	// depends on its labels.
	EnumUsersIgnored = fixedIn3 | enumOrder
	// DropTypeMisreadsNames: DROP TYPE t[] drops t, and a repeated name, or a missing schema with IF
	// EXISTS, fails.
	DropTypeMisreadsNames = fixedIn3 | enumOrder
)

// Views.
const (
	// StateEntriesRejected: a view cannot have the option state_entries.
	StateEntriesRejected = fixedIn2 | screened
	// ReplacedViewLosesComments: replacing a view discards its comments.
	// Test: testnet/abcisim.TestLegacyComments
	ReplacedViewLosesComments = fixedIn3
	// ReplaceMovesHiddenColumns: a new query can move the hidden columns that a plain view reads.
	ReplaceMovesHiddenColumns = fixedIn3
	// InlinedViewsUntracked: a view does not depend on the materialized views that it inlines, and
	// keeps their old queries.
	InlinedViewsUntracked = fixedIn3
)

// Functions.
const (
	// LanguageCheckedLate: a function in an unknown language is rejected for its types instead.
	LanguageCheckedLate = fixedIn3 | screened
	// SignaturesLoseEnums: an enum in a signature becomes text.
	SignaturesLoseEnums = fixedIn3 | enumOrder
	// SignaturesLoseTextTypes: char, varchar, json and the text-backed types in a signature become
	// text.
	SignaturesLoseTextTypes = fixedIn3
	// ArrayFunctionsNotFound: DROP FUNCTION does not find a function by a signature with an array.
	ArrayFunctionsNotFound = fixedIn3
	// JSONAggregatesNotReserved: a function can be named json_agg or json_object_agg.
	JSONAggregatesNotReserved = fixedIn3
)

// Privileges and procedures.
const (
	// GrantedByIgnored: GRANTED BY is ignored.
	GrantedByIgnored = fixedIn3 | screened
	// PublicMeansSigner: CREATE SCHEMA ... AUTHORIZATION PUBLIC makes the signer the owner.
	PublicMeansSigner = fixedIn3 | screened
	// CallIgnoresSyntax: CALL ignores the procedure's schema, and DISTINCT, ORDER BY and VARIADIC.
	CallIgnoresSyntax = fixedIn3 | screened
	// UnsupportedOwnerPanics: OWNER TO for the schema public, a database or another object without an
	// owner is an internal error.
	UnsupportedOwnerPanics = fixedIn4
)
