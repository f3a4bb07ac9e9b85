package bind

import (
	"errors"
	"slices"

	"github.com/multigres/multigres/go/common/parser/ast"

	"weir/internal/invariant"
	"weir/internal/txt"
	"weir/protocol"
	"weir/stream/catalog"
	"weir/stream/cost"
	"weir/stream/expr"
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
	maxCopied     = 4096    // plan nodes duplicated by subqueries
	MaxFieldBytes = 1 << 20 // size of record types, summed over all expression nodes
	MaxRepeated   = 65536   // expression nodes duplicated by expanding BETWEEN, IN and CASE x
)

// SQLSTATEs that the binder returns, with PostgreSQL's condition names.
const (
	stateUnsupported     = "0A000" // feature_not_supported
	StateInternal        = "XX000" // internal_error
	stateNoTable         = "42P01" // undefined_table
	stateNoColumn        = "42703" // undefined_column
	stateNoParameter     = "42P02" // undefined_parameter
	stateNoObject        = "42704" // undefined_object
	stateAmbiguousColumn = "42702" // ambiguous_column
	stateDuplicateColumn = "42701" // duplicate_column
	stateDuplicateAlias  = "42712" // duplicate_alias
	stateDuplicateTable  = "42P07" // duplicate_table
	stateMismatch        = "42804" // datatype_mismatch
	stateGrouping        = "42803" // grouping_error
	stateSyntax          = "42601" // syntax_error
	stateWrongObject     = "42809" // wrong_object_type
	stateBadTable        = "42P16" // invalid_table_definition
	stateBadReference    = "42P10" // invalid_column_reference
	stateBadParameter    = "22023" // invalid_parameter_value
	stateBadLimit        = "2201W" // invalid_row_count_in_limit_clause
	stateBadOffset       = "2201X" // invalid_row_count_in_result_offset_clause
	stateTooComplex      = "54001" // statement_too_complex
	stateProgramLimit    = "54000" // program_limit_exceeded
	stateDependents      = "2BP01" // dependent_objects_still_exist
	stateIndeterminate   = "42P18" // indeterminate_datatype
	stateBadRecursion    = "42P19" // invalid_recursion
	stateWindowing       = "42P20" // windowing_error
	stateBadFrame        = "22013" // invalid_preceding_or_following_size
)

