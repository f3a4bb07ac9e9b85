package bind

import (
	"cmp"
	"slices"

	"weir/stream/catalog"
	"weir/stream/sql/statement"
)

// As in PostgreSQL, a table function applies the policies of the role that runs the statement, even
// if a plain view calls it. The stored plan of the view does not say which scans come from the
// function, but the recorded names of both do. Validators apply only the policies of the view's
// owner, so they reject the statements that would tell the difference.

// restrictedInFunctions returns the relations that the table functions of a plain view read, and
// whose policies restrict the reader. It is empty in a block.
func (b *binder) restrictedInFunctions(view *catalog.Relation, at int) (out []uint32, _ error) {
	o := &b.opts
	if o.Barrier == nil || o.RowSecurity == nil || view.Owner == o.Role || view.Invoker() {
		return nil, nil
	}
	own, _ := view.Options.Bindings()
	direct := b.namedRelations(own)
	for _, id := range b.namedRelations(b.namesInFunctions(own)) {
		def := o.RowSecurity.Restricting(id, o.Role)
		if def == nil {
			continue
		}
		if o.Barrier.Frozen || b.inView || slices.Contains(direct, id) {
			e := b.errorf(at, "42501", "this statement cannot apply the policies of %q to a table "+
				"function in view %q", def.Name, view.Name)
			e.Hint = statement.HintViewFunction
			return nil, e
		}
		out = append(out, id)
	}
	return out, nil
}

// namesInFunctions returns the names in the table functions among names, and in those they call.
func (b *binder) namesInFunctions(names []catalog.Binding) (out []catalog.Binding) {
	seen := map[uint32]bool{}
	for left := slices.Clone(names); len(left) > 0; left = left[1:] {
		if f := b.catalog.FunctionByID(left[0].ID); f != nil && !seen[f.ID] {
			seen[f.ID] = true
			inner := f.Names()
			out, left = append(out, inner...), append(left, inner...)
		}
	}
	return out
}

// namedRelations returns the relations among names, or those from which they derive.
func (b *binder) namedRelations(names []catalog.Binding) (out []uint32) {
	for _, o := range names {
		if r := b.catalog.ByID(o.ID); r != nil && o.Class == catalog.ClassRelation {
			out = append(out, cmp.Or(r.Of, r.ID))
		}
	}
	return out
}
