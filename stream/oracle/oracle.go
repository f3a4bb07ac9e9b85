package oracle

import (
	"slices"

	"weir/stream/batch"
	"weir/stream/expr"
	"weir/stream/fn"
	"weir/stream/plan"
	"weir/stream/row"
	"weir/stream/value"
	"weir/stream/window"
)

// Row is a row of a multiset; Weight is its count.
type Row struct {
	Vals   []value.Datum
	Weight int64
}

// Input is what a plan is evaluated over.
type Input struct {
	// Rows are the rows of each relation, in its row space.
	Rows map[uint32][]Row
	// Marks are the watermarks of relations, as used, one per column of their row space
	// (window.None: none).
	Marks map[uint32][]int64
	Env   fn.Env
	// Arrivals is for views with a plan.Frontier. Without it, the late rows of a block count as one
	// transaction, and other streams as having had no watermark.
	Arrivals Arrivals
	// MaxMemory limits the size of the rows that Eval holds at once; 0 means DefaultMemory. Held is
	// the part of it that the caller has used.
	MaxMemory, Held int64
	// Watch, if set, is told that size for each row that is made and each pair that is tested. If it
	// fails, the evaluation panics with Interrupted.
	Watch func(held int64) error
}

// Eval returns the rows of a plan, consolidated and ordered by their encoding; a Sort at the root
// has no effect. Rows of which a scalar expression fails are left out, and counted in failed by
// weight.
func Eval(n plan.Node, in Input) (rows []Row, failed int64) {
	e := newEvaluator(in)
	e.duplicates = new(batch.Duplicates)
	e.findRepeated(n, map[int]bool{}, false)
	rows, _ = e.node(unsorted(n))
	return e.consolidate(rows), e.failed()
}

// Consolidate sums the weights of equal rows and orders the rest by their encoding.
func Consolidate(rows []Row) []Row {
	at := map[string]int{}
	var keys []string
	var out []Row
	for _, r := range rows {
		k := string(row.AppendRowDatums(nil, r.Vals))
		if i, ok := at[k]; ok {
			out[i].Weight += r.Weight
			continue
		}
		at[k] = len(out)
		keys = append(keys, k)
		out = append(out, r)
	}
	slices.Sort(keys)
	sorted := make([]Row, 0, len(out))
	for _, k := range keys {
		if r := out[at[k]]; r.Weight != 0 {
			sorted = append(sorted, r)
		}
	}
	return sorted
}

type evaluator struct {
	in     Input
	op     int   // number of the plan node last entered, in preorder from 1
	errors []Row // of the error relation, not consolidated
	// known has the answers of closed subtrees by their number: one that stands in the plan
	// twice is evaluated once, and its errors count once.
	known    map[int]answer
	subtrees plan.Subtrees
	self     []Row // what the innermost recursion around reads of itself
	// given holds the rows of the inputs of the one operator that Apply evaluates.
	given map[plan.Node][]Row
	// duplicates counts the rows of all operators. It is nil if the caller bounds their weights.
	duplicates *batch.Duplicates
	allocated  int64 // bytes of all rows made so far
	// held is the size of the rows that operators still need, and kept that of known and errors.
	held, kept int64
	// repeated has the numbers of the subtrees whose answers are needed again; nil: any may be.
	repeated  map[int]bool
	replay    *replay       // of the Frontier whose input is evaluated
	frontiers map[int]int64 // by the number of their nodes
}

type answer struct {
	rows  []Row
	marks []int64
}

func newEvaluator(in Input) *evaluator {
	return &evaluator{in: in, known: map[int]answer{}, kept: in.Held}
}

// node returns the rows of a plan and the mark of each of its columns.
func (e *evaluator) node(n plan.Node) ([]Row, []int64) {
	if rows, ok := e.given[n]; ok {
		return rows, none(plan.Width(n))
	}
	key, closed := e.subtrees.Number(n)
	if !closed {
		return e.counted(n)
	}
	if a, ok := e.known[key]; ok {
		e.op += plan.Size(n)
		return a.rows, a.marks
	}
	before := e.held
	rows, marks := e.counted(n)
	if e.repeated == nil || e.repeated[key] {
		e.known[key] = answer{rows, marks}
		e.kept, e.held = e.kept+e.held-before, before
	}
	return rows, marks
}

