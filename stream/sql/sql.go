package sql

import (
	"weir/stream/catalog"
	"weir/stream/expr"
	"weir/stream/plan"
	"weir/stream/sql/bind"
	"weir/stream/sql/parse"
	"weir/stream/sql/rewrite"
	"weir/stream/sql/statement"
	"weir/stream/value"
)

// Error is a refused statement: an SQLSTATE, one clear sentence, and where in the text.
type Error = parse.Error

// Raw is one parsed statement; its names mean nothing yet.
type Raw = parse.Raw

// Options say how a statement is bound: declared types and values of its parameters.
type Options = statement.Options

// RowSecurity tells the binder to whom policies apply.
type RowSecurity = statement.RowSecurity

// RowCheck names a test of the rows that a statement writes.
type RowCheck = statement.RowCheck

// RowChecks holds the tests that need a query.
type RowChecks = statement.RowChecks

// Barrier describes the security barrier of a statement.
type Barrier = statement.Barrier

// ByCommandAndSelect marks an UPDATE or DELETE to which the policies for SELECT apply too.
const ByCommandAndSelect = statement.ByCommandAndSelect

// The bound statements.
type (
	Statement       = statement.Statement
	Notice          = statement.Notice
	Info            = statement.Info
	CreateStream    = statement.CreateStream
	CreateTable     = statement.CreateTable
	CreateView      = statement.CreateView
	CreatePlainView = statement.CreatePlainView
	CreateSequence  = statement.CreateSequence
	AlterSequence   = statement.AlterSequence
	CreateEnum      = statement.CreateEnum
	AlterTable      = statement.AlterTable
	Advance         = statement.Advance
	Alter           = statement.Alter
	RenameIndex     = statement.RenameIndex
	Truncate        = statement.Truncate
	CreateTableAs   = statement.CreateTableAs
	CreateFunction  = statement.CreateFunction
	DropFunction    = statement.DropFunction
	CreateModel     = statement.CreateModel
	Server          = statement.Server
	AlterLink       = statement.AlterLink
	DropModel       = statement.DropModel
	UploadBlob      = statement.UploadBlob
	CreateIndex     = statement.CreateIndex
	DropIndex       = statement.DropIndex
	Drop            = statement.Drop
	Insert          = statement.Insert
	Conflict        = statement.Conflict
	SetConstraints  = statement.SetConstraints
	Returning       = statement.Returning
	Part            = statement.Part
	Asked           = statement.Asked
	Update          = statement.Update
	Delete          = statement.Delete
	Through         = statement.Through
	ViewFilter      = statement.ViewFilter
	Merge           = statement.Merge
	MergeAction     = statement.MergeAction
	CTID            = statement.CTID
	Select          = statement.Select
	Explain         = statement.Explain
	Copy            = statement.Copy
	Attach          = statement.Attach
	Numbered        = statement.Numbered
	Savepoint       = statement.Savepoint
	SavepointAction = statement.SavepointAction
	Grant           = statement.Grant
	Privilege       = statement.Privilege
	AlterView       = statement.AlterView
	Erase           = statement.Erase
	Correction      = statement.Correction
	Begin           = statement.Begin
	Commit          = statement.Commit
	Rollback        = statement.Rollback
	Set             = statement.Set
	Show            = statement.Show
	Discard         = statement.Discard
	Deallocate      = statement.Deallocate
	Release         = statement.Release
	CreateRole      = statement.CreateRole
	AlterRole       = statement.AlterRole
	Joint           = statement.Joint
	DropRole        = statement.DropRole
	GrantRole       = statement.GrantRole
	AlterSystem     = statement.AlterSystem
	CreateDatabase  = statement.CreateDatabase
	AlterDatabase   = statement.AlterDatabase
	DropDatabase    = statement.DropDatabase
	Call            = statement.Call
	CreateSchema    = statement.CreateSchema
	DropSchema      = statement.DropSchema
	GrantSchema     = statement.GrantSchema
	AlterOwner      = statement.AlterOwner
)

