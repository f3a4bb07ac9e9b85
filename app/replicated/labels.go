package replicated

import (
	"slices"

	"weir/app/tx"
	"weir/internal/txt"
	"weir/stream/batch"
	"weir/stream/catalog"
	"weir/stream/value"
)

// enumOf returns the number of the enum that a column holds, also as the elements of an array, or
// 0 if it holds none.
func enumOf(c catalog.Column) int {
	if c.Type.Kind == value.Array {
		return c.Type.ElemType().EnumNumber()
	}
	return c.Type.EnumNumber()
}

// Finding the enums of a batch costs one unit of work per labelEntries catalog entries, and sorting
// the labels of one enum a unit per labelsPerWork labels.
const (
	labelEntries  = 8
	labelsPerWork = 4
)

// CheckLabels rejects signed rows in which an enum column has a value that is not a label, and, if
// arrays is set, those in which an array of enums has one. For SQL statements the binder checks
// this. It stops early if meter, which may be nil, is exhausted.
func CheckLabels(
	cat *catalog.Catalog, def *catalog.Relation, cols []*value.Vec, arrays bool, meter *batch.Budget,
) *tx.Reject {
	var enums map[int]*catalog.Relation
	sorted := map[int][]string{}
	for i, v := range cols {
		c := def.Columns[i]
		if v != nil && c.Type.HoldsRows() {
			if rej := checkFields(cat, v, meter); rej != nil {
				return rej
			}
		}
		number, isArray := enumOf(c), c.Type.Kind == value.Array
		if number == 0 || v == nil || isArray && !arrays {
			continue
		}
		if enums == nil {
			meter.Charge(int64(cat.Entries()/labelEntries), 0)
			enums = map[int]*catalog.Relation{}
			for _, r := range cat.Types() {
				enums[int(r.Number)] = r
			}
		}
		enum := enums[number]
		if enum == nil {
			continue // the column was dropped, and then its type
		}
		labels, known := sorted[number]
		if !known {
			if !meter.Charge(int64(len(enum.Columns)/labelsPerWork), 0) {
				return nil
			}
			labels = enum.Labels()
			slices.Sort(labels)
			sorted[number] = labels
		}
		if isArray && !meter.Charge(v.Elements(v.Len())/batch.KeyElements, 0) {
			return nil
		}
		for row := range v.Len() {
			values := []value.Datum{v.Datum(row)}
			if isArray && !v.IsNull(row) {
				values = value.ArrayElems(values[0])
			}
			for _, d := range values {
				if _, ok := slices.BinarySearch(labels, d.S); !ok && !d.IsNull() {
					return tx.RejectSQL("22P02",
						"invalid input value for enum "+enum.Name+": "+txt.Quote(d.S))
				}
			}
		}
	}
	return nil
}

// checkFields rejects records with a field that its type does not allow. The codec of rows checks
// neither labels nor, inside records, lengths and the syntax of the types that are stored as text.
func checkFields(cat *catalog.Catalog, v *value.Vec, meter *batch.Budget) *tx.Reject {
	work := int64(len(v.Type.Fields)/value.ElementBytes) + v.Elements(v.Len())/batch.KeyElements
	if !meter.Charge(work, 0) {
		return nil
	}
	var parts []*value.Vec
	def := &catalog.Relation{}
	add := func(t value.Type) {
		parts = append(parts, value.NewVec(t, 0))
		def.Columns = append(def.Columns, catalog.Column{Type: t})
	}
	if v.Type.Kind == value.Array {
		add(v.Type.ElemType())
	} else {
		for f := range v.Type.EachField() {
			add(f.Type)
		}
	}
	for row := range v.Len() {
		switch {
		case v.IsNull(row):
		case v.Type.Kind == value.Array:
			for _, d := range value.ArrayElems(v.Datum(row)) {
				parts[0].AppendDatum(d)
			}
		default:
			for i, d := range value.RecordValues(v.Datum(row)) {
				parts[i].AppendDatum(d)
			}
		}
	}
	for _, part := range parts {
		rej := checkModifier(part, meter)
		if part.Type.Kind == value.Array && part.Type.ElemType().Declared() {
			rej = checkFields(cat, part, meter)
		}
		if rej != nil {
			return rej
		}
	}
	return CheckLabels(cat, def, parts, true, meter)
}

// checkModifier rejects values that do not fit their declared type.
func checkModifier(v *value.Vec, meter *batch.Budget) *tx.Reject {
	if !v.Type.Declared() || !meter.Charge(int64(len(v.Bytes)/value.ElementBytes), 0) {
		return nil
	}
	for row := range v.Len() {
		if fit, err := v.Type.Fit(v.Datum(row), false); err != nil || fit != v.Datum(row) {
			return tx.RejectSQL("22P02", "a field of a record does not fit the type "+v.Type.String())
		}
	}
	return nil
}

// WithEnums returns the stream or table with the given id if it has a column of enums, or nil.
func (s *Snapshot) WithEnums(id uint32) *Relation {
	r := s.rels[id]
	hasEnum := func(c catalog.Column) bool { return enumOf(c) != 0 }
	if r == nil || !slices.ContainsFunc(r.Def.Columns, hasEnum) {
		return nil
	}
	return r
}
