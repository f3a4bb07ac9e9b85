package evidence

import (
	"context"

	"weir/app"
	"weir/app/replicated"
	"weir/client/verify"
	"weir/stream/access"
	"weir/stream/catalog"
	"weir/stream/plan"
)

// checkDropped refuses the evidence of a plan if it has values of dropped columns of a relation
// that the caller does not own.
func (p *Prover) checkDropped(
	ctx context.Context, snap *app.Snapshot, n plan.Node, e *verify.Evidence,
) error {
	var keeping []*catalog.Relation
	for _, id := range plan.Inputs(n) {
		if def := snap.Catalog.ByID(id); def.Stored() && def.KeepsDropped() {
			keeping = append(keeping, def)
		}
	}
	for i, span := range access.Spans(n) {
		stream := snap.Catalog.Source(span.Relation)
		if replicated.BatchesKeepDropped(stream, e.Logs[i].Leaves, e.Logs[i].Payloads) {
			keeping = append(keeping, stream)
		}
	}
	if e.Lineage != nil {
		for _, r := range e.Lineage.Relations {
			if def := snap.Catalog.ByID(r.ID); def.KeepsDropped() && len(r.Ranges)+len(r.Batches) > 0 {
				keeping = append(keeping, def)
			}
		}
	}
	for _, def := range keeping {
		if !p.Owns(ctx, def) {
			return replicated.DisclosesDropped(def)
		}
	}
	return nil
}
