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

// Limits of one statement beyond those of its text.
const (
	MaxFromItems  = 64      // relations read, with those inside CTEs counted per use; else 54001
	MaxParams     = 65535   // parameters; else 54000
	MaxSubqueries = 64      // subqueries in expressions; else 54001
	MaxCopied     = 4096    // nodes of plans that subqueries use again; else 54001
	MaxFieldBytes = 1 << 20 // types of records, for each part of an expression; else 54001
	MaxRepeated   = 65536   // expression nodes that rewriting BETWEEN, IN, CASE x repeats; else 54001
)

// SQLSTATEs that binding gives, with PostgreSQL's names.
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

// Binder is the state of binding one statement.
type Binder struct {
	*cost.Meter // of Options

	Raw       *parse.Raw
	Catalog   *catalog.Catalog
	Options   statement.Options
	Params    []value.Type
	Notices   []statement.Notice
	RoundsKey bool // see statement.Info
	// Consumed has the offsets of the streaming clauses of Raw that have been bound.
	Consumed map[int]bool

	Tidy     func(plan.Node) plan.Node // rewrites finished plans; nil: leaves them
	InView   bool                      // the query is a view's
	InInsert bool                      // VALUES may have DEFAULT
	Now      bool                      // block time was read
	Draws    bool                      // something is drawn: see fn.Draws
	Sets     bool                      // a sequence is set
	Recalls  bool                      // what the session has drawn before is asked
	Numbered []*statement.Numbered     // columns that get sequences of their own
	AtCommit statement.AtCommit        // see statement.Info
	ViewNows []int                     // where the query of a view reads it
	Lateness int64                     // allowed_lateness of the view in microseconds; 0: none
	Logical  plan.Node                 // the last finished plan, before it was rewritten
	Called   bool                      // a function of the catalog was called
	Callable []catalog.Name            // see Overloads
	Views    []uint32                  // plain views whose queries were put in place
	enums    map[int]*catalog.Relation // that the statement has met, by number
	InPlain  bool                      // the query is a plain view's: those that it names stay names
	Function *catalog.Function         // whose body is bound; nil: none
	Depth    int                       // of the expression that is being bound
	Reads    int                       // relations read so far
	repeated int                       // expression nodes repeated so far
	With     *WithQuery

	// Top is the WITH clause of the statement itself, whose queries may change data. Change binds one
	// that does.
	Top    *ast.WithClause
	Change func(*ast.CommonTableExpr, *WithQuery) error
	Parts  []*statement.Part // those so far
	givens int
	onces  int   // numbers given to plan.Once nodes
	lets   int64 // ids given to expr.NewLet
	// volatileArgs are the volatile arguments of aggregates and window functions so far.
	volatileArgs ExprSet

	Outer      *Scope     // what a query bound next sees around it
	Outers     []Outer    // what an expr.Outer stands for, by its ID
	copied     int        // nodes of plans used again so far
	subqueries int        // in expressions, so far
	Recursion  *Recursion // the recursive term that is being bound; nil: none

	Markers  []string // names of FROM items that get a marker (see marked)
	Unmarked []string // those that lack one

	Rereads, RanksEnums bool // see statement.Info

	collations []string // of languages, in the order of their numbers
	sorting    bool     // order.RankEnums is at work
	unordered  error    // the refusal of a sort by values that have no sort key

	Locks []statement.Locking // what FOR UPDATE and its like name, so far

	InDefault   bool                   // the expression is the default of a column
	SettingUses []statement.SettingUse // see statement.Info
	syntax      map[written]ast.Node   // see Wrote

	Punctual map[uint32]bool // views that were found to read no late rows

	Bindings     []catalog.Binding // what the names of the statement have meant so far
	Placeholders *[]Placeholder    // nil unless a template is being bound
	Templates    []Template        // of the defaults and checks that the statement has bound

	Histories map[*ast.RangeVar]*catalog.Relation // tables of temporal joins, read by versions
	Bases     []uint32                            // see statement.Info
	TimesRead []int                               // of Clauses.SystemTimes, those that were bound
	Role      bool                                // current_user was read
}

// Errorf is a refusal at a byte offset of the text (0: nowhere).
func (b *Binder) Errorf(at int, state, format string, args ...any) *parse.Error {
	e := &parse.Error{SQLState: state, Message: fmt.Sprintf(format, args...)}
	if at > 0 {
		e.Position = b.Position(at)
	}
	return e
}

// Unsupported is the refusal of something that SQL has and Weir does not.
func (b *Binder) Unsupported(at int, what, hint string) error {
	e := b.Errorf(at, StateUnsupported, "%s not supported", what)
	e.Hint = hint
	return e
}

// At places the error of a lower package at a byte offset.
func (b *Binder) At(offset int, err error) error {
	var place *parse.Error
	if errors.As(err, &place) {
		return err
	}
	e := b.AsError(err)
	if offset > 0 {
		e.Position = b.Position(offset)
	}
	return e
}

// AsError gives any refusal the form of the front end.
func (b *Binder) AsError(err error) *parse.Error {
	var own *parse.Error
	var val *value.Error
	var cat *catalog.Error
	switch {
	case errors.As(err, &own):
		return own
	case errors.As(err, &val):
		return &parse.Error{SQLState: val.SQLState, Message: val.Msg}
	case errors.As(err, &cat):
		return &parse.Error{SQLState: cat.SQLState, Message: cat.Message, Hint: cat.Hint}
	default:
		return &parse.Error{SQLState: StateTooComplex, Message: err.Error()}
	}
}

func (b *Binder) Notice(state, message, hint string) {
	b.Pay(2 * cost.Unit)
	b.Notices = append(b.Notices, statement.Notice{SQLState: state, Message: message, Hint: hint})
}

// Checked checks a plan: only limits can fail.
func (b *Binder) Checked(n plan.Node) error {
	b.PayCheck(n)
	if err := plan.Check(n); errors.Is(err, plan.ErrColumns) {
		return b.Errorf(0, "54011", "a query can have at most %d columns", plan.MaxColumns)
	} else if err != nil {
		return b.Errorf(0, StateTooComplex, "the statement cannot be planned: %v", err)
	}
	if err := b.checkFrames(n); err != nil {
		return err
	}
	b.Logical = n
	return b.fieldTypes(n)
}

// Finished checks a plan and rewrites it: only limits can fail.
func (b *Binder) Finished(n plan.Node) (plan.Node, error) {
	return b.FinishedFor(n, order.Unordered)
}

// FinishedFor is Finished for rows whose order may matter.
func (b *Binder) FinishedFor(n plan.Node, use order.Use) (plan.Node, error) {
	n, err := b.withOrder(n, use)
	if err == nil && !b.InView && !b.InPlain {
		n, err = b.withoutRetracted(n)
	}
	if err != nil {
		return nil, err
	}
	if b.Tidy == nil {
		return n, nil
	}
	var rights []plan.Reading
	if len(b.Views) > 0 {
		rights = plan.Readings(n)
	}
	if n = b.narrowCorrections(b.Tidy(n)); rights != nil {
		plan.KeepReadings(rights, n)
	}
	b.PayCompile(n)
	if err := b.fieldTypes(n); err != nil {
		return nil, err
	}
	err = plan.Check(n)
	invariant.Check(err == nil, "rewriting broke a plan: %v", err)
	return n, nil
}

// Consume records that the streaming clause at an offset has been bound.
func (b *Binder) Consume(at int) {
	if b.Consumed == nil {
		b.Consumed = map[int]bool{}
	}
	b.Consumed[at] = true
}
