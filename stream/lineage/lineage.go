package lineage

import (
	"cmp"
	"fmt"
	"slices"

	"weir/internal/txt"
	"weir/stream/batch"
	"weir/stream/blob"
	"weir/stream/catalog"
	"weir/stream/expr"
	"weir/stream/fn/times"
	"weir/stream/oracle"
	"weir/stream/plan"
	"weir/stream/row"
	"weir/stream/value"
)

// Limits of one trace. Exceeding one is SQLSTATE 54000.
const (
	MaxAsked = 100         // rows that the query may select
	MaxRead  = 100_000     // distinct rows that may be read, and inputs that may be listed
	MaxSteps = 200_000_000 // of work: one comparison of rows, or about four bytes of memory
)

// Steps for holding a row, and for each of its values.
const (
	rowSteps   = 30
	valueSteps = 20
)

// Error explains why a lineage cannot be shown.
type Error struct{ SQLState, Message, Hint string }

func (e *Error) Error() string { return e.Message }

// StateDiffers is the SQLSTATE of a row that its inputs do not give.
const StateDiffers = "55000"

// Source provides the relations of one state.
type Source interface {
	// Relation returns a definition, which for a view includes its plan.
	Relation(id uint32) (*catalog.Relation, error)
	// Read visits each row that r matches once, in the relation's row space. It stops at the first
	// error of visit and returns it.
	Read(r *Read, visit func(vals []value.Datum, weight int64) error) error
	// Interrupted is polled during a trace, which stops with the first error that it returns.
	Interrupted() error
}

// Accountant is implemented by a Source that limits the memory of a trace.
type Accountant interface {
	// Hold is polled with the number of bytes that the trace holds, and stops it like Interrupted.
	Hold(bytes int64) error
}

// Row is a row of a relation.
type Row struct {
	Relation *catalog.Relation
	Vals     []value.Datum // in the relation's row space
	Weight   int64
	Inputs   []*Row // for a view, the rows that it was computed from
}

// OffsetColumn returns the position of weir_offset in the row space of a relation that is read from
// a log. The other hidden columns follow it.
func OffsetColumn(def *catalog.Relation) int {
	if def.Events() {
		return len(def.Columns)
	}
	return def.Key[0]
}

// View is a materialized view with its decoded plan.
type View struct {
	Def  *catalog.Relation
	Plan plan.Node
}

// Graph is a view with all relations that it depends on.
type Graph struct {
	Views     []View              // each before the views that it reads
	Relations []*catalog.Relation // including the views, in ascending order of ids
}

// Load returns the graph of a view. It fails with 0A000 if any view in it cannot be traced.
func Load(view uint32, src Source) (*Graph, error) {
	g := &Graph{}
	if err := g.add(view, src, map[uint32]bool{}); err != nil {
		return nil, err
	}
	slices.Reverse(g.Views)
	slices.SortFunc(g.Relations, func(a, b *catalog.Relation) int { return cmp.Compare(a.ID, b.ID) })
	return g, nil
}

// Link links the plans of the views, which Trace needs if they call models or modules.
func (g *Graph) Link(lookup blob.Lookup) {
	for _, v := range g.Views {
		plan.Link(v.Plan, lookup)
	}
}

func (g *Graph) add(id uint32, src Source, seen map[uint32]bool) error {
	if seen[id] {
		return nil
	}
	seen[id] = true
	def, err := src.Relation(id)
	if err != nil {
		return err
	}
	g.Relations = append(g.Relations, def)
	if def.Kind == catalog.Rejected || def.Kind == catalog.Errors {
		return &Error{SQLState: "0A000", Message: txt.Sprintf(
			"lineage is not supported for views over rejected or failed rows, such as %q", def.Name)}
	}
	if def.Kind != catalog.View {
		return nil
	}
	p, err := plan.Decode(def.Plan)
	if err != nil {
		return txt.Errorf("the plan of view %q: %w", def.Name, err)
	}
	if what := unsupported(p, true); what != "" {
		return &Error{SQLState: "0A000", Message: txt.Sprintf(
			"lineage is not supported for %s, which view %q uses", what, def.Name)}
	}
	for _, in := range plan.Inputs(p) {
		if err := g.add(in, src, seen); err != nil {
			return err
		}
	}
	g.Views = append(g.Views, View{def, p})
	return nil
}

