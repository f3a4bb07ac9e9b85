package scope

import (
	"errors"
	"fmt"

	"github.com/multigres/multigres/go/common/parser/ast"

	"weir/internal/invariant"
	"weir/stream/catalog"
	"weir/stream/cost"
	"weir/stream/plan"
	"weir/stream/sql/order"
	"weir/stream/sql/parse"
	"weir/stream/sql/statement"
	"weir/stream/value"
)

// Complexity limits of one statement, in addition to the parser's limits on its text. Exceeding
// MaxParams is SQLSTATE 54000, and exceeding any other is 54001.
const (
	MaxFromItems  = 64      // relations read; those in a CTE count once per use
	MaxParams     = 65535   // parameters
	MaxSubqueries = 64      // subqueries in expressions
	MaxCopied     = 4096    // plan nodes duplicated by subqueries
	MaxFieldBytes = 1 << 20 // size of record types, summed over all expression nodes
	MaxRepeated   = 65536   // expression nodes duplicated by expanding BETWEEN, IN and CASE x
)

// SQLSTATEs that the binder returns, with PostgreSQL's condition names.
const (
	StateUnsupported     = "0A000" // feature_not_supported
	StateInternal        = "XX000" // internal_error
	StateNoTable         = "42P01" // undefined_table
	StateNoColumn        = "42703" // undefined_column
	StateNoParameter     = "42P02" // undefined_parameter
	StateNoObject        = "42704" // undefined_object
	StateAmbiguousColumn = "42702" // ambiguous_column
	StateDuplicateColumn = "42701" // duplicate_column
	StateDuplicateAlias  = "42712" // duplicate_alias
	StateDuplicateTable  = "42P07" // duplicate_table
	StateMismatch        = "42804" // datatype_mismatch
	StateGrouping        = "42803" // grouping_error
	StateSyntax          = "42601" // syntax_error
	StateWrongObject     = "42809" // wrong_object_type
	StateBadTable        = "42P16" // invalid_table_definition
	StateBadReference    = "42P10" // invalid_column_reference
	stateBadColumnCount  = "42P10"
	StateBadParameter    = "22023" // invalid_parameter_value
	StateBadLimit        = "2201W" // invalid_row_count_in_limit_clause
	StateBadOffset       = "2201X" // invalid_row_count_in_result_offset_clause
	StateTooComplex      = "54001" // statement_too_complex
	StateProgramLimit    = "54000" // program_limit_exceeded
	StateDependents      = "2BP01" // dependent_objects_still_exist
	StateIndeterminate   = "42P18" // indeterminate_datatype
	StateBadRecursion    = "42P19" // invalid_recursion
	StateWindowing       = "42P20" // windowing_error
	StateBadFrame        = "22013" // invalid_preceding_or_following_size
)

