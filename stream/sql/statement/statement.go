package statement

import (
	"cmp"
	"slices"
	"strings"

	"weir/stream/blob"
	"weir/stream/catalog"
	"weir/stream/expr"
	"weir/stream/plan"
	"weir/stream/value"
)

// Statement is a bound statement: names are resolved, types are checked, nothing has run.
type Statement interface {
	// Tag is the command tag without counts, such as "SELECT" or "CREATE MATERIALIZED VIEW".
	Tag() string
	// Common is what every statement says of itself.
	Common() *Info
	isStatement()
}

// Notice is a message that does not stop the statement, for the session to pass on.
type Notice struct {
	SQLState, Message, Detail, Hint string
}

// Info is what every statement says of itself.
type Info struct {
	// Params are the types of $1, $2, ... as declared or inferred.
	Params []value.Type
	// Unbound: the statement has parameters and was bound without values for them. It can be
	// described, not run: its parameters stand as typed NULLs.
	Unbound bool
	Notices []Notice
	// Now: the statement reads block time through now() or its relatives.
	Now bool
	// PolicyNow: it does so only in the subquery of a policy.
	PolicyNow bool
	// Draws: the statement takes numbers of sequences or random values, see fn.Draws. Sets: it sets a
	// sequence, or changes tables in WITH beside a query.
	Draws, Sets bool
	Recalls     bool // it asks what the session has drawn before
	// CallsRoutines is set if it calls a routine that executes statements. Routines is also set if it
	// may fire a trigger. For a query, Sets tells whether they may write.
	CallsRoutines, Routines bool
	// RanksEnums is set if it depends on the order of an enum's labels.
	RanksEnums bool
	// LacksEnum is set if the catalog, such as that of a proof file, lacks an enum that the statement
	// needs. The plan then treats its values as text.
	LacksEnum bool
	// Collates: it has the collation of a language, so it cannot be proven.
	Collates bool
	// Converts: it may use an encoding other than UTF-8, so it cannot be proven either.
	Converts bool
	// CTIDs lists the tables whose system column ctid it reads.
	CTIDs []CTID
	// Parts are the statements in WITH that change data, in written order.
	Parts []*Part
	// Numbered are the columns that get sequences of their own with the statement.
	Numbered []*Numbered
	// AtCommit is what becomes of the temporary table that the statement makes.
	AtCommit AtCommit
	// Misread is the error with which a session refuses a statement to which the network's protocol
	// version would give another meaning.
	Misread error
	// Role: the statement reads current_user, current_subject or current_setting.
	Role bool
	// Custom has those custom settings of the caller that the statement or its policies may read.
	// ReadsSettings is also set for those that the caller lacks.
	Custom        map[string]string
	ReadsSettings bool
	// HeldSettings names the settings whose values it has as constants. HeldPolicies has the encodings
	// of its policies that read any.
	HeldSettings, HeldPolicies []string
	// Restricted names a relation whose policies the statement applies, or is empty.
	Restricted string
	// Varying names a relation to which it applies a catalog.PolicyQuery, or is empty.
	Varying string
	// PolicySeesChanges is set if a volatile routine in the policies of an UPDATE or DELETE may read
	// its target. In PostgreSQL, that would see the rows that the statement has changed so far.
	PolicySeesChanges bool
	// Cascade: it is a DROP, or an ALTER that drops something, with CASCADE.
	Cascade bool
	// Unguarded is set if the plan lacks a barrier only because of the reader's present privileges.
	// It then requires them, and should not be kept for a later execution.
	Unguarded bool
	// Bases are the relations that the statement names but reads through others, as a table through
	// its history; ascending.
	Bases []uint32
	// Functions: the statement has taken over bodies of functions of the catalog.
	Functions bool
	// Callable are the names, each in a schema, among whose functions its calls were resolved,
	// ascending.
	Callable []catalog.Name
	// Bindings include the user-defined functions that its text calls.
	Bindings []catalog.Binding
	// Views are the plain views whose queries the statement has taken over, ascending.
	Views []uint32
	// Path is that of the Options. Missing are the names that were looked up in schemas of it and are
	// not there, ascending.
	Path    []string
	Missing []catalog.Name
	// Settings are those that it was bound under, and SettingUses the places where they matter.
	Settings    value.Settings
	SettingUses []SettingUse
}

// CTID is the expression that computes ctid from a row of a table.
type CTID struct {
	Table uint32
	Expr  expr.Expr
}

// Common implements Statement.
func (i *Info) Common() *Info { return i }

