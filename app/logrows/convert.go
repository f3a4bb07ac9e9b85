package logrows

import (
	"slices"

	"weir/app/leaf"
	"weir/stream/catalog"
	"weir/stream/row"
	"weir/stream/value"
)

// changesSince returns the conversions of each column after a schema version, or nil if none has
// any.
func changesSince(def *catalog.Relation, all []catalog.Conversion, version uint32) (
	out [][]catalog.Conversion,
) {
	for _, c := range all {
		if c.Version > version && !c.Drops {
			if out == nil {
				out = make([][]catalog.Conversion, len(def.Columns))
			}
			out[c.Column] = append(out[c.Column], c)
		}
	}
	return out
}

// decodeColumns decodes the columns that a schema version has, as they are in the present one. A
// payload lacks the columns that had been dropped by its version.
func (s *Stream) decodeColumns(version uint32, raw []byte, rows int, need []bool) (
	[]*value.Vec, int, error,
) {
	now, all := s.Shape.Types[:s.Shape.Width(version)], s.Def.Conversions()
	if all == nil {
		return row.DecodeColumns(now, raw, rows, need)
	}
	changes, absent := changesSince(s.Def, all, version), make([]bool, len(s.Def.Columns))
	for _, c := range all {
		absent[c.Column] = absent[c.Column] || c.Drops && c.Version <= version
	}
	var types []value.Type
	var needed []bool
	for i, t := range now {
		if changes != nil && changes[i] != nil {
			t = changes[i][0].From
		}
		if !absent[i] {
			types, needed = append(types, t), append(needed, need == nil || need[i])
		}
	}
	sent, n, err := row.DecodeColumns(types, raw, rows, needed)
	if err != nil {
		return nil, 0, err
	}
	cols := make([]*value.Vec, len(now))
	for i, t := range now {
		if absent[i] {
			cols[i] = value.NewVecNulls(t, n)
			continue
		}
		if cols[i], sent = sent[0], sent[1:]; cols[i] != nil && changes != nil {
			cols[i] = convert(cols[i], changes[i], t)
		}
	}
	return cols, n, nil
}

// convert applies the changes of a column, after which it has the type to.
func convert(v *value.Vec, changes []catalog.Conversion, to value.Type) *value.Vec {
	labels := map[string]string{}
	for _, c := range slices.Backward(changes) {
		if later, ok := labels[c.NewLabel]; ok {
			labels[c.Label] = later
		} else if c.Label != "" {
			labels[c.Label] = c.NewLabel
		}
	}
	if len(labels) > 0 { // an enum is never widened
		return mapped(v, to, func(d value.Datum) value.Datum { return catalog.Relabel(d, labels) })
	}
	for _, c := range changes {
		v = widened(v, c.From)
	}
	return widened(v, to)
}

func widened(v *value.Vec, to value.Type) *value.Vec {
	_, from := v.Type.NumericModifier()
	if p, s := to.NumericModifier(); v.Type.Kind.Class() != to.Kind.Class() ||
		to.Kind == value.Numeric && p > 0 && s != from {
		return mapped(v, to, func(d value.Datum) value.Datum { return catalog.Widen(d, to) })
	}
	out := *v
	out.Type = to
	return &out
}

func mapped(v *value.Vec, to value.Type, f func(value.Datum) value.Datum) *value.Vec {
	out := value.NewVec(to, v.Len())
	for i := range v.Len() {
		out.AppendDatum(f(v.Datum(i)))
	}
	return out
}

// received returns the stream with the constraints that it has applied to a batch, and the columns
// of the batch as those have seen them.
func (s *Stream) received(lf *leaf.Leaf, cols []*value.Vec) (*Stream, []*value.Vec) {
	rules := s.Def.RulesAt(lf.Height, lf.Tx)
	if rules == nil {
		return s, cols
	}
	then, def := *s, *s.Def
	then.Def, def.Checks, def.Columns = &def, nil, slices.Clone(def.Columns)
	for i := range def.Columns {
		def.Columns[i].NotNull = i < len(rules.NotNull) && rules.NotNull[i]
	}
	for _, code := range rules.Checks {
		def.Checks = append(def.Checks, catalog.Check{Expr: code})
	}
	then.Checks, _ = Checks(&def) // they have decoded before
	cols = slices.Clone(cols)
	for i, changes := range changesSince(s.Def, s.Def.Conversions(), rules.Version) {
		if changes == nil {
			continue
		}
		var back []catalog.Conversion
		for _, c := range slices.Backward(changes) {
			c.Label, c.NewLabel = c.NewLabel, c.Label
			back = append(back, c)
		}
		cols[i] = convert(cols[i], back, changes[0].From)
	}
	return &then, cols
}