// findRepeated fills e.repeated. A recursion evaluates its step many times.
func (e *evaluator) findRepeated(n plan.Node, seen map[int]bool, inRecursion bool) {
	if e.repeated == nil {
		e.repeated = map[int]bool{}
	}
	key, closed := e.subtrees.Number(n)
	if e.repeated[key] = inRecursion || seen[key]; seen[key] && closed {
		return
	}
	seen[key] = true
	_, recursive := n.(*plan.Recursive)
	for _, child := range n.Children() {
		e.findRepeated(child, seen, recursive || !closed)
	}
}

// eval evaluates by kind.
func (e *evaluator) eval(n plan.Node) ([]Row, []int64) {
	e.op++
	op := e.op
	switch n := n.(type) {
	case *plan.Scan:
		return e.scan(n)
	case *plan.Filter:
		rows, marks := e.node(n.Input)
		return e.keep(op, "where", rows, n.Pred), marks
	case *plan.Project:
		return e.project(op, n)
	case *plan.Window:
		return e.window(op, n)
	case *plan.Aggregate:
		return e.aggregate(op, n)
	case *plan.EmitOnClose:
		return e.emit(n)
	case *plan.Join:
		return e.join(op, n)
	case *plan.Asof:
		return e.asof(n)
	case *plan.SetOp:
		return e.setOp(n)
	case *plan.UnionAll:
		return e.union(n)
	case *plan.Match:
		return e.match(op, n)
	case *plan.TopN:
		return e.topN(n)
	case *plan.Over:
		return e.over(op, n)
	case *plan.Flatten:
		return e.flatten(op, n)
	case *plan.Session:
		return e.session(op, n)
	case *plan.TemporalFilter:
		return e.temporal(n)
	case *plan.Lateness:
		return e.lateness(n)
	case *plan.Retract:
		return e.retract(n)
	case *plan.Admit:
		return e.admit(n)
	case *plan.Frontier:
		return e.frontier(n)
	case *plan.LateInput:
		return e.lateInput(n)
	case *plan.DropClosed:
		return e.dropClosed(n)
	case *plan.Recursive:
		return e.recursive(n)
	case *plan.Self:
		return e.self, none(len(n.Fields))
	case *plan.Values:
		var out []Row
		for _, r := range n.Rows {
			out = append(out, e.row(r, 1))
		}
		return out, none(len(n.Fields))
	}
	return nil, none(len(n.Schema()))
}

// union has the rows of all inputs; a column has the least mark of theirs.
func (e *evaluator) union(n *plan.UnionAll) (out []Row, marks []int64) {
	for i, c := range n.Inputs {
		rows, m := e.node(c)
		e.allocate(rowBytes * int64(len(rows)))
		out = append(out, rows...)
		if i == 0 {
			marks = slices.Clone(m)
		}
		for k := range marks {
			marks[k] = min(marks[k], m[k])
		}
	}
	return out, marks
}

func none(n int) []int64 {
	m := make([]int64, n)
	for i := range m {
		m[i] = window.None
	}
	return m
}

func (e *evaluator) scan(n *plan.Scan) ([]Row, []int64) {
	var out []Row
	for _, r := range e.in.Rows[n.Relation] {
		vals := make([]value.Datum, len(n.Columns))
		for i, c := range n.Columns {
			vals[i] = r.Vals[c]
		}
		out = append(out, e.row(vals, r.Weight))
	}
	marks := none(len(n.Columns))
	if m := e.in.Marks[n.Relation]; m != nil {
		for _, c := range n.Frozen {
			marks[c] = m[n.Columns[c]]
		}
	}
	return out, marks
}

// keep returns the rows for which a predicate is true; nil is true.
func (e *evaluator) keep(op int, name string, rows []Row, pred expr.Expr) []Row {
	if pred == nil {
		return rows
	}
	var out []Row
	for _, r := range rows {
		e.poll()
		d, err := expr.EvalRow(pred, r.Vals, e.in.Env)
		if err != nil {
			e.fail(op, name, err.SQLState, r)
		} else if d.Bool() {
			e.allocate(rowBytes)
			out = append(out, r)
		}
	}
	return out
}

func (e *evaluator) project(op int, n *plan.Project) ([]Row, []int64) {
	rows, m := e.node(n.Input)
	in := n.Input.Schema()
	marks := none(len(n.Exprs))
	for j, x := range n.Exprs {
		if c := plan.Carries(x); c >= 0 && m[c] != window.None {
			at := make([]value.Datum, len(in))
			at[c] = value.NewInt(in[c].Type.Kind, m[c])
			env := e.in.Env
			env.Watermarks = true
			if d, err := expr.EvalRow(x, at, env); err == nil && !d.IsNull() {
				marks[j] = d.I
			}
		}
	}
	var out []Row
next:
	for _, r := range rows {
		vals, size := make([]value.Datum, len(n.Exprs)), int64(0)
		for j, x := range n.Exprs {
			d, err := expr.EvalRow(x, r.Vals, e.in.Env)
			if err != nil {
				e.fail(op, n.Names[j], err.SQLState, r)
				continue next
			}
			vals[j], size = d, size+int64(d.VarBytes())
			e.reserve(size)
		}
		out = append(out, e.row(vals, r.Weight))
	}
	return out, marks
}

