package ddl

import (
	"weir/app/tx"
	"weir/internal/txt"
	"weir/stream/catalog"
)

// checkTableFunctions rejects a statement that has dropped an object which the text of a remaining
// table function names. Checking the outcome covers every statement that can drop something.
func (d *Runner) checkTableFunctions(before *catalog.Catalog) *tx.Reject {
	now := d.s.Catalog()
	if now.Includes(before) {
		return nil // anybody's functions raise the price, which must not stop REVOKE or a vote
	}
	for _, f := range now.Functions("") {
		if f.Kind() == catalog.TableFunction {
			d.s.Budget.Take(1 + int64(f.Options.BindingBytes()>>7))
		}
		for _, o := range f.Names() {
			name := o.Name
			if r := before.ByID(o.ID); r != nil {
				name = r.Name
			}
			if now.ByID(o.ID) == nil && now.FunctionByID(o.ID) == nil {
				rej := tx.RejectSQL("2BP01",
					txt.Sprintf("cannot drop %q because other objects depend on it", name))
				rej.Detail = "function " + f.Signature() + " depends on it."
				rej.Hint = "Drop or replace the function first."
				return rej
			}
		}
	}
	return nil
}
