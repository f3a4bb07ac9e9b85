package query

import (
	"github.com/multigres/multigres/go/common/parser/ast"

	"weir/stream/fn/library"
	"weir/stream/plan"
	"weir/stream/sql/scope"
	"weir/stream/value"
)

// setOperation binds UNION, INTERSECT and EXCEPT. A chain of UNION ALL is one node.
func (b *Binder) setOperation(q *ast.SelectStmt) (*Rows, error) {
	if !b.Options.Former {
		if err := b.unsupportedClauses(q); err != nil {
			return nil, err
		}
	}
	if q.Op != ast.SETOP_UNION {
		return b.setDifference(q)
	}
	branches := []*ast.SelectStmt{q.Rarg}
	left := q.Larg
	for bareUnion(left) && left.All == q.All {
		branches = append(branches, left.Rarg)
		left = left.Larg
	}
	branches = append(branches, left)
	rels := make([]*Rows, 0, len(branches))
	for i := len(branches) - 1; i >= 0; i-- {
		r, err := b.Subquery(branches[i])
		if err != nil {
			return nil, err
		}
		rels = append(rels, r)
	}
	n, err := b.union(rels, q.Location())
	if err != nil {
		return nil, err
	}
	if !q.All {
		n = b.DistinctRows(n)
	}
	return relOf(n), nil
}

// bareUnion reports whether q is a UNION without clauses of its own.
func bareUnion(q *ast.SelectStmt) bool {
	return q.Op == ast.SETOP_UNION && q.WithClause == nil && !scope.HasItems(q.SortClause) &&
		q.LimitCount == nil && q.LimitOffset == nil
}

// setDifference binds INTERSECT and EXCEPT.
func (b *Binder) setDifference(q *ast.SelectStmt) (*Rows, error) {
	word, place := "INTERSECT", scope.Anywhere
	except := q.Op == ast.SETOP_EXCEPT
	if except {
		word = "EXCEPT"
	}
	if q.All {
		if place = scope.InIntersect; except {
			place = scope.InExcept
		}
	}
	leave := b.Recursion.Enter(place)
	l, err := b.Subquery(q.Larg)
	leave()
	if err != nil {
		return nil, err
	}
	if except {
		place = scope.InExcept
	}
	leave = b.Recursion.Enter(place)
	r, err := b.Subquery(q.Rarg)
	leave()
	if err != nil {
		return nil, err
	}
	in, err := b.unified([]*Rows{l, r}, word, q.Location())
	if err != nil {
		return nil, err
	}
	op := &plan.SetOp{Left: in[0], Right: in[1], Except: except, All: q.All}
	n, err := b.preservedSetOp(op, q.Location())
	if err != nil {
		return nil, err
	}
	return relOf(n), nil
}

// union concatenates branches.
func (b *Binder) union(rels []*Rows, at int) (plan.Node, error) {
	in, err := b.unified(rels, "UNION", at)
	if err != nil {
		return nil, err
	}
	return &plan.UnionAll{Inputs: in}, nil
}

// unified gives the columns of branches their common types.
func (b *Binder) unified(rels []*Rows, word string, at int) ([]plan.Node, error) {
	width := len(rels[0].Outs)
	inputs := make([]*plan.Project, len(rels))
	for i, r := range rels {
		if len(r.Outs) != width {
			return nil, b.Errorf(at, scope.StateSyntax,
				"each %s query must have the same number of columns", word)
		}
		inputs[i] = &plan.Project{Input: r.In, Names: rels[0].names}
	}
	column := make([]scope.Scalar, len(rels))
	for c := range width {
		for i, r := range rels {
			column[i] = r.Outs[c]
		}
		if err := b.unifyPrefixes(column, at); err != nil {
			return nil, err
		}
		es, _, err := b.Unify(column, at)
		if err != nil {
			return nil, err
		}
		for i, e := range es {
			inputs[i].Exprs = append(inputs[i].Exprs, e)
		}
	}
	out := make([]plan.Node, len(inputs))
	for i, p := range inputs {
		out[i] = p
	}
	return out, nil
}

// unifyPrefixes casts the first branches of a chain of UNION to their own common type where that
// rounds them. PostgreSQL resolves the types of two branches at a time, from the left.
func (b *Binder) unifyPrefixes(column []scope.Scalar, at int) error {
	t := column[0].Type()
	for i := 1; i < len(column) && b.Options.ExactValues; i++ {
		if column[i].Untyped() || column[i].Type().Kind == t.Kind {
			continue
		}
		wider, err := library.CommonType([]value.Type{t, column[i].Type()})
		rounds := t.Kind == value.Float4 || t.Kind == value.Date || t.Kind == value.Timestamp
		if err != nil {
			break // Unify reports it
		}
		if i > 1 && rounds && wider.Kind != t.Kind {
			es, _, err := b.Unify(column[:i], at)
			if err != nil {
				return err
			}
			for k, e := range es {
				column[k] = scope.Scalar{Expr: e, At: column[k].At}
			}
		}
		t = wider
	}
	return nil
}