// CreateStream defines a stream.
type CreateStream struct {
	Info
	// Relation has no ID yet: catalog.Create gives it, and those of its derived relations.
	Relation *catalog.Relation
	Exists   bool // IF NOT EXISTS and the name is taken: nothing to do
	// Servers are those of FROM NETWORK.
	Servers []string
}

// CreateTable defines a keyed table.
type CreateTable struct {
	Info
	Relation *catalog.Relation // as in CreateStream
	Exists   bool
	Indexes  []*catalog.Index // of LIKE ... INCLUDING INDEXES, without ids
	// Servers are those of FROM NETWORK.
	Servers []string
}

// CreateView defines a materialised view.
type CreateView struct {
	Info
	Relation *catalog.Relation // as in CreateStream; Plan and PlanHash are those of Plan
	Plan     plan.Node
	Exists   bool
	// Replaces: OR REPLACE of a view that there is. Relation has its id then, and its next
	// version; views that read it keep their plans.
	Replaces bool
	Retained bool // FROM RETAINED: its inputs may have forgotten rows
	// Cutover is FROM WINDOW or FROM HEIGHT, or nil. Plan is then that of the new query alone.
	Cutover *plan.Cutover
	// Retraced has new plans for the views above it, by the hash of their present one. They differ
	// only in plan.LateInput.Sources.
	Retraced map[[32]byte][]byte
	// Rebuilt replaces the views whose plans contain the old query.
	Rebuilt []*CreateView
	// Unfit lists the views above it whose plans do not fit its columns or its key. The transaction
	// must replace or drop them. Adapted replaces those that only need to be bound again.
	Unfit   []uint32
	Adapted []*CreateView
}

// AlterTable gives a stream or a table more columns, or a stream other options or watermarks.
type AlterTable struct {
	Info
	// Relation is its next definition, with its id; nil: there is nothing to do.
	Relation *catalog.Relation
	Stream   bool
	Advances []Advance
}

// Advance moves a watermark of a stream forward by hand.
type Advance struct {
	Stream    uint32
	Watermark int       // its place in the definition
	To        expr.Expr // a time, over no columns
}

// CreateFunction defines a function.
type CreateFunction struct {
	Info
	Function *catalog.Function // without an ID: catalog.CreateFunction gives it
	Replaces uint32            // id of the function that it replaces, 0: none
	// Module is the code of a function in WebAssembly, which may not be in the catalog yet.
	Module *blob.Blob
	// Alters is set for ALTER FUNCTION with options, and Comments for COMMENT ON FUNCTION.
	Alters, Comments bool
	// Moves: it is ALTER FUNCTION, and Function is the one that it replaces under another name.
	Moves bool
	// Callers and Followers are the functions, and the plain views, tables and streams, that call the
	// replaced function, with its new body.
	Callers   []*catalog.Function
	Followers []*catalog.Relation
}

// DropFunction removes functions.
type DropFunction struct {
	Info
	Aggregates bool // the statement is DROP AGGREGATE
	Procedures bool // it is DROP PROCEDURE
	Functions  []uint32
	Relations  []uint32 // views that go with them, each before those that it reads
}

// CreateIndex defines an index.
type CreateIndex struct {
	Info
	Index  *catalog.Index // without an ID: catalog.CreateIndex gives it
	Exists bool           // IF NOT EXISTS and the name is taken: nothing to do, and no Index
}

// DropIndex removes indexes.
type DropIndex struct {
	Info
	Indexes []uint32
}

// Drop removes relations with all that derives from them.
type Drop struct {
	Info
	Domain    bool         // the statement is DROP DOMAIN
	Kind      catalog.Kind // Stream, Table or View
	Relations []uint32     // in an order in which each can be dropped: dependents first
	Functions []uint32     // table functions that read them, and their callers
}

// Insert adds rows to a stream or a table.
type Insert struct {
	Info
	Target uint32
	Name   string
	Kind   catalog.Kind // Stream or Table
	// Source yields the rows: exactly the target's visible columns, in order, already cast. Hidden
	// ones may stand behind them, to order by.
	Source plan.Node
	// Rows are the rows of VALUES in written order: an expression per visible column, over no
	// columns. nil: the rows are those of Source, in the order of a query's answer.
	Rows      [][]expr.Expr
	Conflict  *Conflict  // ON CONFLICT; nil: an error
	Returning *Returning // nil: no rows are asked for
	Checks    RowChecks
	// Named lists the columns for which the statement has a value or DEFAULT, and Reads has those that
	// it reads, as in plan.Scan.Named.
	Named []int
	Reads *plan.Named
	// Through is set if the statement names a view, and Target is the table under it.
	Through *Through
}

