package ddl

import (
	"fmt"
	"slices"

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
	name, size := longest(d.s.Catalog(), before)
	if size <= most {
		return nil
	}
	rej := tx.RejectSQL("54000", fmt.Sprintf("the definition of %q has %d bytes, more than %d",
		name, size, most))
	rej.Hint = "Each call of an SQL function repeats its body: use fewer calls, or shorter constants."
	return rej
}

// longest returns the name and the bytes of the longest leaf that a catalog has and an earlier one
// does not.
func longest(now, before *catalog.Catalog) (name string, size int) {
	note := func(of string, n int) {
		if n > size {
			name, size = of, n
		}
	}
	for _, r := range slices.Concat(now.All(), now.Types(), now.Successors()) {
		if before.ByID(r.ID) != r {
			note(r.Name, max(len(catalog.AppendDefinition(nil, r)), len(r.Plan)))
		}
	}
	for _, f := range now.Functions("") {
		if before.FunctionByID(f.ID) != f {
			note(f.Name, len(catalog.AppendFunction(nil, f)))
		}
	}
	for _, x := range now.Indexes(0) {
		if before.IndexByID(x.ID) != x {
			note(x.Name, len(catalog.AppendIndex(nil, x)))
		}
	}
	return name, size
}
