package light

import (
	"weir/app/blind"
	"weir/app/sysunits"
	"weir/app/units"
	"weir/client/ranges"
	"weir/client/verify/refusal"
	"weir/ledger/proof"
	"weir/stream/catalog"
	"weir/stream/plan"
)

// Restricting implements sql.RowSecurity. Full nodes enforce policies by the light node's token;
// applying them here only makes a session ask for its own rows. A caller of the HTTP API has no
// role, so its query must select those rows itself.
func (s *state) Restricting(relation uint32, role string) *catalog.Relation {
	if role == "" {
		return nil
	}
	return (&sysunits.Readers{Catalog: s.catalog, Grants: s.roles}).Restricting(relation, role)
}

// restrictedIn returns the relations to which a plan applies policies.
func restrictedIn(p plan.Node) (out []uint32) {
	for _, read := range plan.Readings(p) {
		if read.Policies != "" {
			out = append(out, read.Relation)
		}
	}
	return out
}

// requestedUnit returns the blinded tree if that can prove the range, and otherwise the range's own
// unit. A node answers a request for the former from whichever tree the caller may read.
func (w *rangeFetch) requestedUnit() proof.Unit {
	if w.def == nil || w.def.Blinding() == 0 || w.id.unit != units.RowsOf(w.def) {
		return w.id.unit
	}
	lo, hi := []byte(w.id.lo), []byte(w.id.hi)
	if blind.Empty(lo, hi) || blind.GroupOfRange(w.def, lo, hi) != nil {
		return units.Blinded(w.def)
	}
	return w.id.unit
}

// acceptBlinded verifies a part from a blinded tree.
func (w *rangeFetch) acceptBlinded(p *ranges.Part, roots *proof.Units, hash proof.Hash) error {
	unit := w.requestedUnit()
	if unit == w.id.unit {
		return refusal.New(refusal.Malformed, "the response does not match the request")
	}
	root, err := roots.Root(hash, unit)
	if err != nil {
		return refusal.New(refusal.Proof, "the root of %s: %v", w.about, err)
	}
	return w.acceptRows(p, root)
}
