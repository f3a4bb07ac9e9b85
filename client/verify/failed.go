package verify

import (
	"cmp"
	"slices"

	"weir/client/verify/refusal"
	"weir/protocol"
	"weir/protocol/feature"
	"weir/protocol/legacy"
	"weir/stream/catalog"
)

// MaxBelow is the maximum number of views in a proof file that the query depends on indirectly.
const MaxBelow = 1<<16 - 1

// provenView is a materialized view with its proven error count.
type provenView struct {
	def    *catalog.Relation
	errors uint64
	live   bool
	late   bool
}

// failures verifies how many failed rows are missing from the views that the plan reads, and from
// the views that those depend on. From protocol version 3, a definition lists its input views, so a
// file cannot omit one.
func (e *Evidence) failures(l *ledger, rep *Report) error {
	for i := range e.Below {
		def, status, err := e.Below[i].leaves(l.catalog)
		if err != nil {
			return err
		}
		if _, twice := l.views[def.ID]; twice || def.Kind != catalog.View {
			return refusal.New(refusal.Catalog,
				"relation %d is not a view that the query depends on", def.ID)
		}
		l.views[def.ID] = provenView{def, status.ErrorCount, status.State == catalog.Live, status.Late}
	}
	parents, err := l.liveParents(rep)
	if err != nil {
		return err
	}
	var read []uint32
	for _, def := range rep.Relations {
		read = append(read, def.ID)
	}
	reached := map[uint32]bool{}
	rep.Failures = catalog.Failures(read, func(id uint32) (*catalog.Relation, uint64) {
		reached[id] = true
		return l.views[id].def, l.views[id].errors
	})
	for _, r := range slices.Concat(e.Relations, e.Below) {
		v, ok := l.views[r.ID]
		if !ok || !reached[r.ID] && slices.Contains(parents, r.ID) {
			continue
		}
		if !reached[r.ID] {
			return refusal.New(refusal.Catalog, "relation %d is not a view that the query depends on", r.ID)
		}
		if v.late {
			rep.Late = append(rep.Late, v.def)
		}
		for _, in := range v.def.InputViews() {
			if _, ok := l.views[in]; !ok {
				return refusal.New(refusal.Catalog,
					"%q reads view %d, whose failed rows the file does not prove", v.def.Name, in)
			}
		}
	}
	for _, f := range rep.Failures {
		if f.Refused(!protocol.For(uint32(rep.Protocol)).Has(legacy.FailedRowsOnlyWarn)) {
			return refusal.New(refusal.State, "%s, and %q has on_error = 'fail'", f.Message(),
				cmp.Or(f.Strict, f.View).Name)
		}
		rep.ErrorCount += f.Rows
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
		if !l.views[def.Of].live {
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
	for _, problem := range r.Imports.Problems {
		out = append(out, "the answer may be incomplete or outdated: "+problem)
	}
	return out
}
