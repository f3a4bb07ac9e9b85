package catalog

import (
	"fmt"
	"slices"
	"strings"

	"weir/internal/canon"
	"weir/stream/value"
)

// Stored plans and bindings refer to columns by their positions under a schema version. Adding
// columns keeps those valid, by Column.Since. A materialized view whose new query moves, drops or
// retypes columns, or changes the key, is *reshaped*. It then records its former layout, so that
// the definitions above it, which may have other owners, need not change.

// optionLayout begins the name of a layout, which ends with the last schema version that had it.
const optionLayout = "weir.layout."

func layoutName(version uint32) string { return fmt.Sprintf("%s%010d", optionLayout, version) }

func isLayout(o Option) bool { return strings.HasPrefix(o.Name, optionLayout) }

// FormerColumn is a column that a view had before it was reshaped.
type FormerColumn struct {
	Type   value.Type
	Hidden bool
	Since  uint32
	Now    int // its present position, whatever its present type, or -1 if it was dropped
}

// In returns the position of c in a view, or -1 if it was dropped or has another type.
func (c FormerColumn) In(view *Relation) int {
	if c.Now < 0 || c.Now >= len(view.Columns) || view.Columns[c.Now].Type != c.Type {
		return -1
	}
	return c.Now
}

func appendColumnType(b []byte, t value.Type) []byte {
	if b = t.AppendHead(b); t.Kind == value.Array {
		b = append(b, byte(t.Elem))
	}
	if t.HoldsRows() {
		b = canon.AppendString(b, t.Fields)
	}
	return b
}

// readColumnType reads the rest of a type whose first byte has been read.
func readColumnType(rd *canon.Reader, kind byte) value.Type {
	t := value.ReadTypeModifier(kind, rd.Byte)
	if t.Kind == value.Array {
		t.Elem = value.Kind(rd.Byte())
	}
	if t.HoldsRows() {
		if t.Fields = rd.String(); t.Validate() != nil {
			rd.Fail(canon.ErrValue)
		}
	} else if t.Kind > value.Array || t.Elem >= value.Array ||
		(t.Kind == value.Array) != t.Elem.Valid() {
		rd.Fail(canon.ErrValue)
	}
	return t
}

func encodeLayout(columns []FormerColumn) string {
	b := canon.AppendUvarint(nil, uint64(len(columns)))
	for _, c := range columns {
		b = canon.AppendBool(appendColumnType(b, c.Type), c.Hidden)
		b = canon.AppendUvarint(canon.AppendUvarint(b, uint64(c.Since)), uint64(c.Now+1))
	}
	return string(b)
}

func decodeLayout(text string) []FormerColumn {
	rd, columns := canon.NewReader([]byte(text)), []FormerColumn{}
	for range rd.Count() {
		columns = append(columns, FormerColumn{
			Type: readColumnType(rd, rd.Byte()), Hidden: rd.Bool(), Since: uint32(rd.Int(1<<32 - 1)),
			Now: rd.Int(widest) - 1,
		})
	}
	return columns
}

// WasReshaped reports whether r is a view that has had another layout.
func (r *Relation) WasReshaped() bool {
	i, _ := r.Options.search(optionLayout)
	return i < len(r.Options) && isLayout(r.Options[i])
}

// FormerLayout returns the layout to which a schema version belongs, or nil if r has not been
// reshaped since. It includes the columns that later versions have appended to that layout.
func (r *Relation) FormerLayout(version uint32) []FormerColumn {
	if !r.WasReshaped() {
		return nil
	}
	if i, _ := r.Options.search(layoutName(version)); i < len(r.Options) && isLayout(r.Options[i]) {
		return decodeLayout(r.Options[i].Value)
	}
	return nil
}

// FormerColumns is like FormerLayout, but returns exactly the columns of that version.
func (r *Relation) FormerColumns(version uint32) []FormerColumn {
	return slices.DeleteFunc(r.FormerLayout(version),
		func(c FormerColumn) bool { return c.Since > version })
}

// Reshapes reports whether r has another layout than an earlier definition of the same view.
func (r *Relation) Reshapes(old *Relation) bool { return r.FormerLayout(old.Version) != nil }

// ColumnsAt returns the present position of each column in the row space of a schema version. That
// is -1 for a column that a view has since dropped or retyped.
func (r *Relation) ColumnsAt(version uint32) []int {
	out := make([]int, 0, len(r.Columns)+NumHidden)
	if former := r.FormerColumns(version); former != nil {
		for _, c := range former {
			out = append(out, c.In(r))
		}
		return out
	}
	for i, c := range r.RowSpace() {
		if c.Since <= version {
			out = append(out, i)
		}
	}
	return out
}

// Places returns the position in r of each column of an earlier definition that r Reshapes, or -1
// for one that was dropped. Unless retyped is set, a column with another type counts as dropped.
func (r *Relation) Places(old *Relation, retyped bool) []int {
	out := slices.Repeat([]int{-1}, len(old.Columns))
	for i, c := range r.FormerColumns(old.Version) {
		if out[i] = c.In(r); retyped {
			out[i] = c.Now
		}
	}
	return out
}

// KeepLayouts gives r, the next definition of the view old, the layouts of old. places has the
// position in r of each column of old, or -1. If reshaped is set, it adds the layout of old itself.
func (r *Relation) KeepLayouts(old *Relation, places []int, reshaped bool) {
	options := slices.DeleteFunc(slices.Clone(r.Options), isLayout)
	for _, o := range old.Options {
		if !isLayout(o) {
			continue
		}
		columns := decodeLayout(o.Value)
		for i, c := range columns {
			if c.Now >= 0 {
				columns[i].Now = places[c.Now]
			}
		}
		options = append(options, Option{o.Name, encodeLayout(columns)})
	}
	if reshaped {
		var columns []FormerColumn
		for i, c := range old.Columns {
			columns = append(columns, FormerColumn{c.Type, c.Hidden, c.Since, places[i]})
		}
		options = append(options, Option{layoutName(old.Version), encodeLayout(columns)})
	}
	slices.SortFunc(options, func(a, b Option) int { return strings.Compare(a.Name, b.Name) })
	r.Options = options
}

// Moved returns the index over the same columns at other places, or nil if one of them is dropped.
func (x *Index) Moved(places []int) *Index {
	out := *x
	out.Columns = slices.Clone(x.Columns)
	for i, c := range x.Columns {
		if out.Columns[i].Column = places[c.Column]; places[c.Column] < 0 {
			return nil
		}
	}
	return &out
}

// reshapeIndexes adapts the indexes of a view to its next definition.
func (c *Catalog) reshapeIndexes(next *Relation) {
	old := c.byID[next.ID]
	if !next.Reshapes(old) {
		return
	}
	places := next.Places(old, true)
	for _, x := range c.Indexes(old.ID) {
		if moved := x.Moved(places); moved != nil {
			c.putIndex(moved, x.schema)
		} else {
			c.DropIndex(x.ID)
		}
	}
}
