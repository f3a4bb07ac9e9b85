package expr

import (
	"slices"
	"strings"

	"weir/stream/fn"
	"weir/stream/fn/volatile"
	"weir/stream/routine"
	"weir/stream/value"
)

// MaxComputeWork limits one call of a routine that only computes, in units. It also holds where no
// meter does, so that a verifier gets the result that validators got.
const MaxComputeWork = 1_000_000

// A query that can be cancelled delays nobody else, so a call in it may do MaxLocalComputeWork. The
// work then no longer bounds its memory: its variables may hold MaxLocalComputeBytes, and a routine
// that can hold the rows of a query keeps the lower limit.
const (
	MaxLocalComputeWork  = 20 * MaxComputeWork
	MaxLocalComputeBytes = 256 << 20
)

func computeLimit(limit int64, what string) *value.Error {
	return routine.WithContext(value.Errorf(value.StateTooLarge,
		"a call of a function exceeds the fixed limit of %d %s", limit, what), "")
}

// stepCalls is the price of an instruction, in calls.
const stepCalls = 8

// rowCalls is what a routine pays for each call in an expression, besides the price of EvalRow.
// That is calibrated for statements, which also pay for their rows.
const rowCalls = 24

// RoutineSurcharge returns the calls that a routine pays for evaluating e.
func RoutineSurcharge(e Expr) (calls int64) {
	Walk(e, func(e Expr) bool {
		c, ok := e.(*Call)
		if !ok || c.Fn == volatile.Local {
			return true
		}
		if calls += rowCalls; c.Fn == volatile.Compute { // it pays for its own fragments
			calls += RoutineSurcharge(c.Args[1])
		}
		return c.Fn != volatile.Compute
	})
	return calls
}

// NewCompute returns the call of a routine that only computes a value. args is a row with the
// initial values of its first variables. fragments holds the program's expressions, which read
// variables by volatile.Local, and are evaluated only when the program asks. They are ordinary
// operands all the same, so that rewrites for the session's settings reach them. Its last field
// must be the variable with the result.
func NewCompute(p *routine.Program, args, fragments *Row) Expr {
	code := Const{D: value.NewBytea(p.Encode()), T: value.Of(value.Bytea)}
	result := fragments.Args[len(fragments.Args)-1].Type()
	return &Call{Fn: volatile.Compute, Args: []Expr{code, args, fragments}, T: result}
}

// VolatileResult is the name of the last field of the fragments of a volatile computation.
const VolatileResult = "volatile"

// MustEvaluate reports whether e calls a volatile routine that only computes. As in PostgreSQL, a
// column with such a call is computed, and can fail, even if nothing reads it.
func MustEvaluate(e Expr) (found bool) {
	Walk(e, func(e Expr) bool {
		c, ok := e.(*Call)
		if !ok || c.Fn != volatile.Compute {
			return !found
		}
		last := ""
		for f := range c.Args[2].Type().EachField() {
			last = f.Name
		}
		found = found || last == VolatileResult
		return false
	})
	return found
}

// NewVariable returns a call of volatile.Variable or volatile.Local.
func NewVariable(f fn.Func, index int, t value.Type) Expr {
	return &Call{Fn: f, Args: []Expr{letID(int64(index))}, T: t}
}

// VariableOf returns the number of the variable that e is, or -1.
func VariableOf(e Expr) int {
	if c, ok := e.(*Call); ok && c.Fn == volatile.Variable {
		return int(c.Args[0].(Const).D.I)
	}
	return -1
}

// RoutineOf returns the id of the routine that e is a call of, or 0.
func RoutineOf(e Expr) uint32 {
	if c, ok := e.(*Call); ok && (c.Fn == volatile.Routine || c.Fn == volatile.RoutineRows) {
		return uint32(c.Args[0].(Const).D.I)
	}
	return 0
}

// CallsRoutine reports whether a part of e calls a routine that executes statements.
func CallsRoutine(e Expr) bool {
	return Calls(e, volatile.Routine) || Calls(e, volatile.RoutineRows)
}

func checkRoutine(e *Call) *value.Error {
	n, first := len(e.Args), Const{}
	if n > 0 {
		first, _ = e.Args[0].(Const)
	}
	var ok bool
	switch e.Fn {
	case volatile.Unpack:
		ok = n == 1 && e.Args[0].Type().Kind == value.Bytea && e.T.Kind == value.Record
	case volatile.Variable, volatile.Local:
		ok = n == 1 && first.D.Kind == value.Int8 && first.D.I >= 0
	case volatile.Query:
		ok = first.D.Kind == value.Int8 && first.D.I >= 0 && QueryOp(first.D.I) <= QueryOnly
	case volatile.Routine:
		ok = n >= 2 && first.D.Kind == value.Int8 && e.Args[1].Type() == e.T
	case volatile.RoutineRows:
		ok = n >= 2 && first.D.Kind == value.Int8 && e.T == value.ArrayOf(value.Of(value.Bytea))
	case volatile.Compute:
		ok = n == 3 && first.D.Kind == value.Bytea && e.Args[1].Type().Kind == value.Record &&
			newComputation(e) != nil
	}
	if !ok {
		return fn.Malformed("%s with %d arguments to %s", e.Fn, n, e.T)
	}
	return nil
}