// Binder holds the state of binding one statement.
type Binder struct {
	*cost.Meter // the planning meter from Options

	Raw        *parse.Raw
	Catalog    *catalog.Catalog
	Options    statement.Options
	Params     []value.Type
	Notices    []statement.Notice
	MissesRows error            // see statement.Info
	RoundsKey  bool             // see statement.Info
	CTIDs      []statement.CTID // see statement.Info
	Converts   bool             // see statement.Info
	// Consumed contains the byte offsets of the streaming clauses of Raw that have been bound.
	Consumed map[int]bool

	Rewriter     func(plan.Node) plan.Node // optimises finished plans; may be nil
	InView       bool                      // binding the query of a materialized view
	InInsert     bool                      // binding INSERT's VALUES, which allow DEFAULT
	UsesNow      bool                      // the statement reads block time
	HasVolatile  bool                      // it calls a volatile function
	CallsSetval  bool                      // it calls setval
	CallsCurrval bool                      // it calls currval or lastval
	NewSequences []*statement.Numbered     // columns that get a new sequence
	AtCommit     statement.AtCommit        // see statement.Info
	ViewNows     []int                     // byte offsets of now() in a view's query
	Lateness     int64                     // the view's allowed_lateness in µs, or 0
	Logical      plan.Node                 // the last validated plan, before rewriting
	pads         bool                      // Padded has left a call for resolvePadding
	CallsUDF     bool                      // a user-defined function was called
	RunsBlobs    bool                      // a model or module was called
	Callable     []catalog.Name            // see Overloads
	Views        []uint32                  // IDs of the plain views and enums used
	enums        map[int]*catalog.Relation // enums used so far, by type number
	ListedEnums  []int                     // see catalog.OptionListsEnum; with repetitions
	InPlainView  bool                      // binding a plain view; others are not expanded
	Function     *catalog.Function         // the function whose body is being bound, or nil
	Expansion    *Expansion                // the call of a table function being bound, or nil
	Depth        int                       // nesting depth of the current expression
	NumRelations int                       // relations read so far
	repeated     int                       // expression nodes duplicated so far
	With         *WithQuery

	// TopWith is the top-level WITH clause of the statement, the only one that may contain
	// data-modifying statements. BindDMLInWith binds such a statement.
	TopWith       *ast.WithClause
	BindDMLInWith func(*ast.CommonTableExpr, *WithQuery) error
	Parts         []*statement.Part // data-modifying statements bound so far
	givens        int
	onces         int   // last number assigned to a plan.Once node
	lets          int64 // last ID passed to expr.NewLet
	// volatileArgs contains the volatile arguments of the aggregate and window calls bound so far.
	volatileArgs ExprSet

	Outer      *Scope     // enclosing scope of the next query to be bound
	OuterRefs  []OuterRef // indexed by the ID of an expr.Outer
	copied     int        // plan nodes duplicated so far
	subqueries int        // subqueries in expressions so far
	Recursion  *Recursion // the recursive query being bound, or nil

	Markers        []string // FROM items that get a marker column (see AddMarker)
	MissingMarkers []string // FROM items that need a marker column and have none

	Rereads, RanksEnums, LacksEnum bool // see statement.Info

	collations []string // names of linguistic collations, in order of their numbers
	sorting    bool     // order.ByRanks is running
	sortErr    error    // set if a sort is over values that have no sort key

	Locks         []statement.Locking // locking clauses bound so far
	VolatileReads []VolatileRead

	// ExactModifiers is set if type modifiers matter, because the columns define a table. A merge with
	// NULL or another type then drops the modifier, and a redundant cast becomes a COALESCE.
	ExactModifiers bool

	InDefault   bool                   // binding a column default
	SettingUses []statement.SettingUse // see statement.Info
	syntax      map[syntaxKey]ast.Node // see RecordSyntax

	NoLateRows map[uint32]bool // views already found to read no late rows

	Bindings     []catalog.Binding // the objects that names have resolved to so far
	Placeholders *[]Placeholder    // nil unless a template is being bound
	Templates    []Template        // for the defaults and checks bound so far

	// tables that temporal joins read through their history
	Histories  map[*ast.RangeVar]*catalog.Relation
	Bases      []uint32 // see statement.Info
	BoundTimes []int    // indexes of the bound Clauses.SystemTimes
	UsesRole   bool     // the statement reads current_user
	Restricted string   // see statement.Info
}

// Errorf returns an error with the given SQLSTATE at a byte offset of the statement text. Offset 0
// means that the error has no position.
func (b *Binder) Errorf(at int, state, format string, args ...any) *parse.Error {
	e := &parse.Error{SQLState: state, Message: fmt.Sprintf(format, args...)}
	if at > 0 {
		e.Position = b.Position(at)
	}
	return e
}

// Limitf is like Errorf for exceeding a fixed limit. Its hint says that the limit cannot be raised.
func (b *Binder) Limitf(at int, state, format string, args ...any) *parse.Error {
	e := b.Errorf(at, state, format, args...)
	e.Hint = "This limit is fixed and cannot be configured."
	return e
}