// Conflict says what INSERT does with a row whose place is taken.
type Conflict struct {
	// Constraint is the unique constraint that decides, 0: the key by which the rows are kept, and,
	// with Any, every other one.
	Constraint uint32
	Any        bool
	// Set is the new row: one expression per visible column, over the stored row's visible
	// columns and then those of the row that was to be inserted (EXCLUDED). nil: DO NOTHING.
	Set   []expr.Expr
	Named []int     // as in Update
	Where expr.Expr // over the same columns; nil: always
	// Asked: Set and Where are over what this answers for these columns, as they have subqueries.
	Asked *Asked
}

// Returning is what a statement gives back of each row that it inserts, changes (the new row) or
// deletes (the old one).
type Returning struct {
	Exprs   []expr.Expr // over the visible row and what Source has behind it
	Columns []plan.Field
	Asked   *Asked // answers them in the place of Exprs, as there are subqueries
}

// Update changes rows of a table.
type Update struct {
	Info
	Target uint32
	Name   string
	// Key names one row: constant expressions, one per column of the relation's key, in key
	// order. nil: every row that Where takes.
	Key       []expr.Expr
	Where     expr.Expr   // predicate over the visible row beside Key; nil: none
	Set       []expr.Expr // the new row: one expression per visible column, over the visible row
	Returning *Returning
	// Source finds the rows where FROM or subqueries say which, instead of Key, Where and Set: the
	// visible row, the new row, and, for Returning, columns of FROM. A row is there once.
	Source plan.Node
	// Assigned lists the columns that SET may change, and Rescans is set if Source reads the target
	// table other than for the row being changed.
	Assigned []int
	Rescans  bool
	Named    []int       // the columns that SET names, even if it assigns them to themselves
	Reads    *plan.Named // as in Insert
	// Restriction is set if policies apply to the target. There is then a Source.
	Restriction Restriction
	Checks      RowChecks
	Through     *Through // as in Insert; there is then a Source
}

// Delete removes rows of a table.
type Delete struct {
	Info
	Target    uint32
	Name      string
	Key       []expr.Expr // as in Update
	Where     expr.Expr   // as in Update
	Returning *Returning
	Source    plan.Node   // as in Update, without a new row
	Rescans   bool        // as in Update
	Reads     *plan.Named // as in Insert

	Restriction Restriction // as in Update
	Through     *Through    // as in Update
}

// Select is a query.
type Select struct {
	Info
	Plan    plan.Node
	Columns []plan.Field // what the client sees: the visible fields of Plan
	AsOf    *uint64      // AS OF HEIGHT h
	Lock    []Locking    // FOR UPDATE and its like, also of subqueries
	// Keys is the same query with the keys of the Held tables behind its columns; nil: it names no
	// rows.
	Keys plan.Node
	Held []Held
	// Command is the tag of CALL or DO, or "". Plan then projects the call from one row, and Columns
	// are the fields of its result.
	Command string
}

// Explain shows the plan of a query, an INSERT or a view that a statement would create, or a view
// as it runs.
type Explain struct {
	Info
	What    ExplainWhat
	Format  ExplainFormat
	Logical plan.Node // as bound; nil if there is nothing to show
	Plan    plan.Node // as rewritten, which is what runs
	View    uint32    // ExplainRunning: the view
	Query   bool      // Plan is that of a query
	Select  *Select   // the statement, if it is a SELECT
	Analyze bool      // run the query and count
	// Text is what a plan in text form prints, lines separated by \n; "" for what only who runs
	// plans can draw.
	Text string
}

// ExplainWhat says which form of a plan EXPLAIN shows.
type ExplainWhat uint8

// The forms.
const (
	ExplainPlans     ExplainWhat = iota // the plan as bound and as rewritten
	ExplainLogical                      // as bound
	ExplainRewritten                    // as rewritten
	ExplainCircuit                      // the circuit that the plan compiles to
	ExplainRunning                      // the circuit of a view with its state
)

// ExplainFormat says how EXPLAIN shows it.
type ExplainFormat uint8

// The formats.
const (
	FormatText ExplainFormat = iota
	FormatDOT
	FormatJSON
)

// Privilege is a right that GRANT gives.
type Privilege uint8

