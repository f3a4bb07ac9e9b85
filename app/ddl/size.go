package ddl

import (
	"fmt"
	"slices"

	"weir/app/tx"
	"weir/internal/txt"
	"weir/protocol/feature"
	"weir/stream/catalog"
)

// Size limits of catalog leaves. Calls of SQL functions are inlined, so a short statement can
// produce a long definition.
const (
	// MaxLeafBytes limits the encoding of a definition, a plan, a function or an index. It is below
	// the ledger's maximum value size to leave space for what block execution later adds to a
	// definition.
	MaxLeafBytes = 1_000_000
	// firstLeafBytes is the limit in protocol version 1, which is the ledger's maximum value size.
	firstLeafBytes = 1 << 20
	// MaxBindingBytes limits the names that a function records. A DROP searches those of all
	// functions, which must fit into a block, or no function could ever be dropped again.
	MaxBindingBytes = 32 << 10
)

// checkLeafSize rejects a statement that has added a catalog entry too large for a leaf.
func (d *Runner) checkLeafSize(before *catalog.Catalog) *tx.Reject {
	limit := MaxLeafBytes
	if !d.s.X.Rules.Supports(feature.StorageIDs) {
		limit = firstLeafBytes
	}
	name, size := longest(d.s.Catalog(), before)
	if size <= limit {
		return nil
	}
	rej := tx.RejectSQL("54000", txt.Sprintf("the definition of %q has %d bytes, more than %d",
		name, size, limit))
	rej.Hint = "Each call of an SQL function repeats its body: use fewer calls, or shorter constants."
	return rej
}

// longest returns the name and size of the largest leaf that is in now but not in before.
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

// checkBindingSize rejects functions that exceed MaxBindingBytes.
func checkBindingSize(functions []*catalog.Function) *tx.Reject {
	for _, f := range functions {
		if n := f.Options.BindingBytes(); n > MaxBindingBytes {
			rej := tx.RejectSQL("54000", fmt.Sprintf("the names of the objects and columns that function "+
				"%s uses have %d bytes, more than the fixed limit of %d", f.Signature(), n, MaxBindingBytes))
			rej.Hint = "Let it read views that have only the columns that it needs."
			return rej
		}
	}
	return nil
}
