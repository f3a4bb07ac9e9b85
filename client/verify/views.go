package verify

import (
	"encoding/binary"

	names "weir/app/units"
	"weir/client/verify/refusal"
	"weir/ledger/wire"
	"weir/stream/catalog"
)

// ViewRange returns the catalog key range that holds the definition, status and query of a plain
// view.
func ViewRange(id uint32) (lo, hi []byte) {
	return names.CatalogKey(id, catalog.LeafDefinition), names.CatalogKey(id, catalog.LeafPlan+1)
}

func appendViews(b []byte, views []Relation) []byte {
	if len(views) == 0 {
		return b
	}
	b = binary.BigEndian.AppendUint16(b, uint16(len(views)))
	for _, v := range views {
		b = wire.AppendBlob(binary.BigEndian.AppendUint32(b, v.ID), v.Catalog)
	}
	return b
}

func decodeViews(r *wire.Reader, limit int) []Relation {
	out := make([]Relation, r.Count(limit, minRelation, "views"))
	for i := range out {
		out[i] = Relation{r.U32(), r.Blob(MaxFile, "the proof of a view")}
		if i > 0 && out[i].ID <= out[i-1].ID {
			r.Fail(refusal.Malformed, "the views are not in order")
		}
	}
	if len(out) == 0 {
		r.Fail(refusal.Malformed, "the file has no views, but its format says it has")
	}
	return out
}

// views verifies the definitions of plain views and enum types.
func (e *Evidence) views(l *ledger, rep *Report) error {
	for _, v := range e.Views {
		lo, hi := ViewRange(v.ID)
		rows, err := proveRange(v.Catalog, l.catalog, lo, hi)
		if err != nil {
			return refusal.New(refusal.Catalog, "view %d is not proven: %v", v.ID, err)
		}
		if len(rows) < 2 {
			return refusal.New(refusal.Catalog, "view %d does not exist", v.ID)
		}
		def, err := catalog.DecodeDefinition(rows[0].Value)
		if err != nil || def.ID != v.ID || !(def.Kind == catalog.PlainView && len(rows) == 3) &&
			!(def.Kind == catalog.Enum && len(rows) == 2) {
			return refusal.New(refusal.Catalog, "relation %d is neither a view nor a type", v.ID)
		}
		if def.Kind == catalog.PlainView {
			def.Plan = rows[2].Value
		}
		rep.Views = append(rep.Views, def)
	}
	return nil
}

// named returns the relations and plain views that the SQL text can refer to.
func (r *Report) named() []*catalog.Relation {
	return append(r.Relations[:len(r.Relations):len(r.Relations)], r.Views...)
}