// window evaluates tumbling windows by their definition; other kinds try every window.
func (e *evaluator) window(op int, n *plan.Window) ([]Row, []int64) {
	rows, m := e.node(n.Input)
	t := n.Schema()[n.TimeCol].Type.Kind
	marks := append(slices.Clone(m), window.None, window.None)
	if n.Calendar != nil {
		return e.calendarWindow(op, n, rows, marks)
	}
	if w := m[n.TimeCol]; w != window.None {
		first := windows(n, w)[0]
		marks[len(m)], marks[len(m)+1] = first[0], first[1]
	}
	var out []Row
	for _, r := range rows {
		if t := r.Vals[n.TimeCol]; t.IsNull() || t.Infinite() != 0 {
			continue
		}
		all := windows(n, r.Vals[n.TimeCol].I)
		if slices.ContainsFunc(all, func(w [2]int64) bool {
			return w[0] < value.MinTimestamp || w[0] > value.MaxTimestamp-n.SizeMicros
		}) {
			e.fail(op, "window_end", "22008", r)
			continue
		}
		for _, w := range all {
			vals := append(slices.Clone(r.Vals), value.NewInt(t, w[0]), value.NewInt(t, w[1]))
			out = append(out, e.row(vals, r.Weight))
		}
	}
	return out, marks
}

// calendarWindow is window for windows that vary in length. It sets the last two marks.
func (e *evaluator) calendarWindow(
	op int, n *plan.Window, rows []Row, marks []int64,
) (out []Row, _ []int64) {
	grid, _ := n.Calendar.Grid() // the plan has been checked
	if w := marks[n.TimeCol]; w != window.None {
		if run, err := grid.Containing(w); err == nil {
			marks[len(marks)-2], marks[len(marks)-1] = run.At(0)
		}
	}
	for _, r := range rows {
		t := r.Vals[n.TimeCol]
		if t.IsNull() || t.Infinite() != 0 {
			continue
		}
		run, err := grid.Containing(t.I)
		if err != nil {
			e.fail(op, "window_end", err.SQLState, r)
			continue
		}
		for i := range run.Len {
			start, end := run.At(i)
			vals := append(slices.Clone(r.Vals), value.NewInt(t.Kind, start), value.NewInt(t.Kind, end))
			out = append(out, e.row(vals, r.Weight))
		}
	}
	return out, marks
}

// windows returns the [start, end) windows that hold t, in ascending order.
func windows(n *plan.Window, t int64) [][2]int64 {
	floor := func(x, step int64) int64 {
		return n.OffsetMicros + (x-n.OffsetMicros)/step*step // toward zero: corrected below
	}
	size, slide := n.SizeMicros, n.SlideMicros
	if n.Kind == plan.Tumble {
		slide = size
	}
	start := floor(t, slide)
	for start > t {
		start -= slide
	}
	var out [][2]int64
	if n.Kind == plan.Cumulate {
		base := start
		for (base-n.OffsetMicros)%size != 0 {
			base -= slide
		}
		for k := (start-base)/slide + 1; k <= size/slide; k++ {
			out = append(out, [2]int64{base, base + k*slide})
		}
		return out
	}
	for s := start; s > t-size; s -= slide {
		out = append(out, [2]int64{s, s + size})
	}
	slices.Reverse(out)
	return out
}

func (e *evaluator) emit(n *plan.EmitOnClose) ([]Row, []int64) {
	rows, m := e.node(n.Input)
	marks := none(len(m))
	w := m[n.WindowEnd]
	for _, col := range n.Passed() {
		marks[col] = m[col]
	}
	if n.Lateness > 0 {
		w = max(w, e.clock(n.Input, n.WindowEnd))
	}
	if f, ok := n.Input.(*plan.Frontier); ok && f.Prompt && m[n.WindowEnd] != window.None {
		w = max(w, e.frontiers[e.number(f)]+1-f.EndOffset())
	}
	var out []Row
	for _, r := range rows {
		if d := r.Vals[n.WindowEnd]; w != window.None && !d.IsNull() && d.I < w {
			out = append(out, r)
		}
	}
	return out, marks
}
