package ddl

import (
	"bytes"
	"slices"

	"weir/internal/invariant"
	"weir/protocol"
	"weir/protocol/legacy"
	"weir/stream/catalog"
	"weir/stream/plan"
)

// assertLoadable decodes the catalog entries that a statement has written. Running nodes use the
// entries in memory, so one that does not decode would otherwise stop each node at its restart.
// The panic rejects only the transaction.
func assertLoadable(rules protocol.Rules, before, now *catalog.Catalog) {
	if rules.Has(legacy.UnloadableDefinitions) {
		return
	}
	must := func(_ any, err error) {
		invariant.Check(err == nil, "a new catalog entry does not decode: %v", err)
	}
	for _, r := range slices.Concat(now.All(), now.Types(), now.Successors()) {
		old := before.ByID(r.ID)
		if old == r || catalog.IsTemporary(r.ID) {
			continue
		}
		must(catalog.DecodeDefinition(catalog.AppendDefinition(nil, r)))
		if (r.Kind == catalog.View || r.Kind == catalog.Successor) &&
			(old == nil || !bytes.Equal(old.Plan, r.Plan)) {
			must(plan.Decode(r.Plan))
		}
	}
	for _, f := range now.Functions("") {
		if before.FunctionByID(f.ID) != f {
			must(catalog.DecodeFunction(catalog.AppendFunction(nil, f)))
		}
	}
	for _, x := range now.Indexes(0) {
		if before.IndexByID(x.ID) != x && !catalog.IsTemporary(x.Of) {
			must(catalog.DecodeIndex(catalog.AppendIndex(nil, x)))
		}
	}
}