// What EXPLAIN shows, and how.
const (
	ExplainPlans   = statement.ExplainPlans
	ExplainLogical = statement.ExplainLogical
	ExplainCircuit = statement.ExplainCircuit
	ExplainRunning = statement.ExplainRunning
	FormatText     = statement.FormatText
	FormatDOT      = statement.FormatDOT
	FormatJSON     = statement.FormatJSON
)

// What a statement does with a savepoint.
const (
	SavepointSet      = statement.SavepointSet
	SavepointRelease  = statement.SavepointRelease
	SavepointRollback = statement.SavepointRollback
)

// RefreshTag is the tag of REFRESH MATERIALIZED VIEW.
const RefreshTag = statement.RefreshTag

// AtCommit is what becomes of a temporary table at the end of each transaction.
type AtCommit = statement.AtCommit

// What becomes of a temporary table at the end of each transaction.
const (
	KeepRows   = statement.KeepRows
	DeleteRows = statement.DeleteRows
	DropTable  = statement.DropTable
)

// Temporary reports whether all that a statement changes are temporary relations; some: whether
// there is one among them.
func Temporary(cat *catalog.Catalog, stmt Statement) (all, some bool) {
	return statement.Temporary(cat, stmt)
}

// ThroughOf returns the views that a statement writes through, or nil.
func ThroughOf(stmt Statement) *Through { return statement.ThroughOf(stmt) }

// MaxGrants is how many pairs of a relation and a role one GRANT or REVOKE can name.
const MaxGrants = statement.MaxGrants

// LockStrength says what others may still do with rows that a query gives with FOR UPDATE.
type LockStrength = statement.LockStrength

// The strengths but for FOR KEY SHARE, the weakest.
const (
	ForShare       = statement.ForShare
	ForNoKeyUpdate = statement.ForNoKeyUpdate
	ForUpdate      = statement.ForUpdate
)

// What FOR UPDATE does about a row that another session holds, if it does not wait.
const (
	SkipLocked = statement.SkipLocked
	NoWait     = statement.NoWait
)

// The privileges.
const (
	PrivInsert = statement.PrivInsert
	PrivSelect = statement.PrivSelect
	PrivUpdate = statement.PrivUpdate
	PrivDelete = statement.PrivDelete

	PrivReferences = statement.PrivReferences
	PrivCreate     = statement.PrivCreate
	PrivUsage      = statement.PrivUsage
	PrivRetract    = statement.PrivRetract
	PrivExecute    = statement.PrivExecute
)

// Parse splits a text into its statements and parses each. Empty statements are left out. The
// error is a *Error (42601 for syntax, 54000 and 54001 beyond a limit, 22021 for bad UTF-8,
// 0A000 for a relation of another database).
func Parse(text string) ([]Raw, error) {
	return parse.Parse(text)
}

// ParseAs is Parse by the rules under which the statements are bound.
func ParseAs(text string, opts Options) ([]Raw, error) {
	return parse.ParseAs(text, opts.Rules, metered(opts).Meter)
}

// OpensStatementSet reports whether a text begins a statement set; see parse.OpensStatementSet.
func OpensStatementSet(text string) bool { return parse.OpensStatementSet(text) }

// SettingsOf returns the settings that a statement names for itself with SET STATEMENT.
func SettingsOf(text string) value.Settings { return parse.SettingsOf(text) }

// CheckCustomSettings returns an error if custom settings exceed their limits.
func CheckCustomSettings(settings map[string]string) error {
	return parse.CheckCustomSettings(settings)
}

// IsCustomSetting reports whether a lower-case name is that of a setting such as app.tenant.
func IsCustomSetting(name string) bool { return parse.IsCustomSetting(name) }

// WithCustomSettings is like WithSettings for custom settings. It fails if they exceed their
// limits.
func WithCustomSettings(text string, settings map[string]string) (string, error) {
	return parse.WithCustomSettings(text, settings), parse.CheckCustomSettings(settings)
}

// WithSettings puts settings in front of a statement; see parse.WithSettings.
func WithSettings(text string, s value.Settings) string { return parse.WithSettings(text, s) }