// Unsupported returns a 0A000 error for an SQL feature that Weir lacks. The subject includes its
// verb, as in "MATCH PARTIAL is".
func (b *Binder) Unsupported(at int, subject, hint string) error {
	e := b.Errorf(at, StateUnsupported, "%s not supported", subject)
	e.Hint = hint
	return e
}

// At attaches a byte offset to an error from a lower-level package. A *parse.Error is returned
// unchanged.
func (b *Binder) At(offset int, err error) error {
	var positioned *parse.Error
	if errors.As(err, &positioned) {
		return err
	}
	e := b.AsError(err)
	if offset > 0 {
		e.Position = b.Position(offset)
	}
	return e
}

// AsError converts any error to a *parse.Error. Errors without an SQLSTATE become 54001.
func (b *Binder) AsError(err error) *parse.Error {
	var parseErr *parse.Error
	var val *value.Error
	var cat *catalog.Error
	switch {
	case errors.As(err, &parseErr):
		return parseErr
	case errors.As(err, &val):
		return &parse.Error{SQLState: val.SQLState, Message: val.Msg}
	case errors.As(err, &cat):
		return &parse.Error{SQLState: cat.SQLState, Message: cat.Message, Hint: cat.Hint}
	default:
		return &parse.Error{SQLState: StateTooComplex, Message: err.Error()}
	}
}

// Notice records a notice for the client.
func (b *Binder) Notice(state, message, hint string) {
	b.Pay(2 * cost.Unit)
	b.Notices = append(b.Notices, statement.Notice{SQLState: state, Message: message, Hint: hint})
}

// CheckPlan validates a plan. A plan that the binder has built can fail only by exceeding a limit.
func (b *Binder) CheckPlan(n plan.Node) error {
	b.PayCheck(n)
	if err := plan.Check(n); errors.Is(err, plan.ErrColumns) {
		return b.Limitf(0, "54011", "a query can have at most %d columns", plan.MaxColumns)
	} else if err != nil {
		return b.Errorf(0, StateTooComplex, "the statement cannot be planned: %v", err)
	}
	if err := b.checkFrames(n); err != nil {
		return err
	}
	b.Logical = n
	return b.checkRecordTypes(n)
}

// FinishPlan validates and rewrites a plan whose row order does not matter.
func (b *Binder) FinishPlan(n plan.Node) (plan.Node, error) {
	return b.FinishPlanFor(n, order.Unordered)
}

// FinishPlanFor is like FinishPlan, but first makes the row order explicit as far as use requires.
func (b *Binder) FinishPlanFor(n plan.Node, use order.Use) (plan.Node, error) {
	n, err := b.resolvePadding(n)
	if err == nil {
		n, err = b.resolveOrder(n, use)
	}
	if err == nil {
		n, err = b.withPolicies(n)
	}
	if err == nil && !b.InView && !b.InPlainView {
		n, err = b.withoutRetracted(n)
	}
	if err != nil {
		return nil, err
	}
	if b.Rewriter == nil {
		return n, nil
	}
	var readings []plan.Reading
	if len(b.Views) > 0 {
		readings = plan.Readings(n)
	}
	if n = b.narrowCorrections(b.Rewriter(n)); readings != nil {
		plan.KeepReadings(readings, n)
	}
	if split := b.sortBeforeVolatile(n); split != n { // rewriting has merged the projections
		if n = split; plan.Check(n) != nil {
			return nil, b.Limitf(0, "54011", "a query can have at most %d columns", plan.MaxColumns)
		}
	}
	b.PayCompile(n)
	if err := b.checkRecordTypes(n); err != nil {
		return nil, err
	}
	err = plan.Check(n)
	invariant.Check(err == nil, "rewriting broke a plan: %v", err)
	return n, nil
}

// Consume records that the streaming clause at a byte offset has been bound.
func (b *Binder) Consume(at int) {
	if b.Consumed == nil {
		b.Consumed = map[int]bool{}
	}
	b.Consumed[at] = true
}
