package define

import (
	"fmt"

	"weir/app/tx"
	"weir/stream/catalog"
)

// Limits of the leaves of the catalog. Calls of SQL functions take their bodies over, so a short
// text can make a long definition.
const (
	// MaxLeafBytes bounds a definition, a plan, a function and an index. The room that it leaves in a
	// value of the ledger is for what blocks add to a definition by themselves.
	MaxLeafBytes = 1_000_000
	// firstLeafBytes is the bound of version 1: a value of the ledger.
	firstLeafBytes = 1 << 20
)

// fits refuses a statement that has put something into the catalog that is too long for a leaf.
func (d *Body) fits(before *catalog.Catalog) *tx.Reject {
	most := MaxLeafBytes
	if !d.s.X.Rules.Storage {
		most = firstLeafBytes
	}
	name, size := d.s.Catalog().LongestSince(before)
	if size <= most {
		return nil
	}
	rej := tx.RejectSQL("54000", fmt.Sprintf("the definition of %q has %d bytes, more than %d",
		name, size, most))
	rej.Hint = "Each call of an SQL function repeats its body: use fewer calls, or shorter constants."
	return rej
}