// binder holds the state of binding one statement. It is used once: binding the statement again, or
// the text of a stored definition, takes a new binder.
//
// No type may embed it, because the compiler would generate two wrappers for each of its methods.
type binder struct {
	// Inputs. Callers bind the same tree and catalog again, so binding must not change their meaning.

	*cost.Meter // the planning meter from opts
	raw         *parse.Raw
	catalog     *catalog.Catalog
	opts        statement.Options
	rules       protocol.Rules            // of opts
	rewriter    func(plan.Node) plan.Node // optimises finished plans; may be nil
	markers     []string                  // FROM items that get a marker column (see addMarker)
	forProof    bool                      // see Query
	inBody      bool                      // raw is the body of a function, which cannot change data

	// Results. They accumulate, and mean nothing after an error. They describe what executing the
	// statement does, so code that binds an expression only to store it resets usesNow and
	// hasVolatile.

	// info is the statement's Info, without what completeInfo adds from the fields below. Its lists
	// are unsorted until then.
	info           statement.Info
	params         []value.Type          // of kind Null until declared or inferred
	usesNow        bool                  // the statement reads block time
	usesRole       bool                  // it reads current_user
	hasVolatile    bool                  // it calls a volatile function
	callsUDF       bool                  // it calls a user-defined function
	newSequences   []*statement.Numbered // columns that get a new sequence
	missingMarkers []string              // if not empty, the result is void: bind again with markers

	// Private state: the position in the statement. A function that enters a nested construct
	// restores these fields when it leaves; one that describes the whole statement is set once.

	inView      bool               // binding the query of a materialized view
	alone       bool               // binding a view for its own plan only; see replan
	inPolicy    bool               // binding a policy, whose routines cannot write
	computing   []uint32           // the routines that are being compiled; see compileLate
	inPlainView bool               // binding a plain view; others are not expanded
	inserted    []int              // the columns for which the current INSERT has values
	insertParts map[int][]ast.Node // the fields and subscripts in its column list, by position
	inInsert    bool               // binding INSERT's VALUES, which allow DEFAULT
	inSetOf     bool               // binding SETOF t, where a relation is no row type
	inDefault   bool               // binding a column default
	sorting     bool               // order.ByRanks is running
	lateness    int64              // the view's allowed_lateness in µs, or 0
	override    ast.OverridingKind // the OVERRIDING clause of the current INSERT
	// exactModifiers is set if type modifiers matter, because the columns define a table. A merge with
	// NULL or another type then drops the modifier, and a redundant cast becomes a COALESCE.
	exactModifiers bool
	lateLiterals   bool              // see readsLate
	function       *catalog.Function // the function whose body is being bound, or nil
	routine        *frame            // the fragment of a routine that is being bound, or nil
	setOf          *catalog.Relation // the relation whose rows the new function returns, or nil
	view           *catalog.Relation // the materialized view being defined, or nil
	expansion      *expansion        // the call of a table function being bound, or nil
	applying       []*policyFilter   // the policies being applied, outermost first
	recursion      *recursion        // the recursive query being bound, or nil
	placeholders   *[]placeholder    // nil unless a template is being bound
	topWith        *ast.WithClause   // the only WITH clause that may contain data-modifying statements
	with           *withQuery        // the innermost WITH query in scope
	qualifying     *block            // the block whose QUALIFY is being bound, or nil
	outer          *scope            // enclosing scope of the next query to be bound
	enclosing      []*exprContext    // contexts of the subqueries being bound, outermost first
	depth          int               // nesting depth of the current expression

	// Private state: counters. They only grow, so that limits hold for the whole statement and numbers
	// are unique within it.

	numRelations int   // relations read
	subqueries   int   // subqueries in expressions
	copied       int   // plan nodes duplicated
	repeated     int   // expression nodes duplicated
	givens       int   // last number assigned by newGiven
	onces        int   // last number assigned to a plan.Once node
	lets         int64 // last ID passed to expr.NewLet

	// Private state: what one phase of binding records for a later one. None of it outlives the
	// binder.

	consumed      map[int]bool        // byte offsets of the streaming clauses that have been bound
	boundTimes    []int               // indexes of the bound Clauses.SystemTimes
	viewNows      []int               // byte offsets of now() in a view's query
	outerRefs     []outerRef          // indexed by the ID of an expr.Outer
	collations    []string            // names of linguistic collations, in order of their numbers
	locks         []statement.Locking // locking clauses
	templates     []template          // for defaults and checks
	logical       plan.Node           // the last validated plan, before rewriting
	pads          bool                // a call is left for resolvePadding
	runsBlobs     bool                // a model or module was called
	sortErr       error               // set if a sort is over values that have no sort key
	listedEnums   []int               // see catalog.OptionListsEnum; with repetitions
	volatileArgs  exprSet             // the volatile arguments of aggregate and window calls
	volatileReads []volatileRead      // see checkVolatileReads
	// volatileRows maps the volatile subquery of the SET (a, b) = (SELECT ...) being bound to its
	// result, as a record.
	volatileRows map[*ast.SubLink]expr.Expr
	histories    map[*ast.RangeVar]*catalog.Relation // tables read through their history
	enums        map[int]*catalog.Relation           // enums used, by type number
	named        map[uint32]*plan.Named              // see namedIn
	viewTargets  map[*catalog.Relation]*viewTarget   // see viewOf
	withOnces    map[int]bool                        // numbers of the plan.Once nodes of WITH queries
	noLateRows   map[uint32]bool                     // views already found to read no late rows
}

func newBinder(
	raw *parse.Raw, cat *catalog.Catalog, opts statement.Options, rewriter func(plan.Node) plan.Node,
) *binder {
	return &binder{
		Meter: opts.Meter, raw: raw, catalog: cat, opts: opts, rules: opts.Rules, rewriter: rewriter,
		noLateRows: map[uint32]bool{}, named: map[uint32]*plan.Named{},
		params: append([]value.Type(nil), opts.ParamTypes...),
	}
}

// bodyBinder returns a binder for the body of a function that the statement defines.
func (b *binder) bodyBinder(raw *parse.Raw) *binder {
	sub := newBinder(raw, b.catalog, b.bodyOptions(), b.rewriter)
	sub.inBody = true
	return sub
}

// enterSubquery pushes c onto enclosing until leave is called.
func (b *binder) enterSubquery(c *exprContext) (leave func()) {
	before := b.enclosing
	b.enclosing = append(slices.Clip(before), c)
	return func() { b.enclosing = before }
}

