package bind

import (
	"slices"

	"github.com/multigres/multigres/go/common/parser/ast"
)

// star expands * and t.*.
func (b *binder) star(blk *block, ref *ast.ColumnRef, parts []string) error {
	at := ref.Location()
	first := len(blk.outs)
	sc := blk.scope
	if list, names, ok, err := b.variableFields(sc, parts, at); ok {
		blk.outs, blk.names = append(blk.outs, list...), append(blk.names, names...)
		return err
	}
	schema, parts, err := b.withoutSchema(parts, 1, at)
	if err != nil {
		return err
	}
	b.PaySearch(len(sc.cols))
	if len(parts) == 0 {
		if len(sc.tables) == 0 {
			return b.errorf(at, stateSyntax, "SELECT * with no tables specified is not valid")
		}
		for _, i := range sc.star {
			blk.output(sc.cols[i], at)
		}
		return b.except(blk, first, at)
	}
	if !sc.has(parts[0]) || schema != "" && !sc.hasIn(schema, parts[0]) {
		return b.errorf(at, stateNoTable, "missing FROM-clause entry for table %q", parts[0])
	}
	if sc, err = b.distinguishing(sc, schema, parts[0], at); err != nil {
		return err
	}
	for _, c := range sc.cols {
		if c.table == parts[0] && !c.hidden {
			blk.output(c, at)
		}
	}
	return b.except(blk, first, at)
}

// except applies * EXCEPT (...). It removes the named columns from the outputs of the star, which
// start at index first.
func (b *binder) except(blk *block, first, at int) error {
	b.Pay(2 * columnTicks * (len(blk.outs) - first))
	for _, name := range b.raw.Clauses.Except[at] {
		b.consume(at)
		s, err := b.findColumn(blk.scope, name.Column())
		if err != nil {
			return err
		}
		expanded := blk.outs[first:]
		i := slices.IndexFunc(expanded, func(o scalar) bool { return b.equal(o.expr, s.expr) })
		if i < 0 {
			return b.errorf(name.At, stateNoColumn, "column %q in EXCEPT is not selected by *",
				name.Name)
		}
		blk.outs = slices.Delete(blk.outs, first+i, first+i+1)
		blk.names = slices.Delete(blk.names, first+i, first+i+1)
	}
	return nil
}