// The privileges.
const (
	PrivInsert Privilege = 1
	PrivSelect Privilege = 2
	PrivUpdate Privilege = 3
	PrivDelete Privilege = 4
	// PrivReferences lets foreign keys refer to a table, which then keeps the rows they refer to.
	PrivReferences Privilege = 7
	// PrivRetract is DELETE on a stream with corrections, for the rows that the role has produced.
	PrivRetract Privilege = 8
	PrivExecute Privilege = 9
)

// MaxGrants is how many pairs of a relation and a role one GRANT or REVOKE can name; else 54000.
// MaxFormerGrants is the limit without feature.BulkGrants.
const (
	MaxGrants       = 4096
	MaxFormerGrants = 256
)

// Grant gives rights on a relation or a function to a role, or takes them back.
type Grant struct {
	Info
	Relation   uint32 // or a function; 0: the schemas that the statement names have none
	Name       string
	Role       string      // "": PUBLIC, which is every role
	Privileges []Privilege // ascending, without repeats
	Columns    ColumnPrivileges
	Writers    []string // GRANT INSERT ... WRITERS (...): sorted, without repeats; nil: none named
	Revoke     bool
	Cascade    bool     // REVOKE ... CASCADE, from protocol version 4
	BySchema   bool     // ON ALL ROUTINES IN SCHEMA, or the like
	Also       []*Grant // the same for the statement's other relations and roles
}

// AlterView suspends or resumes a materialised view, or cancels its replacement.
type AlterView struct {
	Info
	View     uint32
	Name     string
	Resume   bool // false: suspend
	Cascade  bool // RESUME ... CASCADE: suspended inputs first
	Retained bool // RESUME ... FROM RETAINED: rebuild it, although its inputs may have lost rows
	// NoBacklog is SUSPEND WITHOUT BACKLOG, which discards the view's state.
	NoBacklog bool
	Gap       bool // RESUME ... WITH GAP: keep its state, and skip the unread rows that have expired
	Cancel    bool // CANCEL REPLACEMENT, instead of a suspension
	// Waiting are the views that were created over a query that is cancelled, bound to the remaining
	// ones, inputs first.
	Waiting []*CreateView
}

// Erase takes rows out of a stream for good, or one key out of a table and its history.
type Erase struct {
	Info
	// Row deletes the row of a table by its Key; nil: the statement is about a stream.
	Row *Delete

	Stream      uint32
	Name        string
	First, Last uint64 // offsets, both inclusive
	Within      int64  // microseconds from block time to the deadline; 0: at once
}

// Begin opens a transaction block.
type Begin struct {
	Info
	ReadOnly  string // "on", "off", or empty for the session's default
	Isolation string // such as "repeatable read"; empty for the session's default
	Start     bool   // as START TRANSACTION
	// Deferrable is like ReadOnly. It is only recorded, since a read-only transaction never fails.
	Deferrable string
	// StatementSet marks the transaction as a statement set of Flink.
	StatementSet bool
}

// Commit ends a transaction block and submits it.
type Commit struct {
	Info
	Chain bool // the next block begins at once, with the modes of this one
}

// Rollback ends a transaction block and forgets it.
type Rollback struct {
	Info
	Chain bool // as of Commit
}

// Set changes a session variable. Value is the text of its arguments joined by ", ".
type Set struct {
	Info
	Name, Value string
	Reset       bool // RESET name, SET name TO DEFAULT; Name "all": every variable
	Local       bool
	Also        *Set // what SET TRANSACTION says besides; nil: nothing
}

// Show reads a session variable; "all" reads every one.
type Show struct {
	Info
	Name string
}

// Discard forgets session state. What is "ALL", "PLANS", "SEQUENCES" or "TEMP".
type Discard struct {
	Info
	What string
}

// Deallocate forgets a prepared statement.
type Deallocate struct {
	Info
	Name string
	All  bool
}

// Release gives back what a session can hold in PostgreSQL and never does here: cursors and
// channels, or waits for what is there already. What is its tag.
type Release struct {
	Info
	What string
	// OutsideBlock is set if PostgreSQL does not allow the statement in a transaction block.
	OutsideBlock bool
}

// Tag implements Statement.
func (*CreateStream) Tag() string { return "CREATE STREAM" }

// Tag implements Statement.
func (*CreateTable) Tag() string { return "CREATE TABLE" }

// Tag implements Statement.
func (*CreateView) Tag() string { return "CREATE MATERIALIZED VIEW" }

// Tag implements Statement.
func (s *Drop) Tag() string {
	switch s.Kind {
	case catalog.Stream:
		return "DROP STREAM"
	case catalog.View:
		return "DROP MATERIALIZED VIEW"
	case catalog.PlainView:
		return "DROP VIEW"
	case catalog.Numbers:
		return "DROP SEQUENCE"
	case catalog.Enum:
		if s.Domain {
			return "DROP DOMAIN"
		}
		return "DROP TYPE"
	default:
		return "DROP TABLE"
	}
}