// errorf returns an error with the given SQLSTATE at a byte offset of the statement text. Offset 0
// means that the error has no position.
func (b *binder) errorf(at int, state, format string, args ...any) *parse.Error {
	e := &parse.Error{SQLState: state, Message: txt.Sprintf(format, args...)}
	if at > 0 {
		e.Position = b.position(at)
	}
	return e
}

// limitf is like Errorf for exceeding a fixed limit. Its hint says that the limit cannot be raised.
func (b *binder) limitf(at int, state, format string, args ...any) *parse.Error {
	e := b.errorf(at, state, format, args...)
	e.Hint = "This limit is fixed and cannot be configured."
	return e
}

// unsupported returns a 0A000 error for an SQL feature that Weir lacks. The subject includes its
// verb, as in "MATCH PARTIAL is".
func (b *binder) unsupported(at int, subject, hint string) error {
	e := b.errorf(at, stateUnsupported, "%s not supported", subject)
	e.Hint = hint
	return e
}

// positioned attaches a byte offset to an error from a lower-level package. A *parse.Error is
// returned unchanged.
func (b *binder) positioned(offset int, err error) error {
	var positioned *parse.Error
	if errors.As(err, &positioned) {
		return err
	}
	e := b.asError(err)
	if offset > 0 {
		e.Position = b.position(offset)
	}
	return e
}

// asError converts any error to a *parse.Error. Errors without an SQLSTATE become 54001.
func (b *binder) asError(err error) *parse.Error {
	var parseErr *parse.Error
	var val *value.Error
	var cat *catalog.Error
	switch {
	case errors.As(err, &parseErr):
		return parseErr
	case errors.As(err, &val):
		f := val.GetFields()
		return &parse.Error{
			SQLState: val.SQLState, Message: val.Msg, Detail: f.Detail, Hint: f.Hint, Context: f.Context,
		}
	case errors.As(err, &cat):
		return &parse.Error{SQLState: cat.SQLState, Message: cat.Message, Hint: cat.Hint}
	default:
		return &parse.Error{SQLState: stateTooComplex, Message: err.Error()}
	}
}

// notice records a notice for the client.
func (b *binder) notice(state, message, hint string) {
	b.Pay(2 * cost.Unit)
	b.info.Notices = append(b.info.Notices,
		statement.Notice{SQLState: state, Message: message, Hint: hint})
}

// checkPlan validates a plan. A plan that the binder has built can fail only by exceeding a limit.
func (b *binder) checkPlan(n plan.Node) error {
	b.PayCheck(n)
	if err := plan.Check(n); errors.Is(err, plan.ErrColumns) {
		return b.limitf(0, "54011", "a query can have at most %d columns", plan.MaxColumns)
	} else if err != nil {
		return b.errorf(0, stateTooComplex, "the statement cannot be planned: %v", err)
	}
	if err := b.checkFrames(n); err != nil {
		return err
	}
	b.logical = n
	return b.checkRecordTypes(n)
}

// finishPlan validates and rewrites a plan whose row order does not matter.
func (b *binder) finishPlan(n plan.Node) (plan.Node, error) {
	return b.finishPlanFor(n, order.Unordered)
}

// finishPlanFor is like finishPlan, but first makes the row order explicit as far as use requires.
func (b *binder) finishPlanFor(n plan.Node, use order.Use) (plan.Node, error) {
	n, err := b.resolvePadding(n)
	if err == nil {
		n, err = b.resolveOrder(n, use)
	}
	if err == nil {
		n, err = b.withPolicies(n)
	}
	if err == nil && !b.inView && !b.inPlainView {
		n, err = b.withoutRetracted(n)
	}
	if err != nil {
		return nil, err
	}
	if b.rewriter == nil {
		return n, nil
	}
	var readings []plan.Reading
	if len(b.info.Views) > 0 || len(b.named) > 0 {
		readings = plan.Readings(n)
	}
	if n = b.planJoins(b.narrowCorrections(b.rewriter(n)), use); readings != nil {
		plan.KeepReadings(readings, n)
	}
	if split := b.sortBeforeVolatile(n); split != n { // rewriting has merged the projections
		if n = split; plan.Check(n) != nil {
			return nil, b.limitf(0, "54011", "a query can have at most %d columns", plan.MaxColumns)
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

// consume records that the streaming clause at a byte offset has been bound.
func (b *binder) consume(at int) {
	if b.consumed == nil {
		b.consumed = map[int]bool{}
	}
	b.consumed[at] = true
}
