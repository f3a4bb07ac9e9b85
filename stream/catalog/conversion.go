package catalog

import (
	"bytes"
	"encoding/binary"
	"fmt"
	"slices"

	"weir/internal/canon"
	"weir/stream/value"
)

// A stream's log keeps its batches as they were signed. A stream therefore records how its columns
// and constraints have changed, and readers apply that to the batches of earlier versions.
const (
	optionConversions = "weir.conversions"
	// OptionFormerRules holds the Rules that no longer apply.
	OptionFormerRules = "weir.former_rules"
)

// MaxConversions is the maximum number of Conversions of a stream; exceeding it is SQLSTATE 54000.
const MaxConversions = 512

// Conversion is a change of a column of a stream. It drops the column, renames one of its labels,
// or else widens its type to that of the column's next Conversion, or to its present type.
type Conversion struct {
	Version uint32 // the first schema version whose batches do not need it
	Column  int
	From    value.Type
	Drops   bool
	// Label becomes NewLabel. Both are empty unless the column holds an enum.
	Label, NewLabel string
}

func readConversions(rd *canon.Reader, r *Relation) (out []Conversion) {
	for range rd.Int(MaxConversions) {
		out = append(out, Conversion{
			Version: uint32(rd.Int(int(r.Version))), Column: rd.Int(len(r.Columns) - 1),
			From: readColumnType(rd, rd.Byte()), Drops: rd.Bool(), Label: rd.String(), NewLabel: rd.String(),
		})
	}
	return out
}

// Conversions returns the changes of a stream's columns, the oldest first.
func (r *Relation) Conversions() []Conversion {
	text := r.Options.Get(optionConversions)
	if text == "" {
		return nil
	}
	return readConversions(canon.NewReader([]byte(text)), r)
}

// Convert adds to the Conversions of r, a definition under construction.
func (r *Relation) Convert(list ...Conversion) error {
	if len(list) == 0 {
		return nil
	}
	if list = append(r.Conversions(), list...); len(list) > MaxConversions {
		return &Error{
			SQLState: "54000",
			Message:  fmt.Sprintf("a stream can have at most %d conversions of columns", MaxConversions),
			Hint:     "Each dropped column, changed type and renamed label counts. Create a new stream.",
		}
	}
	b := canon.AppendUvarint(nil, uint64(len(list)))
	for _, c := range list {
		b = canon.AppendUvarint(canon.AppendUvarint(b, uint64(c.Version)), uint64(c.Column))
		b = canon.AppendBool(appendColumnType(b, c.From), c.Drops)
		b = canon.AppendString(canon.AppendString(b, c.Label), c.NewLabel)
	}
	r.Options = r.Options.With(optionConversions, string(b))
	return nil
}

// Widen converts a value to a type that holds it exactly: a wider one, or one that it has had.
func Widen(d value.Datum, to value.Type) value.Datum {
	switch {
	case d.IsNull():
	case to.Kind == value.Numeric:
		if d.Kind != value.Numeric {
			d = value.NewDecimal(value.DecimalFromInt64(d.I))
		}
		d.D, _ = to.FitNumeric(d.D) // it fits
	case d.Kind == value.Numeric:
		n, _ := d.D.Int64()
		d = value.NewInt(to.Kind, n)
	default:
		d.Kind = to.Kind
	}
	return d
}

// Relabel renames the labels in a value of an enum or of an array of one.
func Relabel(d value.Datum, labels map[string]string) value.Datum {
	if d.Kind == value.Array {
		elems := value.ArrayElems(d)
		for i := range elems {
			elems[i] = Relabel(elems[i], labels)
		}
		return value.NewShapedArray(value.Of(value.Text), value.ArrayDims(d), elems)
	}
	if label, ok := labels[d.S]; ok && !d.IsNull() {
		d.S = label
	}
	return d
}

// Rules are constraints that a stream has had. They are kept because the reason for a rejected row
// is not stored.
type Rules struct {
	Version uint32 // the schema version whose types Checks read
	NotNull []bool
	Checks  [][]byte
}

