package bind

import (
	"weir/stream/catalog"
)

// keepRowSecurity gives the new definition of a view the policies and the blinded tree of the old.
func (b *binder) keepRowSecurity(old, r *catalog.Relation, at int) error {
	for _, name := range []string{catalog.OptionRowSecurity, catalog.OptionBlinded} {
		r.Options = r.Options.With(name, old.Options.Get(name))
	}
	return b.checkBlinded(old, r, at)
}

func (b *binder) blindedKeyError(at int) error {
	return b.unsupported(at, "changing the leading key column of a blinded relation is",
		"Use ALTER TABLE ... RESET (blinded) first.")
}

// checkBlinded validates the key of a new definition that has a blinded tree.
func (b *binder) checkBlinded(old, r *catalog.Relation, at int) error {
	if r.Blinding() == 0 {
		return nil
	}
	column, ok := r.LeadingKey()
	if was, _ := old.LeadingKey(); old.Blinding() != 0 && (!ok || was != column) {
		return b.blindedKeyError(at)
	}
	if !ok {
		e := b.errorf(at, stateUnsupported, "%q cannot be blinded", r.Name)
		e.Hint = "It must be a materialized view, or a table that was created with a primary key. " +
			"The key must begin with a text, integer or uuid column."
		return e
	}
	return nil
}
