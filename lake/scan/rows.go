package scan

import (
	"bytes"
	"math"
	"slices"

	"weir/ledger/proof"
	"weir/stream/catalog"
	"weir/stream/value"
)

// Estimate returns the approximate number of rows, or of distinct rows of a view.
func (r *Relation) Estimate() uint64 {
	if r.IsStream() {
		return uint64(r.Retained().End - r.Retained().From)
	}
	return uint64(math.Pow(24, float64(r.depth)/5)) // a typical page has 24 entries on 5 levels
}

// SameColumns reports whether two states of a relation name and decode their rows alike.
func (r *Relation) SameColumns(other *Relation) bool {
	return slices.EqualFunc(r.Def.RowSpace(), other.Def.RowSpace(), func(a, b catalog.Column) bool {
		return a.Name == b.Name && a.Type == b.Type && a.Hidden == b.Hidden && a.Since == b.Since &&
			bytes.Equal(a.Fill, b.Fill)
	})
}

// NewColumns returns empty columns in the relation's row space.
func (r *Relation) NewColumns(capacity int) (cols []*value.Vec) {
	for _, c := range r.Def.RowSpace() {
		cols = append(cols, value.NewVec(c.Type, capacity))
	}
	return cols
}

// DecodeEntries returns the rows of a table or a view, and how often each occurs.
func (r *Relation) DecodeEntries(entries []proof.Entry) (
	cols []*value.Vec, weights []uint64, err error,
) {
	cols, weights = r.NewColumns(len(entries)), make([]uint64, len(entries))
	for i, e := range entries {
		if weights[i], err = r.Shape.DecodeEntryInto(cols, e.Value); err != nil {
			return nil, nil, err
		}
	}
	return cols, weights, nil
}

// Projection maps a row space to the columns that another engine sees: those of SELECT *, and the
// system columns of a stream.
type Projection struct {
	Fields  []value.Field
	Sources []int // for each field, its column in the row space
}

// Project returns the projection for an engine. Scalar types that it does not support become text.
func (r *Relation) Project(supports func(value.Type) bool) (p Projection) {
	for i, c := range r.Def.RowSpace() {
		if c.Hidden {
			continue
		}
		t := c.Type
		if t.Kind != value.Array && !supports(t) {
			t = value.Of(value.Text)
		} else if t.Kind == value.Array && !supports(t.ElemType()) {
			t = value.ArrayOf(value.Of(value.Text))
		}
		p.Fields, p.Sources = append(p.Fields, value.Field{Name: c.Name, Type: t}), append(p.Sources, i)
	}
	return p
}

// Apply projects rows.
func (p Projection) Apply(space []*value.Vec) []*value.Vec {
	cols := make([]*value.Vec, len(p.Fields))
	for i, f := range p.Fields {
		cols[i] = Convert(space[p.Sources[i]], f.Type)
	}
	return cols
}

// Convert returns a column as the type that Project has chosen for it.
func Convert(c *value.Vec, to value.Type) *value.Vec {
	if c.Type == to {
		return c
	}
	out := value.NewVec(to, c.Len())
	for i := range c.Len() {
		out.AppendDatum(asText(c.Datum(i)))
	}
	return out
}

func asText(d value.Datum) value.Datum {
	switch d.Kind {
	case value.Null, value.Text:
		return d
	case value.Array:
		elements := value.ArrayElems(d)
		for i, e := range elements {
			elements[i] = asText(e)
		}
		return value.NewShapedArray(value.Of(value.Text), value.ArrayDims(d), elements)
	}
	return value.NewText(value.Format(d))
}

// Gather returns the selected rows of columns.
func Gather(cols []*value.Vec, selection []int32) []*value.Vec {
	out := make([]*value.Vec, len(cols))
	for i, c := range cols {
		out[i] = c.Gather(selection)
	}
	return out
}
