package catalog

import "weir/stream/value"

// OptionCorrections is "true" for a stream whose owner can retract rows.
const OptionCorrections = "corrections"

// Columns of <stream>_corrections. The hidden columns of the retracted row come first, and the
// row's offset is the key. The columns listed here follow, with CorrectedWatermark repeated for
// each watermark, then any further hidden columns of the stream, and then its own columns.
const (
	CorrectedAt = NumHidden + iota
	CorrectedHeight
	CorrectedTx
	CorrectedRole
	CorrectedKey
	CorrectedErased
	CorrectedWatermark
)

// Corrected reports whether r is a stream whose rows can be retracted. Retracted rows remain in its
// log; queries and views subtract the rows listed in <stream>_corrections.
func (r *Relation) Corrected() bool { return r.Options.Get(OptionCorrections) != "" }

// CorrectionsOf returns the relation <stream>_corrections of a stream, or nil if the stream does
// not allow corrections.
func (c *Catalog) CorrectionsOf(r *Relation) *Relation {
	if !r.Corrected() {
		return nil
	}
	return c.byName[Name{r.Schema, r.Name + CorrectionsSuffix}]
}

// correctionsOf builds the definition of <stream>_corrections. That relation has one row for each
// retracted row of the stream, containing the row itself, the transaction that retracted it, and
// the watermarks that the retraction missed, in the same form as in <stream>_late.
func correctionsOf(s *Relation) *Relation {
	cols := append(hiddenColumns(s)[:NumHidden],
		Column{Name: "weir_retracted_at", Type: value.Of(value.TimestampTZ), NotNull: true},
		Column{Name: "weir_retracted_height", Type: value.Of(value.Int8), NotNull: true},
		Column{Name: "weir_tx", Type: value.Of(value.Int4), NotNull: true},
		Column{Name: "weir_role", Type: value.Of(value.Text)},
		Column{Name: "weir_key", Type: value.Of(value.Text)},
		Column{Name: "weir_erased", Type: value.Of(value.Bool), NotNull: true},
	)
	if len(s.Watermarks) > 0 {
		cols = append(cols, nullable(lateOf(s).Columns[len(s.Columns)+s.HiddenWidth():])...)
	}
	cols = append(cols, hiddenColumns(s)[NumHidden:]...)
	cols = append(cols, nullable(s.Columns)...)
	return derivedOf(s, Corrections, CorrectionsSuffix, cols, []int{HiddenOffset}, true)
}

// CorrectionColumns returns the number of columns in <stream>_corrections that precede the stream's
// columns.
func (r *Relation) CorrectionColumns() int {
	return CorrectedWatermark + len(r.Watermarks) + r.HiddenWidth() - NumHidden
}

// RetractedColumns maps each column in the row space of <stream>_late, which begins with the row
// space of the stream, to the corresponding column of <stream>_corrections. Columns added after the
// given schema version are omitted.
func (r *Relation) RetractedColumns(version uint32) (out []int) {
	for i, c := range r.Columns {
		if c.Since <= version {
			out = append(out, r.CorrectionColumns()+i)
		}
	}
	for i := range NumHidden {
		out = append(out, i)
	}
	for i := range r.HiddenWidth() - NumHidden {
		out = append(out, CorrectedWatermark+len(r.Watermarks)+i)
	}
	for i := range r.Watermarks {
		out = append(out, CorrectedWatermark+i)
	}
	return out
}

// CorrectionOf builds the correction record that retracts row, which is in the row space of the
// stream. marks holds the stream's current watermarks, or is nil if it has none yet.
func (r *Relation) CorrectionOf(row []value.Datum, by Stamp, marks []int64) []value.Datum {
	width := len(r.Columns)
	out := make([]value.Datum, r.CorrectionColumns()+width)
	copy(out, row[width:width+NumHidden])
	copy(out[CorrectedWatermark+len(r.Watermarks):], row[width+NumHidden:width+r.HiddenWidth()])
	out[CorrectedAt], out[CorrectedErased] = value.NewTimestampTZ(by.Time), value.NewBool(false)
	copy(out[CorrectedHeight:], by.values())
	for i, mark := range marks {
		if t := row[r.Watermarks[i].Column]; t.I < mark {
			out[CorrectedWatermark+i] = value.NewInt(t.Kind, mark)
		}
	}
	copy(out[r.CorrectionColumns():], row[:width])
	return out
}
