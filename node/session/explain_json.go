package session

import (
	"encoding/json"
	"fmt"
	"math"
	"strings"

	"weir/node/pgwire"
	"weir/stream/catalog"
	"weir/stream/plan"
	"weir/stream/sql"
	"weir/stream/value"
)

// RowEstimator is a State that has statistics of its relations.
type RowEstimator interface {
	// EstimateRows returns the number of rows that each of the nodes of a plan is expected to produce.
	EstimateRows(nodes []plan.Node) ([]float64, error)
}

// explained is the element of the array that PostgreSQL returns for EXPLAIN (FORMAT JSON). The
// graph has the same operators as a list.
type explained struct {
	Plan          *explainedNode `json:"Plan,omitempty"`
	AccessPaths   []string       `json:"Access Paths,omitempty"`
	ExecutionTime float64        `json:"Execution Time,omitempty"`
	*Graph
}

// explainedNode has PostgreSQL's keys, with the names of Weir's operators.
type explainedNode struct {
	NodeType     string           `json:"Node Type"`
	Description  string           `json:"Description"`
	RelationName string           `json:"Relation Name,omitempty"`
	Schema       string           `json:"Schema,omitempty"`
	PlanRows     float64          `json:"Plan Rows,omitempty"`
	ActualTime   *float64         `json:"Actual Total Time,omitempty"`
	ActualRows   *int64           `json:"Actual Rows,omitempty"`
	ActualLoops  int              `json:"Actual Loops,omitempty"`
	Plans        []*explainedNode `json:"Plans,omitempty"`
}

// explainJSON writes a graph, which may be nil, as one json value. The forms of EXPLAIN that
// PostgreSQL lacks return the graph alone.
func (s *session) explainJSON(state State, st *sql.Explain, g *Graph, out pgwire.RowWriter) error {
	var result any = []explained{}
	switch {
	case g == nil:
	case st.What != sql.ExplainPlans && !st.Analyze:
		result = g
	default:
		estimates, err := s.estimateRows(state, st, g)
		if err != nil {
			return err
		}
		one := explained{Graph: g, ExecutionTime: float64(g.took.Microseconds()) / 1000}
		one.Plan = g.tree(state.Catalog(), estimates)
		if st.Query {
			one.AccessPaths = describeAccessPaths(state, st.Plan)
		}
		result = []explained{one}
	}
	text, err := json.MarshalIndent(result, "", "  ")
	if err != nil {
		return fmt.Errorf("encode the plan as JSON: %w", err)
	}
	return out.Row([]value.Datum{value.NewText(string(text))})
}

// estimateRows returns an estimate for each node of a query's graph. They come from samples, so it
// returns nil unless the session may read all rows of all inputs.
func (s *session) estimateRows(state State, st *sql.Explain, g *Graph) ([]float64, error) {
	from, ok := state.(RowEstimator)
	if !ok || st.Select == nil || st.Analyze || plan.Draws(st.Plan) || callsRoutine(st.Plan) ||
		!s.readsAll(state, plan.Inputs(st.Plan)) {
		return nil, nil
	}
	nodes := make([]plan.Node, len(g.Nodes))
	for i, n := range g.Nodes {
		nodes[i] = n.plan
	}
	return from.EstimateRows(nodes)
}

// tree nests the nodes of the graph. One with several readers has its inputs only under the first,
// so that the tree is no larger than the graph.
func (g *Graph) tree(cat *catalog.Catalog, estimates []float64) *explainedNode {
	shown := map[int]bool{}
	var visit func(id int) *explainedNode
	visit = func(id int) *explainedNode {
		n := &g.Nodes[id]
		out := &explainedNode{Description: n.Label, ActualRows: n.Rows}
		out.NodeType, _, _ = strings.Cut(n.Label, " ")
		if r := cat.ByID(n.relation); r != nil {
			out.RelationName, out.Schema = r.Name, cat.SchemaName(r.Schema)
		}
		if estimates != nil {
			out.PlanRows = math.Round(estimates[id])
		}
		micros := n.Micros
		if !shown[id] {
			shown[id] = true
			for _, in := range n.In {
				child := visit(in)
				if out.Plans = append(out.Plans, child); child.ActualTime != nil {
					micros += *child.ActualTime * 1000
				}
			}
		}
		if n.Rows != nil {
			out.ActualTime, out.ActualLoops = new(math.Round(micros)/1000), 1
		}
		return out
	}
	return visit(len(g.Nodes) - 1)
}