// unsupported names the first construct of a plan that cannot be traced. top is set while each row
// of n becomes at most one row of the view, whose presence then shows that its window has closed.
func unsupported(n plan.Node, top bool) string {
	readsClock := func(e expr.Expr) bool { return expr.Calls(e, times.NowFunc) }
	if slices.ContainsFunc(n.Scalars(), readsClock) {
		return "now()"
	}
	switch n := n.(type) {
	case *plan.Match:
		return "MATCH_RECOGNIZE"
	case *plan.Recursive:
		return "WITH RECURSIVE"
	case *plan.TemporalFilter:
		return "now()"
	case *plan.EmitOnClose:
		if !top {
			return "EMIT ON WINDOW CLOSE in a subquery"
		}
	case *plan.UnionAll:
		top = top && n.IsCutover()
	case *plan.Project, *plan.Filter:
	default:
		top = false
	}
	for _, child := range n.Children() {
		if what := unsupported(child, top); what != "" {
			return what
		}
	}
	return ""
}

// Trace returns the given rows of the graph's first view, each with its inputs.
func (g *Graph) Trace(rows []oracle.Row, src Source) ([]*Row, error) {
	return g.trace(rows, src, MaxSteps)
}

func (g *Graph) trace(rows []oracle.Row, src Source, maxSteps int64) ([]*Row, error) {
	t := &tracer{
		graph: g, src: src, known: map[rowID]*Row{}, pending: map[uint32][]*Row{},
		queued: map[*Row]bool{}, maxSteps: maxSteps,
	}
	asked := make([]*Row, len(rows))
	for i, r := range rows {
		asked[i] = &Row{Relation: g.Views[0].Def, Vals: r.Vals, Weight: r.Weight}
		t.enqueue(asked[i])
	}
	for _, v := range g.Views {
		if t.explain(v); t.err != nil {
			return nil, t.err
		}
	}
	return asked, nil
}

// tracer is the state of one trace. After the first error, operators return no rows.
type tracer struct {
	graph    *Graph
	src      Source
	known    map[rowID]*Row    // the rows that have been read
	pending  map[uint32][]*Row // the rows of each view that need an explanation
	queued   map[*Row]bool
	listed   int // inputs of all rows that have been explained
	steps    int64
	held     int64 // bytes of the rows read and derived
	nextPoll int64
	err      error
	pairs    batch.Duplicates // the total weight of the pairs that joins have formed

	// While a view is explained: whether over must evaluate the window functions that a frame does
	// not read, and whether it has skipped any.
	allWindows, skippedWindows bool
	late                       lateChanges

	maxSteps int64
}

type rowID struct {
	relation uint32
	encoding string
}

// pollSteps is the number of steps between two calls of Source.Interrupted.
const pollSteps = 10_000

const narrowHint = "Select fewer rows, or put a materialized view of smaller groups below this one."

// charge counts steps, and reports whether the trace may continue.
func (t *tracer) charge(steps int) bool {
	if t.steps >= t.nextPoll && t.err == nil {
		t.err, t.nextPoll = t.src.Interrupted(), t.steps+pollSteps
		if a, ok := t.src.(Accountant); ok && t.err == nil {
			t.err = a.Hold(t.held)
		}
	}
	if t.steps += int64(steps); t.steps > t.maxSteps && t.err == nil {
		t.err = &Error{"54000", fmt.Sprintf(
			"tracing the rows exceeds the lineage limit of %d steps", t.maxSteps), narrowHint}
	}
	return t.err == nil
}

// countPair fails the trace before the weights of pairs can overflow.
func (t *tracer) countPair(a, b int64) {
	if !t.pairs.AddPair(a, b) && t.err == nil {
		t.err = &Error{"54000", batch.ErrTooManyDuplicates.Msg, narrowHint}
	}
}

func tooManyRows(at *catalog.Relation) error {
	return &Error{"54000", txt.Sprintf(
		"tracing the rows exceeds the lineage limit of %d input rows at %q", MaxRead, at.Name,
	), narrowHint}
}

