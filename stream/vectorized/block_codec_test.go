package vectorized

import (
	"encoding/binary"
	"reflect"
	"testing"

	"weir/stream/batch"
	"weir/stream/value"
)

// FuzzBlock checks that a spilled block returns the values that were written, and that a damaged
// one is refused. Each 16 bytes of data give one row.
func FuzzBlock(f *testing.F) {
	f.Add([]byte("0123456789abcdef\xff\xff\xff\xff\xff\xff\xff\xfftext    "), uint16(9), byte(1))
	f.Add(make([]byte, 16*70), uint16(0), byte(0))
	kinds := []value.Type{
		value.Of(value.Int8), value.Of(value.Float8), value.Of(value.Numeric),
		value.Of(value.Interval), value.Of(value.Bytea),
	}
	f.Fuzz(func(t *testing.T, data []byte, at uint16, flip byte) {
		var rows [][]value.Datum
		for ; len(data) >= 16; data = data[16:] {
			x, y := int64(binary.BigEndian.Uint64(data)), int64(binary.BigEndian.Uint64(data[8:]))
			r := []value.Datum{
				value.NewInt(value.Int8, x), value.NewFloat(value.Float8, float64(y)),
				value.NewDecimal(value.Decimal{
					Coef: value.Int128{Hi: y >> 8, Lo: uint64(x)}, Scale: data[0] % 39,
				}),
				value.NewInterval(value.IntervalValue{Months: int32(x), Days: int32(y), Micros: y}),
				value.NewBytea(data[:data[1]%17]),
			}
			if column := int(data[2]); column < len(r) {
				r[column] = value.NullDatum
			}
			rows = append(rows, r)
		}
		if len(rows) == 0 {
			return
		}
		block := appendBlock(nil, batch.FromRows(kinds, rows, nil))
		block[int(at)%len(block)] ^= flip
		got, err := decodeBlock(block, kinds, len(rows))
		if (err != nil) != (flip != 0) {
			t.Fatalf("with a byte changed by %#x: %v", flip, err)
		}
		if err == nil {
			if again, _ := got.Rows(); !reflect.DeepEqual(again, rows) {
				t.Errorf("got %v, want %v", again, rows)
			}
		}
	})
}
