package bind

import (
	"strings"

	"github.com/multigres/multigres/go/common/parser/ast"

	"weir/stream/catalog"
	"weir/stream/plan"
	"weir/stream/sql/dml"
	"weir/stream/sql/scope"
	"weir/stream/sql/statement"
	"weir/stream/value"
)

// explain binds EXPLAIN of a query, of INSERT, of CREATE MATERIALIZED VIEW, or of a view.
func (b *Binder) explain(s *ast.ExplainStmt) (statement.Statement, error) {
	out := &statement.Explain{}
	for _, n := range scope.Items(s.Options) {
		if d, ok := n.(*ast.DefElem); ok {
			if err := b.explainOption(d, out); err != nil {
				return nil, err
			}
		}
	}
	if b.Raw.Clauses.ExplainView {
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
	out.Logical, out.Plan = b.Logical, n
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
func (b *Binder) explained(s *ast.ExplainStmt, out *statement.Explain) (plan.Node, error) {
	analyze := out.Analyze
	switch q := s.Query.(type) {
	case *ast.SelectStmt:
		b.TopWith = q.WithClause
		st, err := b.SelectStatement(q)
		if st, ok := st.(*statement.Select); ok && err == nil && (!analyze || b.Parts == nil) {
			out.Select = st
			return st.Plan, nil
		} else if err != nil {
			return nil, err
		}
	case *ast.CreateTableAsStmt:
		if analyze {
			break
		}
		st, err := b.CreateView(q)
		if st, ok := st.(*statement.CreateView); ok && err == nil && !st.Exists {
			return st.Plan, nil
		}
		return nil, err
	case *ast.InsertStmt:
		if analyze {
			break
		}
		b.TopWith = q.WithClause
		st, err := b.Insert(q)
		if st, ok := st.(*statement.Insert); ok && err == nil {
			return st.Source, nil
		}
		return nil, err
	case *ast.UpdateStmt:
		if analyze || !b.Options.Programs {
			break
		}
		b.TopWith = q.WithClause
		st, err := b.Update(q)
		return b.finds(st, err)
	case *ast.DeleteStmt:
		if analyze || !b.Options.Programs {
			break
		}
		b.TopWith = q.WithClause
		st, err := b.DeleteRow(q)
		return b.finds(st, err)
	case *ast.MergeStmt:
		if analyze {
			break
		}
		b.TopWith = q.WithClause
		return b.finds(b.Merge(q))
	}
	if analyze {
		return nil, b.Unsupported(b.Raw.Offset, "EXPLAIN ANALYZE of other than a query is", "")
	}
	return nil, b.Unsupported(b.Raw.Offset, "EXPLAIN of this statement is",
		"EXPLAIN shows queries, changes of rows, CREATE MATERIALIZED VIEW and MATERIALIZED VIEW name.")
}

// finds is the query that finds the rows of UPDATE, DELETE and MERGE.
func (b *Binder) finds(st statement.Statement, err error) (plan.Node, error) {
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
	n := dml.Changed(b.Catalog.ByID(target), st)
	if source == nil {
		b.Logical = n
	}
	return n, nil
}

// explainOption reads one option.
func (b *Binder) explainOption(d *ast.DefElem, out *statement.Explain) error {
	text, given := scope.SettingText(d.Arg)
	text = strings.ToLower(text)
	on := !given || text != "false" && text != "off" && text != "0"
	forms := map[string]statement.ExplainWhat{
		"logical": statement.ExplainLogical, "rewritten": statement.ExplainRewritten,
		"circuit": statement.ExplainCircuit,
	}
	formats := map[string]statement.ExplainFormat{
		"text": statement.FormatText, "dot": statement.FormatDOT, "json": statement.FormatJSON,
	}
	name := strings.ToLower(d.Defname)
	if b.Options.StrictStatements && (name == "settings" || name == "wal") {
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
			return b.Errorf(b.Raw.Offset, scope.StateBadParameter,
				"unrecognized value for EXPLAIN option \"format\": %q", text)
		}
		out.Format = f
	default:
		return b.Errorf(b.Raw.Offset, scope.StateSyntax, "unrecognized EXPLAIN option %q", d.Defname)
	}
	return nil
}

// explainView binds EXPLAIN MATERIALIZED VIEW v.
func (b *Binder) explainView(
	s *ast.ExplainStmt, out *statement.Explain,
) (statement.Statement, error) {
	q, _ := s.Query.(*ast.SelectStmt)
	if q == nil || len(scope.Items(q.FromClause)) != 1 {
		return nil, b.Errorf(b.Raw.Offset, scope.StateSyntax, "malformed EXPLAIN MATERIALIZED VIEW")
	}
	rv, ok := q.FromClause.Items[0].(*ast.RangeVar)
	if !ok {
		return nil, b.Errorf(b.Raw.Offset, scope.StateSyntax, "malformed EXPLAIN MATERIALIZED VIEW")
	}
	r, err := b.Relation(rv)
	if err != nil {
		return nil, err
	}
	if r.Kind != catalog.View {
		return nil, b.Errorf(rv.Location(), scope.StateWrongObject, "%q is not a materialized view",
			r.Name)
	}
	if out.Analyze {
		return nil, b.Unsupported(b.Raw.Offset, "EXPLAIN ANALYZE of other than a query is", "")
	}
	out.What, out.View = statement.ExplainRunning, r.ID
	return out, nil
}