// WithExplicitLiterals writes the literals of a statement so that all settings read them alike.
func WithExplicitLiterals(text string, uses []statement.SettingUse) string {
	return bind.WithExplicitLiterals(text, uses, 0)
}

// Changed is a query for the rows of r, its target, that an UPDATE or DELETE changes; nil for other
// statements. The visible columns of r come first.
func Changed(r *catalog.Relation, stmt Statement) plan.Node { return bind.Changed(r, stmt) }

// Calls reports whether the definition of a relation has recorded a call of a function.
func Calls(r *catalog.Relation, function uint32) bool { return bind.Calls(r, function) }

// RecordedSettings returns the settings under which the literals of a plain view or a function were
// read.
func RecordedSettings(o catalog.Options) value.Settings { return bind.RecordedSettings(o) }

// Returns is what a statement gives back, nil if nothing.
func Returns(stmt Statement) *Returning { return statement.Returns(stmt) }

// Written is the name of a relation in a statement that any session understands.
func Written(cat *catalog.Catalog, r *catalog.Relation) string {
	return bind.QualifiedName(cat, r)
}

// DefaultSequences returns the sequences on which the default of a column calls nextval.
func DefaultSequences(c catalog.Column) []uint32 { return bind.DefaultSequences(c) }

// NextNumber is the default of a column of a type that draws from a sequence.
func NextNumber(id uint32, t value.Type) expr.Expr { return bind.NextNumber(id, t) }

// With puts common table expressions in front of a statement; see parse.With.
func With(text, ctes string) (out string, ok bool) { return parse.With(text, ctes) }

// Inline replaces parameters by literals; see parse.Inline.
func Inline(text string, literals []string) (string, error) {
	return parse.Inline(text, literals)
}

// InsertSource finds the query of a text that is INSERT ... SELECT: text[lo:hi].
func InsertSource(text string) (lo, hi int, ok bool) { return parse.InsertSource(text) }

// Skipping finds the first subquery with SKIP LOCKED in a text: text[lo:hi].
func Skipping(text string) (lo, hi int, ok bool) { return parse.Skipping(text) }

// Bind resolves a statement over a catalog, checks its types and rewrites its plan. It changes
// nothing. The error is a *Error.
func Bind(raw Raw, cat *catalog.Catalog, opts Options) (st Statement, err error) {
	defer guard(&err)
	opts = metered(opts)
	if err = withRewriter(cat, opts, func(rewriter func(plan.Node) plan.Node) (*Info, error) {
		if st, err = bind.Bind(raw, cat, opts, rewriter); err != nil {
			return nil, err
		}
		return st.Common(), nil
	}); err != nil {
		return nil, err
	}
	return st, nil
}

// PolicyColumns returns the columns that the condition of a policy reads, by relation.
func PolicyColumns(
	q *catalog.PolicyQuery, cat *catalog.Catalog, opts Options,
) (_ map[uint32][]int, err error) {
	defer guard(&err)
	opts = metered(opts)
	return bind.PolicyColumns(q, cat, opts, rewrite.Counting(opts.Calls, opts.Meter, opts.Rules))
}

// VaryingPolicies returns the error for an operation that cannot apply a catalog.PolicyQuery.
func VaryingPolicies(operation, relation string) *Error {
	return bind.VaryingPolicies(operation, relation)
}

// SetModel stores the description of a model in its function.
func SetModel(f *catalog.Function, m *catalog.Model) { bind.SetModel(f, m) }

// The actions of Server.
const (
	CreateServer = statement.CreateServer
	AlterServer  = statement.AlterServer
)

// TypeSQL returns the name of a domain, a row type or an array of one, and "" for other types.
func TypeSQL(cat *catalog.Catalog, t value.Type, domain uint32) string {
	return bind.TypeSQL(cat, t, domain)
}

// The kinds of objects that have default privileges.
const (
	OnTables    = statement.OnTables
	OnSequences = statement.OnSequences
	OnFunctions = statement.OnFunctions
	OnSchemas   = statement.OnSchemas
)
