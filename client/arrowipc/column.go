package arrowipc

import (
	"bytes"

	"github.com/apache/arrow-go/v18/arrow"

	"weir/stream/value"
)

// column is a column of a result, the elements of an array, or a field of a record.
type column struct {
	value.Field
	children []*column

	// For a numeric without a declared scale: the most digits that any of its values has before the
	// point, after it, and after it without trailing zeros.
	scanned              bool
	whole, scale, needed int
	wide, nonFinite      bool // some value is such
}

// maxDecimal256 is the precision of Arrow's widest decimal.
const maxDecimal256 = 76

func newColumn(f value.Field) *column {
	c := &column{Field: f}
	switch f.Type.Kind {
	case value.Array:
		c.children = []*column{newColumn(value.Field{Name: "item", Type: f.Type.ElemType()})}
	case value.Record:
		for _, field := range f.Type.RecordFields() {
			c.children = append(c.children, newColumn(field))
		}
	}
	return c
}

func (c *column) unconstrained() bool { return c.Type == value.Of(value.Numeric) }

// beginScan reports whether the Arrow type of c depends on its values.
func (c *column) beginScan() bool {
	c.scanned = c.unconstrained()
	for _, child := range c.children {
		c.scanned = child.beginScan() || c.scanned
	}
	return c.scanned
}

func (c *column) scan(v *value.Vec) {
	if !c.scanned {
		return
	}
	if c.unconstrained() {
		for _, d := range v.Decs {
			c.scanNumeric(d)
		}
		return
	}
	parts, _, fault := c.split(v)
	if fault != nil {
		return // encode reports it
	}
	for i, child := range c.children {
		child.scan(parts[i])
	}
}

func (c *column) scanNumeric(d value.Decimal) {
	if !d.IsFinite() {
		c.nonFinite = true
		return
	}
	var buf [48]byte
	whole, fraction, _ := bytes.Cut(d.AppendText(buf[:0]), []byte{'.'})
	c.whole = max(c.whole, len(bytes.TrimLeft(whole, "-0")))
	c.scale = max(c.scale, len(fraction))
	c.needed = max(c.needed, len(bytes.TrimRight(fraction, "0")))
	c.wide = c.wide || d.IsWide()
}

// decimal returns the precision and scale of a numeric column, or 0 if it is written as text.
func (c *column) decimal() (precision, scale int) {
	precision, scale = c.Type.NumericModifier()
	switch {
	case precision > 0:
		whole := max(precision-scale, 0)
		if scale = max(scale, 0); whole+scale <= maxDecimal256 {
			return whole + scale, scale
		}
	case !c.scanned || c.nonFinite:
	case c.whole+c.scale <= value.MaxPrecision:
		return value.MaxPrecision, c.scale
	case c.wide: // results without wide values keep the types that they have in every release
		for _, precision := range []int{value.MaxPrecision, maxDecimal256} {
			if c.whole+c.needed <= precision {
				return precision, min(c.scale, precision-c.whole)
			}
		}
	}
	return 0, 0
}

// plainTypes has the Arrow types of the kinds whose modifier makes no difference.
var plainTypes = [value.NumKinds]arrow.DataType{
	value.Null:        arrow.Null,
	value.Bool:        arrow.FixedWidthTypes.Boolean,
	value.Int2:        arrow.PrimitiveTypes.Int16,
	value.Int4:        arrow.PrimitiveTypes.Int32,
	value.Int8:        arrow.PrimitiveTypes.Int64,
	value.Float4:      arrow.PrimitiveTypes.Float32,
	value.Float8:      arrow.PrimitiveTypes.Float64,
	value.Text:        arrow.BinaryTypes.String,
	value.JSONB:       arrow.BinaryTypes.String,
	value.Bytea:       arrow.BinaryTypes.Binary,
	value.Date:        arrow.FixedWidthTypes.Date32,
	value.Time:        arrow.FixedWidthTypes.Time64us,
	value.Timestamp:   &arrow.TimestampType{Unit: arrow.Microsecond},
	value.TimestampTZ: &arrow.TimestampType{Unit: arrow.Microsecond, TimeZone: "UTC"},
	value.Interval:    arrow.FixedWidthTypes.MonthDayNanoInterval,
	value.UUID:        &arrow.FixedSizeBinaryType{ByteWidth: 16},
}

func (c *column) dataType() arrow.DataType {
	switch c.Type.Kind {
	case value.Numeric:
		precision, scale := c.decimal()
		if precision == 0 {
			return arrow.BinaryTypes.String
		}
		if precision > value.MaxPrecision {
			return &arrow.Decimal256Type{Precision: int32(precision), Scale: int32(scale)}
		}
		return &arrow.Decimal128Type{Precision: int32(precision), Scale: int32(scale)}
	case value.Array:
		return arrow.ListOfField(c.children[0].field())
	case value.Record:
		return arrow.StructOf(fieldsOf(c.children)...)
	}
	if c.Type.Kind.Ranged() {
		return arrow.BinaryTypes.String
	}
	return plainTypes[c.Type.Kind]
}

// field describes c, marking uuid and json with Arrow's canonical extension types.
func (c *column) field() arrow.Field {
	keys, values := []string{TypeKey}, []string{c.Type.String()}
	extension := ""
	switch {
	case c.Type.Kind == value.UUID:
		extension = "arrow.uuid"
	case c.Type.Kind == value.JSONB, c.Type.IsJSON():
		extension = "arrow.json"
	}
	if extension != "" {
		keys = append(keys, "ARROW:extension:name", "ARROW:extension:metadata")
		values = append(values, extension, "")
	}
	return arrow.Field{
		Name: c.Name, Type: c.dataType(), Nullable: true, Metadata: arrow.NewMetadata(keys, values),
	}
}

func fieldsOf(columns []*column) []arrow.Field {
	fields := make([]arrow.Field, len(columns))
	for i, c := range columns {
		fields[i] = c.field()
	}
	return fields
}

// split returns the vectors of the children of an array or record column and, for an array, the
// offsets of its values among the elements.
func (c *column) split(v *value.Vec) (parts []*value.Vec, offsets []int32, _ *value.Error) {
	for _, child := range c.children {
		parts = append(parts, value.NewVec(child.Type, v.Len()))
	}
	if c.Type.Kind == value.Record {
		nulls := make([]value.Datum, len(parts))
		for i := range v.Len() {
			fields := nulls
			if !v.IsNull(i) {
				fields = value.RecordValues(v.Datum(i))
			}
			for j, d := range fields {
				parts[j].AppendDatum(d)
			}
		}
		return parts, nil, nil
	}
	offsets = make([]int32, v.Len()+1)
	for i := range v.Len() {
		if d := v.Datum(i); !d.IsNull() {
			if value.IsShaped(d) {
				return nil, nil, value.Errorf(value.StateUnsupported,
					"an Arrow list cannot hold an array with several dimensions or a lower bound other than 1")
			}
			for _, elem := range value.ArrayElems(d) {
				parts[0].AppendDatum(elem)
			}
		}
		if parts[0].Len() > maxOffset {
			return nil, nil, errBatchTooLarge
		}
		offsets[i+1] = int32(parts[0].Len())
	}
	return parts, offsets, nil
}