// computation is a decoded call of volatile.Compute.
type computation struct {
	program   *routine.Program
	fragments []Expr
	t         value.Type
	calls     []int64         // the RoutineSurcharge of each fragment
	queries   bool            // a fragment has a query
	prepared  []quickFragment // nil unless the call is compiled for many rows
}

// newComputation returns nil if the call is malformed.
func newComputation(e *Call) *computation {
	fragments, ok := e.Args[2].(*Row)
	if !ok || len(fragments.Args) == 0 {
		return nil
	}
	p, err := routine.Decode([]byte(e.Args[0].(Const).D.S), len(fragments.Args))
	if err != nil {
		return nil
	}
	c := &computation{program: p, fragments: fragments.Args, t: e.T}
	c.calls = make([]int64, len(c.fragments))
	for i, f := range c.fragments {
		c.calls[i], c.queries = RoutineSurcharge(f), c.queries || Calls(f, volatile.Query)
	}
	return c
}

// run calls the routine with a record of arguments, and charges the meter of env.
func (c *computation) run(args value.Datum, env fn.Env) (value.Datum, *value.Error) {
	outer, limit := env.Meter, int64(MaxComputeWork)
	if env.Interrupt != nil && !c.queries {
		limit = MaxLocalComputeWork
	}
	env.Meter = &fn.Meter{
		Most: MaxComputeWork, Left: limit, Detailed: true, Patterns: true, Interrupt: env.Interrupt,
	}
	if outer != nil {
		if env.Meter.Interrupt == nil {
			env.Meter.Interrupt = outer.Interrupt
		}
		env.Meter.Left = min(outer.Left, limit)
		defer func() { outer.Spend(1 + env.Meter.Units) }()
	}
	f := routine.NewFrame(c.program)
	copy(f.Values, value.RecordValues(args))
	h := &computeHost{computation: c, env: env, frame: f}
	var host routine.Host = h
	if limit == MaxLocalComputeWork { // elsewhere, the price of each call is part of the protocol
		quick := quickComputeHost{h, c.prepared}
		if quick.compiled == nil {
			quick.compiled = c.prepare()
		}
		host = quick
	}
	switch err := routine.Run(c.program, f, host); {
	case h.full:
		return value.NullDatum, computeLimit(MaxLocalComputeBytes, "bytes in its variables")
	case env.Meter.Out() && outer != nil && outer.Left < limit:
		return value.NullDatum, fn.ErrWork
	case env.Meter.Out():
		return value.NullDatum, computeLimit(limit, "units of work")
	case err != nil:
		return value.NullDatum, err
	}
	return EvalRow(c.fragments[len(c.fragments)-1], f.Values, env)
}

func evalCompute(e *Call, row []value.Datum, env fn.Env) (value.Datum, *value.Error) {
	args, err := EvalRow(e.Args[1], row, env)
	if err != nil {
		return value.NullDatum, err
	}
	c, decoding := newComputation(e), int64(len(e.Args[0].(Const).D.S))
	for _, n := range c.calls {
		decoding += n / 8
	}
	env.Meter.Calls(decoding)
	return c.run(args, env)
}

type computeNode struct {
	*computation
	args node
}

func newComputeNode(e *Call, args node) *computeNode {
	c := newComputation(e)
	c.prepared = c.prepare()
	return &computeNode{c, args}
}

func (c *computeNode) eval(r *run, sel []int32, n int) fn.Operand {
	defer r.release(r.held)
	args := r.operand(c.args, sel, n)
	r.costly++
	out := value.NewVec(c.t, n)
	for i := range n {
		d, at := value.NullDatum, rowAt(sel, i)
		if !r.failed.Get(at) {
			var err *value.Error
			if d, err = c.run(args.Vec.Datum(i&args.Mask), r.env); err != nil {
				r.fail(at, volatile.Compute, err)
			}
		}
		r.env.Meter.Made(int64(d.VarBytes()))
		out.AppendDatum(d)
		r.hold(int64(len(out.Bytes)))
	}
	return fn.Column(out)
}

// computeHost is the routine.Host of a program whose fragments are all expressions.
type computeHost struct {
	*computation
	env   fn.Env
	frame *routine.Frame
	quick routine.Type // of the last result of EvalQuickly
	made  int          // bytes since its variables were last measured
	full  bool         // they have exceeded MaxLocalComputeBytes
}

