package catalog

import (
	"slices"

	"weir/stream/value"
)

// HiddenNames are the names of a stream's hidden columns, in their order.
var HiddenNames = [NumHidden]string{"weir_offset", "weir_height", "weir_time", "weir_producer"}

// HiddenTypes are their types.
var HiddenTypes = [NumHidden]value.Type{
	{Kind: value.Int8}, {Kind: value.Int8}, {Kind: value.TimestampTZ}, {Kind: value.Text},
}

// Names of columns that derived relations add.
const (
	WatermarkColumn = "weir_watermark"
	ReasonColumn    = "weir_reason"
	ValidFromColumn = "weir_valid_from"
	DeletedColumn   = "weir_deleted"
)

// Columns of an error relation; the first four are its key.
const (
	ErrOperator = iota
	ErrExpression
	ErrSQLState
	ErrInput
	ErrInputText
	NumErrorColumns
)

// StorageID names what holds the rows of r. Without a storage id that is r's own.
func (r *Relation) StorageID() uint64 {
	if r.Storage != 0 {
		return r.Storage
	}
	return uint64(r.ID)
}

// Events reports whether rows of r are those of a stream as they were sent: they have its hidden
// columns, and perhaps watermarks.
func (r *Relation) Events() bool { return r.Kind == Stream || r.Kind == OnTime }

// Shown is the kind of rows of a stream's log that r shows: Stream all but rejected ones, OnTime
// those that are not late either.
func (r *Relation) Shown() Kind {
	if r.Kind == Stream && !r.ShowsLate {
		return OnTime
	}
	return r.Kind
}

// Marks are the watermarks below which r shows no new row, in written order.
func (r *Relation) Marks() []Watermark {
	if r.ShowsLate {
		return nil
	}
	return r.Watermarks
}

// RowSpace returns the columns that rows of r have: the visible ones, then, for a stream, the
// hidden ones.
func (r *Relation) RowSpace() []Column {
	if !r.Events() {
		return r.Columns
	}
	return slices.Concat(r.Columns, hiddenColumns(r))
}

// hiddenColumns returns the hidden columns of a stream.
func hiddenColumns(s *Relation) []Column {
	out := make([]Column, NumHidden)
	for i := range out {
		out[i] = Column{Name: HiddenNames[i], Type: HiddenTypes[i], NotNull: true}
	}
	if s.KeepsSigners() {
		out = append(out, Column{Name: SigningKeyColumn, Type: value.Of(value.Text), NotNull: true})
	}
	if s.HasPositions() {
		out = append(out,
			Column{Name: PositionColumn, Type: value.Of(value.Int8), NotNull: true, Hidden: true})
	}
	return out
}

// Growth is what row.NewShape asks of a relation: types, versions and fill values of its columns.
// All rows of a view have the columns of its newest definition.
func (r *Relation) Growth() (types []value.Type, since []uint32, fill [][]byte) {
	for _, c := range r.Columns {
		if c.Since > 0 && r.Stored() && !r.Grows() {
			c.Since = 0
		}
		types, since, fill = append(types, c.Type), append(since, c.Since), append(fill, c.Fill)
	}
	return types, since, fill
}

// Stored reports whether rows of r lie in a keyed store; otherwise they lie in a log.
func (r *Relation) Stored() bool {
	return r.Kind == Table || r.Kind == View || r.Kind == Errors || r.Kind == History ||
		r.Kind == Successor || r.Kind == Corrections
}

// Grows reports whether entries of r, which is stored, may be of older schema versions.
func (r *Relation) Grows() bool {
	return r.Kind == Table || r.Kind == History || r.Kind == Corrections
}

// Log reports whether rows of r lie in a stream's log.
func (r *Relation) Log() bool { return !r.Stored() && !r.Static() }

// derived returns the relations that live with r, without ids.
func derived(r *Relation) []*Relation {
	switch r.Kind {
	case Stream:
		out := []*Relation{rejectedOf(r)}
		if len(r.Watermarks) > 0 {
			out = append(out, lateOf(r))
			if r.ShowsLate {
				out = append(out, onTimeOf(r))
			}
		}
		if r.Corrected() {
			out = append(out, correctionsOf(r))
		}
		return out
	case View:
		return []*Relation{errorsOf(r)}
	case Table:
		if r.Versioned {
			return []*Relation{historyOf(r)}
		}
		return nil
	default:
		return nil
	}
}

// lateOf has the stream's columns, its hidden columns and the watermark that each row missed: of
// several, each in a column of its own, NULL where the row did not miss it.
func lateOf(s *Relation) *Relation {
	cols := append(nullable(s.Columns), hiddenColumns(s)...)
	for i, w := range s.Watermarks {
		c := s.Columns[w.Column]
		name := WatermarkColumn
		if i > 0 {
			name += "_" + c.Name
		}
		cols = append(cols, Column{Name: name, Type: c.Type, NotNull: len(s.Watermarks) == 1})
	}
	return derivedOf(s, Late, LateSuffix, cols, []int{len(s.Columns) + HiddenOffset}, true)
}

// onTimeOf has the stream's columns and its watermarks.
func onTimeOf(s *Relation) *Relation {
	r := derivedOf(s, OnTime, OnTimeSuffix, slices.Clone(s.Columns), nil, true)
	r.Watermarks = s.Watermarks
	for _, name := range []string{OptionLineage, OptionPositions} {
		r.Options = r.Options.With(name, s.Options.Get(name))
	}
	return r
}

// rejectedOf has the stream's columns and the stable word for why each row was rejected.
func rejectedOf(s *Relation) *Relation {
	cols := append(nullable(s.Columns), Column{
		Name: ReasonColumn, Type: value.Type{Kind: value.Text}, NotNull: true,
	})
	return derivedOf(s, Rejected, RejectedSuffix, cols, nil, true)
}

// errorsOf has one row for each row that a scalar error keeps out of the view.
func errorsOf(v *Relation) *Relation {
	cols := []Column{
		ErrOperator:   {Name: "operator", Type: value.Type{Kind: value.Int4}, NotNull: true},
		ErrExpression: {Name: "expression", Type: value.Type{Kind: value.Text}, NotNull: true},
		ErrSQLState:   {Name: "sqlstate", Type: value.Type{Kind: value.Text}, NotNull: true},
		ErrInput:      {Name: "input", Type: value.Type{Kind: value.Bytea}, NotNull: true},
		ErrInputText:  {Name: "input_text", Type: value.Type{Kind: value.Text}},
	}
	key := []int{ErrOperator, ErrExpression, ErrSQLState, ErrInput}
	return derivedOf(v, Errors, ErrorsSuffix, cols, key, false)
}

func derivedOf(
	r *Relation, k Kind, suffix string, cols []Column, key []int, appendOnly bool,
) *Relation {
	return &Relation{
		Schema: r.Schema, Name: r.Name + suffix, Kind: k, Owner: r.Owner, Version: r.Version,
		Columns: cols, Key: key, AppendOnly: appendOnly,
	}
}

func nullable(cols []Column) []Column {
	out := make([]Column, len(cols), len(cols)+NumHidden+1)
	for i, c := range cols {
		out[i] = Column{Name: c.Name, Type: c.Type, Hidden: c.Hidden, Since: c.Since, Fill: c.Fill}
	}
	return out
}

// KeyName is the name of the primary key constraint by which the rows of a table are kept.
func KeyName(r *Relation) string {
	if r.KeyName != "" {
		return r.KeyName
	}
	return r.Name + "_pkey"
}