// rulesHeader is the size of the height, the transaction and the length that precede Rules.
const rulesHeader = 8 + 4 + 4

// RulesAt returns the constraints under which a stream has received the batches of a transaction,
// or nil if they are its present ones. The newest come first, so that a block decodes none.
func (r *Relation) RulesAt(height int64, tx uint32) *Rules {
	found := ""
	for list := r.Options.Get(OptionFormerRules); len(list) >= rulesHeader; {
		header := []byte(list[:rulesHeader])
		last, end := int64(binary.BigEndian.Uint64(header)), binary.BigEndian.Uint32(header[12:])
		if list = list[rulesHeader:]; int64(end) > int64(len(list)) ||
			last < height || last == height && binary.BigEndian.Uint32(header[8:]) < tx {
			break
		}
		found, list = list[:end], list[end:]
	}
	if found == "" {
		return nil
	}
	rd := canon.NewReader([]byte(found))
	f := &Rules{Version: uint32(rd.Int(1<<32 - 1))}
	for range rd.Count() {
		f.NotNull = append(f.NotNull, rd.Bool())
	}
	for range rd.Count() {
		f.Checks = append(f.Checks, rd.Bytes())
	}
	return f
}

// KeepRules records the constraints of the stream old in its next definition r, if they differ or
// read other types. They apply up to and including the given transaction, which changes them.
func (r *Relation) KeepRules(old *Relation, height int64, tx uint32) {
	if r.Options.Get(optionConversions) == old.Options.Get(optionConversions) &&
		slices.EqualFunc(old.Checks, r.Checks,
			func(a, b Check) bool { return bytes.Equal(a.Expr, b.Expr) }) &&
		slices.EqualFunc(old.Columns, r.Columns[:len(old.Columns)],
			func(a, b Column) bool { return a.NotNull == b.NotNull }) ||
		old.RulesAt(height, tx) != nil {
		return
	}
	b := canon.AppendUvarint(canon.AppendUvarint(nil, uint64(old.Version)), uint64(len(old.Columns)))
	for _, c := range old.Columns {
		b = canon.AppendBool(b, c.NotNull)
	}
	b = canon.AppendUvarint(b, uint64(len(old.Checks)))
	for _, k := range old.Checks {
		b = canon.AppendString(b, k.Expr)
	}
	header := binary.BigEndian.AppendUint32(binary.BigEndian.AppendUint64(nil, uint64(height)), tx)
	header = binary.BigEndian.AppendUint32(header, uint32(len(b)))
	r.Options = r.Options.With(OptionFormerRules,
		string(header)+string(b)+old.Options.Get(OptionFormerRules))
}

// hasFormerShapes reports whether rows or plans of r cannot be read without its options.
func (r *Relation) hasFormerShapes() bool {
	return r.WasReshaped() || r.Options.Get(optionConversions) != "" ||
		r.Options.Get(OptionFormerRules) != ""
}

// checkConversions fails rd if the Conversions of a decoded definition are malformed.
func checkConversions(rd *canon.Reader, r *Relation) {
	if text := r.Options.Get(optionConversions); text != "" {
		list := canon.NewReader([]byte(text))
		if len(r.Columns) == 0 || readConversions(list, r) == nil || list.Close() != nil {
			rd.Fail(canon.ErrValue)
		}
	}
}

// StreamColumns returns the column of a stream that each column of one of its relations copied
// under a schema version, or -1. It returns nil for any other relation.
func (r *Relation) StreamColumns(of *Relation, version uint32) []int {
	if of.ID != r.ID && of.Of != r.ID {
		return nil
	}
	columns := of.ColumnsAt(version)
	for i := range columns {
		if of.Kind == Corrections {
			columns[i] -= r.CorrectionColumns()
		}
		if columns[i] < 0 || columns[i] >= len(r.Columns) {
			columns[i] = -1
		}
	}
	return columns
}