// quickComputeHost is a computeHost that evaluates integers without calls.
type quickComputeHost struct {
	*computeHost
	compiled []quickFragment
}

type quickFragment struct {
	integers Integers
	appends  int   // see AppendsTo
	reads    []int // variables, ascending
}

func (c *computation) prepare() []quickFragment {
	out := make([]quickFragment, len(c.fragments))
	for i, f := range c.fragments {
		f = Rewrite(f, func(e Expr) Expr {
			if call, ok := e.(*Call); ok && call.Fn == volatile.Local {
				return Column{Index: int(call.Args[0].(Const).D.I), T: call.T}
			}
			return e
		})
		integers, _ := CompileIntegers(f)
		out[i] = quickFragment{integers, AppendsTo(f), Columns(f)}
	}
	return out
}

// AppendsTo returns the column to which e appends an element that does not depend on it, or -1.
func AppendsTo(e Expr) int {
	call, ok := e.(*Call)
	if !ok || len(call.Args) != 2 || call.T.Kind != value.Array {
		return -1
	}
	name, _, _ := strings.Cut(string(call.Fn), "(")
	array, ok := call.Args[0].(Column)
	if element := call.Args[1]; !ok || name != "array_append" && name != "concat_op" ||
		element.Type().Kind == value.Array || slices.Contains(Columns(element), array.Index) {
		return -1
	}
	return array.Index
}

// Appends implements routine.QuickHost.
func (h quickComputeHost) Appends(_ *routine.Frame, i, variable int) bool {
	return h.compiled[i].appends == variable
}

// Reads implements routine.QuickHost.
func (h quickComputeHost) Reads(_ *routine.Frame, i, variable int) bool {
	return slices.Contains(h.compiled[i].reads, variable)
}

// CheckArray implements routine.QuickHost.
func (h quickComputeHost) CheckArray(length, bytes int) *value.Error {
	if h.full = bytes > MaxLocalComputeBytes; h.full { // Charge does not see what is set aside
		return fn.ErrWork
	}
	return h.env.Limits.CheckArray(length, bytes)
}

// EvalQuickly implements routine.QuickHost.
func (h quickComputeHost) EvalQuickly(f *routine.Frame, i int) (
	d value.Datum, _ *routine.Type, operations int, ok bool,
) {
	if h.compiled[i].integers != nil {
		h.quick.Type = h.fragments[i].Type()
		d.Kind = h.quick.Kind
		d.I, ok = h.compiled[i].integers(f.Values)
	}
	return d, &h.quick, int(h.calls[i] / rowCalls), ok
}

// Eval implements routine.Host.
func (h *computeHost) Eval(f *routine.Frame, i int) (value.Datum, routine.Type, *value.Error) {
	h.env.Meter.Calls(h.calls[i])
	d, err := EvalRow(h.fragments[i], f.Values, h.env)
	return d, routine.Type{Type: h.fragments[i].Type()}, err
}

// Execute implements routine.Host for a query, or for the row of a SELECT without FROM.
func (h *computeHost) Execute(f *routine.Frame, i int) (routine.Result, *value.Error) {
	if _, _, ok := queryOp(h.fragments[i]); ok {
		h.env.Meter.Calls(h.calls[i])
		q, res := newQuery(f.Values, h.env), routine.Result{Kind: routine.Query}
		for _, row := range q.rows(h.fragments[i]) {
			res.Rows = append(res.Rows, value.NewRecord(row))
		}
		res.Type, res.Count = h.fragments[i].Type(), int64(len(res.Rows))
		return res, q.err
	}
	d, t, err := h.Eval(f, i)
	return routine.Result{Kind: routine.Query, Rows: []value.Datum{d}, Type: t.Type, Count: 1}, err
}

// Savepoint implements routine.Host. There is nothing to undo.
func (*computeHost) Savepoint() (func(rollback bool) *value.Error, *value.Error) {
	return func(bool) *value.Error { return nil }, nil
}

// Notify implements routine.Host. The binder admits only levels that no client sees.
func (*computeHost) Notify(string, *value.Error) {}

// Charge implements routine.Host.
func (h *computeHost) Charge(steps, bytes int) *value.Error {
	h.env.Meter.Calls(stepCalls * int64(steps))
	if h.made += bytes; h.made > MaxLocalComputeBytes/8 && h.env.Interrupt != nil {
		h.made, h.full = 0, value.TextBytes(h.frame.Values) > MaxLocalComputeBytes
	}
	if h.env.Meter.Made(int64(bytes)); h.Failed() {
		return fn.ErrWork
	}
	return nil
}

// Failed implements routine.Host.
func (h *computeHost) Failed() bool { return h.full || h.env.Meter.Out() }
