package query

import (
	"slices"

	"github.com/multigres/multigres/go/common/parser/ast"

	"weir/stream/sql/scope"
)

// Star expands * and t.*.
func (b *Binder) Star(blk *Block, ref *ast.ColumnRef, parts []string) error {
	at := ref.Location()
	first := len(blk.Outs)
	sc := blk.Scope
	schema, parts, err := b.WithoutSchema(parts, 1, at)
	if err != nil {
		return err
	}
	b.PaySearch(len(sc.Cols))
	if len(parts) == 0 {
		if len(sc.Tables) == 0 {
			return b.Errorf(at, scope.StateSyntax, "SELECT * with no tables specified is not valid")
		}
		for _, i := range sc.Star {
			blk.output(sc.Cols[i], at)
		}
		return b.except(blk, first, at)
	}
	if !sc.Has(parts[0]) || schema != "" && !sc.HasIn(schema, parts[0]) {
		return b.Errorf(at, scope.StateNoTable, "missing FROM-clause entry for table %q", parts[0])
	}
	for _, c := range sc.Cols {
		if c.Table == parts[0] && !c.Hidden {
			blk.output(c, at)
		}
	}
	return b.except(blk, first, at)
}

// except applies * EXCEPT (...). It removes the named columns from the outputs of the star, which
// start at index first.
func (b *Binder) except(blk *Block, first, at int) error {
	b.Pay(2 * scope.ColumnTicks * (len(blk.Outs) - first))
	for _, name := range b.Raw.Clauses.Except[at] {
		b.Consume(at)
		s, err := b.Find(blk.Scope, name.Column())
		if err != nil {
			return err
		}
		expanded := blk.Outs[first:]
		i := slices.IndexFunc(expanded, func(o scope.Scalar) bool { return b.Equal(o.Expr, s.Expr) })
		if i < 0 {
			return b.Errorf(name.At, scope.StateNoColumn, "column %q in EXCEPT is not selected by *",
				name.Name)
		}
		blk.Outs = slices.Delete(blk.Outs, first+i, first+i+1)
		blk.Names = slices.Delete(blk.Names, first+i, first+i+1)
	}
	return nil
}
