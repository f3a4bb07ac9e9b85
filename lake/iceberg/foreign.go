package iceberg

import (
	"bytes"
	"io"

	"github.com/parquet-go/parquet-go"

	"weir/internal/parquetfile"
	"weir/stream/value"
)

// DecodeForeign reads a Parquet file that another program has written, or returns nil. Its result
// serves only to explain how a refused file was changed: engines might read other values.
func (s Schema) DecodeForeign(file []byte, rows int) (cols []*value.Vec) {
	defer func() {
		if recover() != nil { // the file is malformed, or has other types
			cols = nil
		}
	}()
	f, err := parquetfile.Open(bytes.NewReader(file), int64(len(file)))
	if err != nil || f.NumRows() != int64(rows) || len(f.Schema().Columns()) != len(s) ||
		f.ValidatePages(new(usage).add) != nil {
		return nil
	}
	var used usage
	for i, field := range s {
		c := foreignColumn{values: value.NewVec(scalar(field.Type), 0)}
		for _, group := range f.RowGroups() {
			if c.read(group.ColumnChunks()[i], &used) != io.EOF {
				return nil
			}
		}
		p := page{values: len(c.definitions)}
		if field.Type.Kind == value.Array {
			p.raw = appendLevels(nil, c.repetitions)
		}
		p.raw = appendPlain(appendLevels(p.raw, c.definitions), c.values)
		col, err := p.decode(field.Type)
		if err != nil || col.Len() != rows {
			return nil
		}
		cols = append(cols, col)
	}
	return cols
}

type foreignColumn struct {
	repetitions, definitions []byte
	values                   *value.Vec // without NULLs
}

func (c *foreignColumn) read(chunk parquet.ColumnChunk, used *usage) error {
	r := parquet.NewColumnChunkValueReader(chunk)
	defer r.Close()
	for buffer := make([]parquet.Value, 1024); ; {
		n, err := r.ReadValues(buffer)
		before := len(c.values.Bytes)
		for _, v := range buffer[:n] {
			c.add(v)
		}
		if err == nil {
			err = used.add(max(n, 1), len(c.values.Bytes)-before)
		}
		if err != nil {
			return err
		}
	}
}

func (c *foreignColumn) add(v parquet.Value) {
	c.repetitions = append(c.repetitions, byte(v.RepetitionLevel()))
	c.definitions = append(c.definitions, byte(v.DefinitionLevel()))
	switch t, b := c.values.Type, v.Bytes(); {
	case v.IsNull():
	case t.Kind == value.Numeric && v.Kind() == parquet.FixedLenByteArray:
		c.values.AppendDecimal(value.Decimal{Coef: readBigEndian(b)})
	case t.Kind == value.Numeric:
		c.values.AppendDecimal(value.Decimal{Coef: value.Int128FromInt64(readInt(b))})
	case t.Kind == value.Bool:
		c.values.AppendInt(int64(b[0]))
	case t.Kind == value.Float4:
		c.values.AppendFloat(float64(v.Float()))
	case t.Kind == value.Float8:
		c.values.AppendFloat(v.Double())
	case t.Kind.Class() == value.ClassBytes:
		c.values.AppendBytes(b)
	default:
		c.values.AppendInt(readInt(b))
	}
}
