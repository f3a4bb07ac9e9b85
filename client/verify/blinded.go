package verify

import (
	"encoding/binary"
	"slices"

	names "weir/app/units"
	"weir/client/verify/refusal"
	"weir/ledger/proof"
	"weir/ledger/wire"
	"weir/stream/catalog"
)

// Blinds reports whether the rows of a relation are proven in its blinded tree.
func (e *Evidence) Blinds(relation uint32) bool { return slices.Contains(e.Blinded, relation) }

// RowsUnit returns the unit in which the rows of a stored relation are proven.
func (e *Evidence) RowsUnit(def *catalog.Relation) proof.Unit {
	if e.Blinds(def.ID) {
		return names.Blinded(def)
	}
	return names.RowsOf(def)
}

func (e *Evidence) appendBlinded(b []byte) []byte {
	if len(e.Blinded) > 0 {
		b = binary.BigEndian.AppendUint16(b, uint16(len(e.Blinded)))
	}
	for _, id := range e.Blinded {
		b = binary.BigEndian.AppendUint32(b, id)
	}
	return b
}

func (e *Evidence) decodeBlinded(r *wire.Reader, format uint16) {
	if format&FormatBlinded == 0 {
		return
	}
	for i := range r.Count(MaxRelations, 4, "blinded relations") {
		id := r.U32()
		if i > 0 && id <= e.Blinded[i-1] ||
			!slices.ContainsFunc(e.Relations, func(r Relation) bool { return r.ID == id }) {
			r.Fail(refusal.Malformed, "the blinded relations are not relations of the file, in order")
		}
		e.Blinded = append(e.Blinded, id)
	}
	if len(e.Blinded) == 0 || format&FormatLineage != 0 {
		r.Fail(refusal.Malformed, "the format requires blinded relations and no lineage")
	}
}