func (t *tracer) enqueue(r *Row) {
	if r.Relation.Kind == catalog.View && !t.queued[r] {
		t.queued[r] = true
		t.pending[r.Relation.ID] = append(t.pending[r.Relation.ID], r)
	}
}

// explain recomputes the pending rows of a view and sets their inputs.
func (t *tracer) explain(v View) {
	want := t.pending[v.Def.ID]
	if len(want) == 0 {
		return
	}
	stored := make([]*item, len(want))
	for i, r := range want {
		stored[i] = &item{vals: r.Vals}
	}
	var conds []cond
	for c, f := range v.Plan.Schema() {
		conds = append(conds, oneOf(expr.Column{Index: c, T: f.Type}, stored, c))
	}
	t.allWindows, t.skippedWindows = false, false
	found, ok := t.recompute(v, conds, want)
	if !ok && t.skippedWindows { // a row on which a skipped function fails is in no frame
		t.allWindows = true
		found, ok = t.recompute(v, conds, want)
	}
	if !ok && t.err == nil {
		t.err = &Error{SQLState: StateDiffers, Message: txt.Sprintf(
			"a row of view %q cannot be recomputed from the stored rows of its inputs", v.Def.Name)}
	}
	if t.err != nil {
		return
	}
	for i, r := range want {
		if r.Inputs = t.inputs(found[i]); t.err != nil {
			return
		}
		if t.listed += len(r.Inputs); t.listed > MaxRead {
			t.err = tooManyRows(v.Def)
			return
		}
		for _, in := range r.Inputs {
			t.enqueue(in)
		}
	}
}

// recompute returns the derivations of each wanted row, unless they do not add up to its weight.
func (t *tracer) recompute(v View, conds []cond, want []*Row) (from [][]*item, ok bool) {
	from, t.late = make([][]*item, len(want)), newLateChanges(v.Plan)
	for {
		found := map[string][]*item{}
		for _, it := range t.rows(v.Plan, conds) {
			k := storedForm(v.Def, it.vals)
			found[k] = append(found[k], it)
		}
		ok = true
		for i, r := range want {
			if from[i] != nil {
				continue
			}
			items, weight := merge(found[storedForm(v.Def, r.Vals)]), int64(0)
			for _, it := range items {
				weight += it.weight
			}
			if weight == r.Weight {
				from[i] = items
			} else {
				ok = false
			}
		}
		if ok || !t.charge(len(want)) || !t.late.advance() {
			return from, ok
		}
	}
}

// storedForm encodes a row as its view stores it.
func storedForm(def *catalog.Relation, vals []value.Datum) string {
	if !def.ExactValues() {
		vals = slices.Clone(vals)
		for c := range vals {
			if len(def.Key) == 0 || slices.Contains(def.Key, c) {
				vals[c] = row.Canonical(def.Columns[c].Type, vals[c])
			}
		}
	}
	return encode(vals)
}

// inputs returns the rows at the leaves of some derivations, ordered by relation, and then by
// offset or key.
func (t *tracer) inputs(from []*item) (out []*Row) {
	seen, listed := map[*item]bool{}, map[*Row]bool{}
	for stack := slices.Clone(from); len(stack) > 0 && t.charge(1); {
		it := stack[len(stack)-1]
		if stack = stack[:len(stack)-1]; seen[it] {
			continue
		}
		seen[it], stack = true, append(stack, it.from...)
		if it.base != nil && !listed[it.base] && t.charge(rowSteps) {
			listed[it.base], out = true, append(out, it.base)
		}
	}
	slices.SortFunc(out, compareRows)
	return out
}

func compareRows(a, b *Row) int {
	def := a.Relation
	if def != b.Relation {
		return cmp.Compare(def.ID, b.Relation.ID)
	}
	if def.Log() {
		return cmp.Compare(a.Vals[OffsetColumn(def)].I, b.Vals[OffsetColumn(def)].I)
	}
	if c := oracle.Compare(nil, keyColumns(def), a.Vals, b.Vals); c != 0 {
		return c
	}
	return cmp.Compare(encode(a.Vals), encode(b.Vals))
}

func encode(vals []value.Datum) string { return string(row.AppendRowDatums(nil, vals)) }
