package bind

import (
	"github.com/multigres/multigres/go/common/parser/ast"

	"weir/internal/txt"
	"weir/protocol/feature"
	"weir/protocol/legacy"
	"weir/stream/catalog"
	"weir/stream/plan"
	"weir/stream/sql/statement"
	"weir/stream/value"
)

// explain binds EXPLAIN of a query, of INSERT, of CREATE MATERIALIZED VIEW, or of a view.
func (b *binder) explain(s *ast.ExplainStmt) (statement.Statement, error) {
	out := &statement.Explain{}
	for _, n := range Items(s.Options) {
		if d, ok := n.(*ast.DefElem); ok {
			if err := b.explainOption(d, out); err != nil {
				return nil, err
			}
		}
	}
	if b.raw.Clauses.ExplainView {
		return b.explainView(s, out)
	}
	n, err := b.explained(s, out)
	if err != nil || n == nil { // IF NOT EXISTS of a view that exists
		return out, err
	}
	if out.Analyze {
		out.What = statement.ExplainCircuit
	}
	if out.What == statement.ExplainCircuit { // what a part of WITH gives has no operators here
		n = plan.Fill(n, func(int) [][]value.Datum { return nil })
	}
	out.Logical, out.Plan = b.logical, n
	switch s.Query.(type) {
	case *ast.SelectStmt, *ast.UpdateStmt, *ast.DeleteStmt, *ast.MergeStmt:
		out.Query = true
	}
	if out.Format == statement.FormatText {
		out.Text = out.Print()
	}
	return out, nil
}

// explained binds the statement and returns its plan. For a SELECT it sets out.Select.
func (b *binder) explained(s *ast.ExplainStmt, out *statement.Explain) (plan.Node, error) {
	analyze := out.Analyze
	switch q := s.Query.(type) {
	case *ast.SelectStmt:
		b.topWith = q.WithClause
		st, err := b.selectStatement(q)
		if st, ok := st.(*statement.Select); ok && err == nil && (!analyze || b.info.Parts == nil) {
			out.Select = st
			return st.Plan, nil
		} else if err != nil {
			return nil, err
		}
	case *ast.CreateTableAsStmt:
		if analyze {
			break
		}
		st, err := b.defineView(q)
		if st, ok := st.(*statement.CreateView); ok && err == nil && !st.Exists {
			return st.Plan, nil
		}
		return nil, err
	case *ast.InsertStmt:
		if analyze {
			break
		}
		b.topWith = q.WithClause
		st, err := b.insert(q)
		if st, ok := st.(*statement.Insert); ok && err == nil {
			return st.Source, nil
		}
		return nil, err
	case *ast.UpdateStmt:
		if analyze || !b.rules.Supports(feature.ExplainWrites) {
			break
		}
		b.topWith = q.WithClause
		st, err := b.update(q)
		return b.finds(st, err)
	case *ast.DeleteStmt:
		if analyze || !b.rules.Supports(feature.ExplainWrites) {
			break
		}
		b.topWith = q.WithClause
		st, err := b.deleteRow(q)
		return b.finds(st, err)
	case *ast.MergeStmt:
		if analyze {
			break
		}
		b.topWith = q.WithClause
		return b.finds(b.merge(q))
	}
	if analyze {
		return nil, b.unsupported(b.raw.Offset, "EXPLAIN ANALYZE of other than a query is",
			"Use EXPLAIN without ANALYZE, or analyse the query alone.")
	}
	return nil, b.unsupported(b.raw.Offset, "EXPLAIN of this statement is",
		"EXPLAIN shows queries, changes of rows, CREATE MATERIALIZED VIEW and MATERIALIZED VIEW name.")
}

// finds is the query that finds the rows of UPDATE, DELETE and MERGE.
func (b *binder) finds(st statement.Statement, err error) (plan.Node, error) {
	if err != nil {
		return nil, err
	}
	target, source := uint32(0), plan.Node(nil)
	switch st := st.(type) {
	case *statement.Update:
		target, source = st.Target, st.Source
	case *statement.Delete:
		target, source = st.Target, st.Source
	case *statement.Merge:
		return st.Source, nil
	}
	n := Changed(b.catalog.ByID(target), st)
	if source == nil {
		b.logical = n
	}
	return n, nil
}

// explainOption reads one option.
func (b *binder) explainOption(d *ast.DefElem, out *statement.Explain) error {
	text, given := settingText(d.Arg)
	text = txt.ToLower(text)
	on := !given || text != "false" && text != "off" && text != "0"
	forms := map[string]statement.ExplainWhat{
		"logical": statement.ExplainLogical, "rewritten": statement.ExplainRewritten,
		"circuit": statement.ExplainCircuit,
	}
	formats := map[string]statement.ExplainFormat{
		"text": statement.FormatText, "dot": statement.FormatDOT, "json": statement.FormatJSON,
	}
	name := txt.ToLower(d.Defname)
	if !b.rules.Has(legacy.ExplainRejectsSettings) && (name == "settings" || name == "wal") {
		return nil
	}
	switch name {
	case "verbose", "costs", "timing", "summary", "buffers":
	case "analyze":
		out.Analyze = on
	case "logical", "rewritten", "circuit":
		if on {
			out.What = forms[name]
		}
	case "format":
		f, ok := formats[text]
		if !ok {
			return b.errorf(b.raw.Offset, stateBadParameter,
				"unrecognized value for EXPLAIN option \"format\": %q", text)
		}
		out.Format = f
	default:
		return b.errorf(b.raw.Offset, stateSyntax, "unrecognized EXPLAIN option %q", d.Defname)
	}
	return nil
}

// explainView binds EXPLAIN MATERIALIZED VIEW v.
func (b *binder) explainView(
	s *ast.ExplainStmt, out *statement.Explain,
) (statement.Statement, error) {
	q, _ := s.Query.(*ast.SelectStmt)
	if q == nil || len(Items(q.FromClause)) != 1 {
		return nil, b.errorf(b.raw.Offset, stateSyntax, "malformed EXPLAIN MATERIALIZED VIEW")
	}
	rv, ok := q.FromClause.Items[0].(*ast.RangeVar)
	if !ok {
		return nil, b.errorf(b.raw.Offset, stateSyntax, "malformed EXPLAIN MATERIALIZED VIEW")
	}
	r, err := b.relation(rv)
	if err != nil {
		return nil, err
	}
	if r.Kind != catalog.View {
		return nil, b.errorf(rv.Location(), stateWrongObject, "%q is not a materialized view",
			r.Name)
	}
	if out.Analyze {
		return nil, b.unsupported(b.raw.Offset, "EXPLAIN ANALYZE of other than a query is",
			"Use EXPLAIN without ANALYZE, or analyse the query alone.")
	}
	out.What, out.View = statement.ExplainRunning, r.ID
	return out, nil
}
