package verify

import (
	"slices"

	names "weir/app/units"
	"weir/client/verify/refusal"
	"weir/ledger/proof"
	"weir/ledger/wire"
	"weir/stream/catalog"
	"weir/stream/failure"
	"weir/stream/plan"
)

// FailedRows lets a verifier check that the failed rows of views cannot affect an answer.
type FailedRows struct {
	// Views are all materialized views on which the answer depends, with proofs over ViewRange.
	Views []Relation
	// Errors are the error relations of those whose failed rows would otherwise refuse the query.
	Errors []Relation
	// Rows has a proof over WholeRange for each of the Errors.
	Rows [][]byte
}

// WholeRange returns the key range that holds all rows of a relation.
func WholeRange() (lo, hi []byte) {
	return []byte{proof.SentinelLow + 1}, []byte{proof.SentinelHigh}
}

func (p *FailedRows) append(b []byte) []byte {
	if p == nil {
		return b
	}
	b = appendViews(appendViews(b, p.Views), p.Errors)
	for _, rows := range p.Rows {
		b = wire.AppendBlob(b, rows)
	}
	return b
}

func decodeFailedRows(r *wire.Reader) *FailedRows {
	p := &FailedRows{Views: decodeViews(r, MaxBelow), Errors: decodeViews(r, MaxBelow)}
	for range p.Errors {
		p.Rows = append(p.Rows, r.Blob(MaxFile, "the proof of failed rows"))
	}
	return p
}

// viewPlans holds proven views with their plans.
type viewPlans map[uint32]*catalog.Relation

// ByID implements failure.Relations.
func (v viewPlans) ByID(id uint32) *catalog.Relation { return v[id] }

// checkExcluded returns an error unless the query is independent of all the given failures. views
// are those on which it depends, in ascending order: without the plan of one, a failed row would
// seem to have no effect.
func (p *FailedRows) checkExcluded(
	l *ledger, query plan.Node, views []uint32, failures []catalog.Failure,
) error {
	if len(p.Errors) != len(failures) ||
		!slices.EqualFunc(p.Views, views, func(r Relation, id uint32) bool { return r.ID == id }) {
		return refusal.New(refusal.Catalog, "the failed rows are not those of the query's views")
	}
	plans := viewPlans{}
	for _, r := range p.Views {
		in, err := (&LineageRelation{ID: r.ID, Catalog: r.Catalog}).definition(l.catalog)
		if err != nil {
			return err
		}
		plans[r.ID] = in.Def
	}
	rows, err := p.entries(l)
	if err != nil {
		return err
	}
	tracer := failure.ForQuery(query, plans, nil)
	for _, f := range failures {
		excludes, _ := tracer.Excludes(f, func(yield func(key, entry []byte) bool) {
			for _, e := range rows[f.View.ID] {
				if !yield(e.Key, e.Value) {
					return
				}
			}
		})
		if !excludes {
			return refusal.New(refusal.State, "%s, and the answer may depend on that", f.Message())
		}
	}
	return nil
}

// entries proves all rows of the error relations, and returns them by the id of their view.
func (p *FailedRows) entries(l *ledger) (map[uint32][]proof.Entry, error) {
	out := map[uint32][]proof.Entry{}
	for i := range p.Errors {
		def, _, err := p.Errors[i].leaves(l.catalog)
		if err != nil {
			return nil, err
		}
		if def.Kind != catalog.Errors {
			return nil, refusal.New(refusal.Catalog, "%q is not an error relation", def.Name)
		}
		root, err := l.proven.TreeRoot(l.appHash, names.RowsOf(def))
		if lo, hi := WholeRange(); err == nil {
			out[def.Of], err = proveRange(p.Rows[i], root, lo, hi)
		}
		if err != nil {
			return nil, refusal.New(refusal.Proof, "the rows of %q are not proven: %v", def.Name, err)
		}
	}
	return out, nil
}
