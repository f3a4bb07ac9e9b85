package lineage

import (
	"fmt"

	"weir/internal/txt"
	"weir/stream/catalog"
	"weir/stream/expr"
	"weir/stream/oracle"
	"weir/stream/plan"
	"weir/stream/value"
)

// Question is a query that selects the rows of a view whose lineage is wanted.
type Question struct {
	View *catalog.Relation
	// Plan returns the rows of the query, each followed by the entire row of the view.
	Plan plan.Node
}

// Ask returns the question that a query poses. It fails with 0A000 unless the query only filters,
// projects, sorts and limits one materialized view.
func Ask(query plan.Node, src Source) (*Question, error) {
	sort, sorted := query.(*plan.Sort)
	if sorted {
		query = sort.Input
	}
	var chain []plan.Node // from the scan upwards
	for n := query; ; n = n.Children()[0] {
		chain = append([]plan.Node{n}, chain...)
		_, filters := n.(*plan.Filter)
		if _, projects := n.(*plan.Project); !filters && !projects {
			break
		}
	}
	scan, ok := chain[0].(*plan.Scan)
	if !ok {
		return nil, notAView("lineage needs a query that only selects rows of one materialized view")
	}
	def, err := src.Relation(scan.Relation)
	if err != nil {
		return nil, err
	}
	if def.Kind != catalog.View {
		return nil, notAView(txt.Sprintf("%q is not a materialized view, so it has no lineage", def.Name))
	}
	if def.Version != scan.Version {
		return nil, &Error{SQLState: "55000", Message: txt.Sprintf("view %q is being replaced", def.Name)}
	}
	q := &Question{View: def, Plan: widen(def, scan, chain[1:])}
	if sorted {
		q.Plan = sort.With([]plan.Node{q.Plan})
	}
	return q, nil
}

func notAView(message string) error {
	return &Error{"0A000", message, "Write SELECT ... FROM view WHERE key = ..., without joins, " +
		"groups or subqueries."}
}

// widen rebuilds filters and projections over a scan of all columns, and appends those as hidden
// columns, which do not affect the order of the result.
func widen(def *catalog.Relation, scan *plan.Scan, above []plan.Node) plan.Node {
	all := &plan.Scan{
		Relation: def.ID, Name: def.Name, Version: def.Version, Key: def.Key,
		AppendOnly: def.AppendOnly, Stored: true,
	}
	var whole, exprs []expr.Expr
	for i, c := range def.Columns {
		all.Columns = append(all.Columns, i)
		all.Fields = append(all.Fields, plan.Field{Name: c.Name, Type: c.Type, Hidden: c.Hidden})
		whole = append(whole, expr.Column{Index: i, T: c.Type})
	}
	for _, c := range scan.Columns {
		exprs = append(exprs, whole[c])
	}
	out, fields := &plan.Project{Input: all}, scan.Fields
	for _, n := range above {
		next := n.Scalars()
		if f, ok := n.(*plan.Filter); ok {
			out.Input = &plan.Filter{Input: out.Input, Pred: expr.Substitute(f.Pred, exprs)}
			continue
		}
		composed := make([]expr.Expr, len(next))
		for i, e := range next {
			composed[i] = expr.Substitute(e, exprs)
		}
		exprs, fields = composed, n.Schema()
	}
	out.Exprs = append(exprs, whole...)
	for _, f := range fields {
		out.Names, out.Hide = append(out.Names, f.Name), append(out.Hide, f.Hidden)
	}
	for _, c := range def.Columns {
		out.Names, out.Hide = append(out.Names, c.Name), append(out.Hide, true)
	}
	return out
}

// CheckCount fails with 54000 if a query has selected more rows than can be traced.
func CheckCount(rows int) error {
	if rows <= MaxAsked {
		return nil
	}
	return &Error{
		"54000", fmt.Sprintf(
			"the query selects %d rows, but the lineage limit is %d rows", rows, MaxAsked),
		"Restrict the key of the view, or add a LIMIT.",
	}
}

// Rows returns the distinct rows of the view in a result of q.Plan, in the result's order and with
// their stored weights, which a LIMIT may have cut.
func (q *Question) Rows(result [][]value.Datum, src Source) (out []oracle.Row, err error) {
	if err := CheckCount(len(result)); err != nil {
		return nil, err
	}
	seen := map[string]bool{}
	for _, vals := range result {
		vals = vals[len(vals)-len(q.View.Columns):]
		k := encode(vals)
		if seen[k] {
			continue
		}
		seen[k], out = true, append(out, oracle.Row{Vals: vals})
		err := src.Read(ReadKey(q.View, vals), func(stored []value.Datum, weight int64) error {
			if encode(stored) == k {
				out[len(out)-1].Weight = weight
			}
			return nil
		})
		if err != nil {
			return nil, err
		}
		if out[len(out)-1].Weight == 0 {
			return nil, &Error{SQLState: StateDiffers, Message: txt.Sprintf(
				"a selected row of view %q is not among its stored rows", q.View.Name)}
		}
	}
	return out, nil
}