// Tag implements Statement.
func (s *AlterTable) Tag() string {
	if s.Stream {
		return "ALTER STREAM"
	}
	return "ALTER TABLE"
}

// Tag implements Statement.
func (s *CreateFunction) Tag() string {
	switch procedure := s.Function != nil && s.Function.Kind() == catalog.Procedure; {
	case s.Comments:
		return "COMMENT"
	case procedure && (s.Moves || s.Alters):
		return "ALTER PROCEDURE"
	case procedure:
		return "CREATE PROCEDURE"
	case s.Moves || s.Alters:
		return "ALTER FUNCTION"
	}
	if s.Function != nil && s.Function.Kind() == catalog.AggregateFunction {
		return "CREATE AGGREGATE"
	}
	return "CREATE FUNCTION"
}

// Tag implements Statement.
func (s *DropFunction) Tag() string {
	if s.Aggregates {
		return "DROP AGGREGATE"
	}
	if s.Procedures {
		return "DROP PROCEDURE"
	}
	return "DROP FUNCTION"
}

// Tag implements Statement.
func (*CreateIndex) Tag() string { return "CREATE INDEX" }

// Tag implements Statement.
func (*DropIndex) Tag() string { return "DROP INDEX" }

// Tag implements Statement.
func (*Insert) Tag() string { return "INSERT" }

// Tag implements Statement.
func (*Update) Tag() string { return "UPDATE" }

// Tag implements Statement.
func (*Delete) Tag() string { return "DELETE" }

// Tag implements Statement.
func (s *Select) Tag() string { return cmp.Or(s.Command, "SELECT") }

// Tag implements Statement.
func (*Explain) Tag() string { return "EXPLAIN" }

// Tag implements Statement.
func (s *Grant) Tag() string {
	if s.Revoke {
		return "REVOKE"
	}
	return "GRANT"
}

// Tag implements Statement.
func (*AlterView) Tag() string { return "ALTER MATERIALIZED VIEW" }

// Tag implements Statement.
func (*Erase) Tag() string { return "ERASE" }

// Tag implements Statement.
func (b *Begin) Tag() string {
	if b.Start {
		return "START TRANSACTION"
	}
	return "BEGIN"
}

// Tag implements Statement.
func (*Commit) Tag() string { return "COMMIT" }

// Tag implements Statement.
func (*Rollback) Tag() string { return "ROLLBACK" }

// Tag implements Statement.
func (s *Set) Tag() string {
	if s.Reset {
		return "RESET"
	}
	return "SET"
}

// Tag implements Statement.
func (*Show) Tag() string { return "SHOW" }

// Tag implements Statement.
func (s *Discard) Tag() string { return "DISCARD " + s.What }

// Tag implements Statement.
func (*Deallocate) Tag() string { return "DEALLOCATE" }

// Tag implements Statement.
func (s *Release) Tag() string { return s.What }

func (*CreateStream) isStatement()   {}
func (*CreateTable) isStatement()    {}
func (*CreateView) isStatement()     {}
func (*AlterTable) isStatement()     {}
func (*CreateFunction) isStatement() {}
func (*DropFunction) isStatement()   {}
func (*CreateIndex) isStatement()    {}
func (*DropIndex) isStatement()      {}
func (*Drop) isStatement()           {}
func (*Insert) isStatement()         {}
func (*Update) isStatement()         {}
func (*Delete) isStatement()         {}
func (*Select) isStatement()         {}
func (*Explain) isStatement()        {}
func (*Grant) isStatement()          {}
func (*AlterView) isStatement()      {}
func (*Erase) isStatement()          {}
func (*Begin) isStatement()          {}
func (*Commit) isStatement()         {}
func (*Rollback) isStatement()       {}
func (*Set) isStatement()            {}
func (*Show) isStatement()           {}
func (*Discard) isStatement()        {}
func (*Deallocate) isStatement()     {}
func (*Release) isStatement()        {}

// HoldsSetting reports whether the statement may have been bound with the value of a setting.
func (i *Info) HoldsSetting(name string) bool {
	//weir:superlinear a name has at most 63 bytes
	mentions := func(policies string) bool { return strings.Contains(policies, name) }
	return slices.Contains(i.HeldSettings, name) || slices.ContainsFunc(i.HeldPolicies, mentions)
}
