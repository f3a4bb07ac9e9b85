package verify

import (
	"cmp"
	"slices"

	"weir/client/verify/refusal"
	"weir/protocol"
	"weir/protocol/feature"
	"weir/protocol/legacy"
	"weir/stream/catalog"
	"weir/stream/plan"
)

// MaxBelow is the maximum number of views in a proof file that the query depends on indirectly.
const MaxBelow = 1<<16 - 1

// provenView is a materialized view with its proven status.
type provenView struct {
	def    *catalog.Relation
	status catalog.Status
}

// failures verifies how many failed rows are missing from the views that the plan reads, and from
// the views that those depend on. From protocol version 3, a definition lists its input views, so a
// file cannot omit one.
func (e *Evidence) failures(l *ledger, query plan.Node, rep *Report) error {
	for i := range e.Below {
		def, status, err := e.Below[i].leaves(l.catalog)
		if err != nil {
			return err
		}
		if _, twice := l.views[def.ID]; twice || def.Kind != catalog.View {
			return refusal.New(refusal.Catalog,
				"relation %d is not a view that the query depends on", def.ID)
		}
		l.views[def.ID] = provenView{def, *status}
	}
	parents, err := l.liveParents(rep)
	if err != nil {
		return err
	}
	var read []uint32
	unreadable := false
	for _, def := range rep.Relations {
		read = append(read, def.ID)
		unreadable = unreadable || l.views[def.ID].status.Rows == catalog.Unreadable
	}
	reached := map[uint32]bool{}
	rep.Failures = catalog.Failures(read, func(id uint32) (*catalog.Relation, uint64) {
		reached[id] = true
		v := l.views[id]
		return v.def, v.status.FailedRowsFor(v.def, unreadable)
	})
	var views []uint32
	for _, r := range slices.Concat(e.Relations, e.Below) {
		v, ok := l.views[r.ID]
		if !ok || !reached[r.ID] && slices.Contains(parents, r.ID) {
			continue
		}
		if !reached[r.ID] {
			return refusal.New(refusal.Catalog, "relation %d is not a view that the query depends on", r.ID)
		}
		if views = append(views, r.ID); v.status.Late {
			rep.Late = append(rep.Late, v.def)
		}
		for _, in := range v.def.InputViews() {
			if _, ok := l.views[in]; !ok {
				return refusal.New(refusal.Catalog,
					"%q reads view %d, whose failed rows the file does not prove", v.def.Name, in)
			}
		}
	}
	slices.Sort(views)
	return e.checkFailures(l, query, views, rep)
}

// checkFailures leaves in the report the failures that their views' owners have chosen to skip. The
// answer must be independent of all others.
func (e *Evidence) checkFailures(l *ledger, query plan.Node, views []uint32, rep *Report) error {
	byDefault := !protocol.For(uint32(rep.Protocol)).Has(legacy.FailedRowsOnlyWarn)
	var skipped, refused []catalog.Failure
	for _, f := range rep.Failures {
		if f.Refused(byDefault) {
			refused = append(refused, f)
		} else {
			skipped, rep.ErrorCount = append(skipped, f), rep.ErrorCount+f.Rows
		}
	}
	switch rep.Failures = skipped; {
	case e.Failed != nil && (!byDefault || e.Lineage != nil):
		return refusal.New(refusal.Malformed, "this kind of file cannot have failed rows")
	case e.Failed != nil:
		return e.Failed.checkExcluded(l, query, views, refused)
	case len(refused) > 0:
		f := refused[0]
		return refusal.New(refusal.State, "%s, and %q has on_error = 'fail'", f.Message(),
			cmp.Or(f.Strict, f.View).Name)
	}
	return nil
}

// NeedsLiveParent reports whether a file that reads def must prove that the view def.Of is live. An
// error relation has no state of its own, and is incomplete while its view is not maintained.
func NeedsLiveParent(def *catalog.Relation, version uint64) bool {
	return def.Kind == catalog.Errors &&
		protocol.For(uint32(version)).Supports(feature.LiveParentProofs)
}

// liveParents returns the views whose error relations the plan reads, which must be live.
func (l *ledger) liveParents(rep *Report) (ids []uint32, err error) {
	for _, def := range rep.Relations {
		if !NeedsLiveParent(def, rep.Protocol) {
			continue
		}
		if v, ok := l.views[def.Of]; !ok || v.status.State != catalog.Live {
			return nil, refusal.New(refusal.State,
				"the file does not prove that the view of %q was live at height %d", def.Name, rep.Height)
		}
		ids = append(ids, def.Of)
	}
	return ids, nil
}

// Warnings returns the Ambiguities, and one message for each of the Failures, each Late view and
// each problem of a link.
func (r *Report) Warnings() []string {
	out := slices.Clone(r.Ambiguities)
	for _, f := range r.Failures {
		schema := ""
		for _, s := range r.Schemas {
			if s.ID == f.View.Schema {
				schema = s.Name
			}
		}
		out = append(out, f.Message()+". "+f.Hint(schema))
	}
	for _, view := range r.Late {
		out = append(out, view.LateRowsWarning())
	}
	return append(out, r.Imports.Problems...)
}
