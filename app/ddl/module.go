package ddl

import (
	"bytes"
	"fmt"
	"slices"

	"weir/app/tx"
	"weir/protocol/legacy"
	"weir/stream/blob"
	"weir/stream/catalog"
	"weir/stream/sql"
	"weir/stream/wasm"
)

// MaxModulesWork limits the work of loading all modules of a network. It bounds the memory that
// they occupy, and the time for which a node compiles them again after a restart. Exceeding it is
// 53400.
const MaxModulesWork = 4 * wasm.MaxLoadWork

// storeModule checks that the signer may create a function in WebAssembly, and stores its module.
func (d *Runner) storeModule(s *sql.CreateFunction) *tx.Reject {
	if rej := d.s.MayLoadModules(); rej != nil {
		return rej
	}
	if s.Function.Body == nil {
		return tx.RejectSQL("0A000", "a function in WebAssembly cannot be created in this session")
	}
	code := s.Module.Bytes()
	return d.upload(&sql.UploadBlob{Hash: s.Module.Hash(), Size: len(code), Data: code})
}

// checkModules enforces MaxModulesWork, and each organisation's part of it. A module that only a
// view still calls, because its function went with its schema, counts as the most expensive one.
func (d *Runner) checkModules() *tx.Reject {
	cat := d.s.Catalog()
	has, counted := moduleUsage(cat)
	had, _ := moduleUsage(d.before)
	d.s.ChargeCatalog(1)
	programs := cat.Programs()
	for _, b := range cat.Blobs() {
		if !counted[b.Hash()] && bytes.HasPrefix(b.Bytes(), []byte("\x00asm")) &&
			slices.ContainsFunc(programs, d.refersTo(b.Hash())) {
			has[""] += wasm.MaxLoadWork
			had[""] += wasm.MaxLoadWork
		}
	}
	total, q := has.total(), quota{"units of work for loading modules", MaxModulesWork}
	if total > MaxModulesWork {
		rej := tx.RejectSQL("53400", fmt.Sprintf(
			"loading the modules of a network can take at most %d units of work, not %d",
			MaxModulesWork, total))
		rej.Hint = "Drop functions that are no longer needed, or put several into one module."
		return rej
	}
	if d.s.X.Rules.Has(legacy.MemberUsesUpLimits) || total <= q.unreserved() {
		return nil
	}
	return q.check(had, has, d.shares())
}

// moduleUsage counts each module for the owner of its oldest function.
func moduleUsage(cat *catalog.Catalog) (_ usage, counted map[blob.Hash]bool) {
	used, counted := usage{}, map[blob.Hash]bool{}
	for _, f := range cat.Functions("") {
		if m := f.Module(); m != nil && !counted[m.Hash] {
			counted[m.Hash] = true
			used[f.Owner] += int(m.Work)
		}
	}
	return used, counted
}
