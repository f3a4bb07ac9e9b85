package session

import (
	"context"
	"fmt"
	"slices"
	"strings"
	"time"

	"weir/node/pgcatalog"
	"weir/node/pgwire"
	"weir/stream/engine"
	"weir/stream/expr"
	"weir/stream/plan"
	"weir/stream/sql"
	"weir/stream/value"
)

// explain executes EXPLAIN. It returns one row for each line of output, or one json value.
func (s *session) explain(
	ctx context.Context, state State, st *sql.Explain, out pgwire.RowWriter,
) (string, error) {
	g, err := s.explainGraph(ctx, state, st)
	if err != nil {
		return "", err
	}
	executor := executorOf(s.executors(state, st))
	if g != nil {
		g.Executor = executor
	}
	if st.Format == sql.FormatJSON {
		return "EXPLAIN", s.explainJSON(state, st, g, out)
	}
	text := st.Text
	switch {
	case text != "" || g == nil:
	case st.Format == sql.FormatDOT:
		text = g.DOT()
	default:
		text = g.Text()
	}
	if st.Query && st.Format == sql.FormatText && st.What != sql.ExplainLogical {
		for _, line := range describeAccessPaths(state, st.Plan) {
			text += line + "\n"
		}
		for _, line := range executor.Lines() {
			text += line + "\n"
		}
	}
	for line := range strings.Lines(text) {
		line = strings.TrimSuffix(line, "\n")
		if err := out.Row([]value.Datum{value.NewText(line)}); err != nil {
			return "", err
		}
	}
	return "EXPLAIN", nil
}

// executors returns the preferred executor of the explained statement, followed by its fallbacks.
// It returns nil if EXPLAIN shows something other than an executable query, UPDATE or DELETE.
func (s *session) executors(state State, st *sql.Explain) []engine.Executor {
	if !st.Query || st.What == sql.ExplainLogical {
		return nil
	}
	if st.Analyze {
		list := state.Executors(st.Plan)
		if last := list[len(list)-1:]; last[0] != engine.PointLookup {
			return last
		}
		return []engine.Executor{engine.Vectorized} // a point lookup has no operators to count
	}
	if st.Select != nil {
		if s.chooseMode(&bound{stmt: st.Select, state: state}, "") == modeRead {
			return state.Executors(st.Select.Plan)
		}
	}
	// The other modes evaluate the plan as validators do.
	return []engine.Executor{engine.Circuit}
}

// explainGraph returns the graph for the forms of EXPLAIN that the binder cannot print by itself,
// or nil for the others.
func (s *session) explainGraph(
	ctx context.Context, state State, st *sql.Explain,
) (*Graph, error) {
	if st.What == sql.ExplainRunning {
		from, err := asInspector(state)
		if err != nil {
			return nil, err
		}
		v := from.Running(st.View)
		if v == nil {
			return nil, &pgwire.Error{SQLState: "42P01", Message: "the view does not exist any more"}
		}
		d, status := *v.Drawing, v.Status
		if !pgcatalog.SeesRows(v.Def, func(ids []uint32) bool { return s.readsAll(state, ids) }) {
			d.Marks, status.Debt, status.ErrorCount = nil, 0, 0
		}
		if !s.readsAll(state, v.Def.Inputs) {
			d.Nodes = slices.Clone(d.Nodes)
			for i, n := range d.Nodes { // the size of a state counts rows that the view may hide
				d.Nodes[i] = engine.DrawnNode{Operator: n.Operator, Relation: n.Relation, In: n.In}
			}
		}
		return runningViewGraph(state.Catalog(), v.Def, &d, status), nil
	}
	if st.Plan == nil || st.Text != "" {
		return nil, nil
	}
	switch {
	case st.Analyze && callsRoutine(st.Plan):
		return nil, &pgwire.Error{
			SQLState: "0A000", Hint: "Use EXPLAIN without ANALYZE.",
			Message: "EXPLAIN ANALYZE cannot run a routine that executes statements",
		}
	case st.Analyze:
		return s.analyze(ctx, state, st)
	case st.What == sql.ExplainCircuit:
		d, err := engine.Draw(st.Plan)
		if err != nil {
			return nil, evaluationError(err)
		}
		return circuitGraph(state.Catalog(), d), nil
	case st.What == sql.ExplainLogical:
		return planGraph(st.Logical), nil
	default:
		return planGraph(st.Plan), nil
	}
}

// analyze runs a query for EXPLAIN ANALYZE, and returns its graph with the row count and time of
// each operator.
func (s *session) analyze(
	ctx context.Context, state State, st *sql.Explain,
) (*Graph, error) {
	from, err := asInspector(state)
	if err == nil {
		err = state.MayRead(s.currentRole(), st.Plan)
	}
	if err == nil && !readsAll(state, s.currentRole(), plan.Inputs(st.Plan)) {
		err = &pgwire.Error{
			SQLState: "42501", Message: "EXPLAIN ANALYZE would count rows that a view hides",
			Hint: "It needs SELECT on all relations that the view reads. EXPLAIN does not.",
		}
	}
	if err != nil {
		return nil, err
	}
	var d *engine.Drawing
	start := time.Now()
	a, err := s.Queries.Run(ctx, func(watch func(int64) error) (a *engine.Answer, err error) {
		a, d, err = from.Analyze(st.Plan, func() int64 { return int64(time.Since(start)) }, watch)
		return a, err
	})
	if err != nil {
		return nil, evaluationError(err)
	}
	defer a.Free()
	g := circuitGraph(state.Catalog(), d)
	for i := range g.Nodes {
		g.Nodes[i].Rows = &d.Nodes[i].Rows
		g.Nodes[i].Micros = float64(d.Nodes[i].Nanos) / 1000
	}
	g.took = time.Since(start)
	g.Info = append(g.Info, fmt.Sprintf("rows: %d", a.Len()),
		fmt.Sprintf("time: %.3f ms", g.took.Seconds()*1000))
	return g, nil
}

func callsRoutine(n plan.Node) bool {
	return slices.ContainsFunc(n.Scalars(), expr.CallsRoutine) ||
		slices.ContainsFunc(n.Children(), callsRoutine)
}
