package bind

import (
	"errors"

	"github.com/multigres/multigres/go/common/parser/ast"

	"weir/protocol/feature"
	"weir/stream/catalog"
	"weir/stream/expr"
	"weir/stream/fn/texts"
	"weir/stream/plan"
	"weir/stream/sql/parse"
	"weir/stream/value"
)

// formerView binds a name in stored text that refers to a view which has been reshaped since. The
// result has the columns that the view had then. It is nil for any other name.
func (b *binder) formerView(n *ast.RangeVar) (_ plan.Node, names []string) {
	if b.opts.Bindings == nil || !b.rules.Supports(feature.ReshapedViews) {
		return nil, nil
	}
	found := b.recorded(catalog.ClassRelation, n.SchemaName, n.RelName)
	if len(found) == 0 || b.catalog.ByID(found[0].ID) == nil {
		return nil, nil
	}
	o, view := found[0], b.catalog.ByID(found[0].ID)
	layout := view.FormerLayout(o.Version)
	if layout == nil {
		return nil, nil
	}
	b.Pay(columnTicks * len(layout))
	in, _ := b.scanRelation(view)
	out := &plan.Project{Input: in}
	for i, c := range layout[:min(len(layout), len(o.Columns))] {
		at, e := c.In(view), lostColumn(o.Columns[i], c.Type)
		if at >= 0 && at < len(view.Columns)-view.OrderColumns() {
			e = ColumnAt(at, c.Type)
		} else if c.Hidden {
			continue
		}
		out.Exprs, out.Names = append(out.Exprs, e), append(out.Names, o.Columns[i])
		out.Hide = append(out.Hide, c.Hidden)
	}
	return out, out.Names
}

// formerNames returns the name that a binding has for each present column of a relation, or "".
func formerNames(o catalog.Binding, r *catalog.Relation) []string {
	layout := r.FormerLayout(o.Version)
	if layout == nil {
		return o.Columns
	}
	names := make([]string, len(r.Columns))
	for i, c := range layout[:min(len(layout), len(o.Columns))] {
		if at := c.In(r); at >= 0 {
			names[at] = o.Columns[i]
		}
	}
	return names
}

// checkColumnsRemain rejects a temporary view, whose plan is n, if it uses a column that a
// materialized view has lost. Validators do not know such a reader, so they cannot protect it.
func (b *binder) checkColumnsRemain(view *catalog.Relation, n plan.Node, at int) (err error) {
	usedScans(n, func(s *plan.Scan, used bool) {
		in := b.catalog.ByID(s.Relation)
		if !used || in == nil || !in.WasReshaped() {
			return
		}
		now := in.ColumnsAt(s.Version)
		for i, c := range s.Columns {
			if now[c] < 0 {
				err = b.errorf(at, stateNoColumn, "view %q uses column %q of %q, which has been dropped "+
					"or retyped", view.Name, s.Fields[i].Name, in.Name)
			}
		}
	})
	return err
}

// lostEnum is the name of the enum in a lostColumn. No identifier is empty.
const lostEnum = ""

// lostColumn stands for a column that a view no longer has. A query may name it, as by SELECT * in
// a subquery, provided that rewriting removes it. It is a cast that always fails.
func lostColumn(name string, t value.Type) expr.Expr {
	fails := &expr.Call{Fn: texts.EnumLabel, T: textType, Args: []expr.Expr{
		expr.Const{D: value.NewText(name), T: textType},
		Labels(&catalog.Relation{}),
		expr.Const{D: value.NewText(lostEnum), T: textType},
	}}
	return &expr.Case{
		Whens: []expr.Expr{Test("is_null", fails)}, Thens: []expr.Expr{expr.Const{T: t}}, T: t,
	}
}

// checkNoLostColumn returns a lostColumnError if a plan has a lostColumn.
func (b *binder) checkNoLostColumn(n plan.Node) (err error) {
	b.PayPlan(n)
	walkScalars(n, func(e expr.Expr) {
		if c, ok := e.(*expr.Call); ok && c.Fn == texts.EnumLabel {
			if enum, _ := c.Args[2].(expr.Const); enum.D.S == lostEnum {
				name := c.Args[0].(expr.Const).D.S
				lost := b.errorf(0, stateDependents, "column %q has been dropped or retyped", name)
				err = lostColumnError{lost, name}
			}
		}
	})
	return err
}

type lostColumnError struct {
	cause  *parse.Error
	column string
}

func (e lostColumnError) Error() string { return e.cause.Error() }
func (e lostColumnError) Unwrap() error { return e.cause }

// lostColumnOf returns the column that an error of checkNoLostColumn names, or "".
func lostColumnOf(err error) string {
	e, _ := errors.AsType[lostColumnError](err)
	return e.column
}

// walkScalars visits all expressions of a plan, and their parts.
func walkScalars(n plan.Node, visit func(expr.Expr)) {
	plan.Walk(n, func(n plan.Node) {
		for _, e := range n.Scalars() {
			expr.Walk(e, func(e expr.Expr) bool {
				visit(e)
				return true
			})
		}
	})
}
