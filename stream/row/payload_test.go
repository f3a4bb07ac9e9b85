package row_test

import (
	"bytes"
	"encoding/hex"
	"fmt"
	"slices"
	"strings"
	"testing"

	"pgregory.net/rapid"

	"weir/stream/row"
	"weir/stream/value"
	"weir/stream/value/valuetest"
)

var formats = []row.Format{row.Format1, row.Format2}

// drawColumns draws up to 20 rows of up to 6 columns.
func drawColumns(t *rapid.T) (types []value.Type, cols []*value.Vec, n int) {
	types = valuetest.Types(t, 6)
	n = rapid.IntRange(0, 20).Draw(t, "rows")
	rows := make([][]value.Datum, n)
	for i := range rows {
		rows[i] = valuetest.Row(t, types, "row")
	}
	return types, valuetest.Columns(types, rows), n
}

// sameColumns fails unless both have the same values in the same representation.
func sameColumns(t failer, got, want []*value.Vec) {
	t.Helper()
	if len(got) != len(want) {
		t.Fatalf("%d columns, want %d", len(got), len(want))
	}
	for j := range want {
		got[j].Check()
		if got[j].Type != want[j].Type || got[j].Len() != want[j].Len() {
			t.Fatalf("column %d: %v of %d, want %v of %d", j,
				got[j].Type, got[j].Len(), want[j].Type, want[j].Len())
		}
		for i := range want[j].Len() {
			g, w := fmt.Sprint(got[j].Datum(i)), fmt.Sprint(want[j].Datum(i))
			if g != w {
				t.Fatalf("column %d, row %d: %s, want %s", j, i, g, w)
			}
		}
	}
}

// TestPayloadRoundTrip: columns come back as they were, and parts of columns encode as copies.
func TestPayloadRoundTrip(t *testing.T) {
	rapid.Check(t, func(t *rapid.T) {
		types, cols, n := drawColumns(t)
		format := rapid.SampledFrom(formats).Draw(t, "format")
		b := format.Payload(cols, n)
		got, rows, err := row.DecodePayload(types, b, n)
		if err != nil || rows != n {
			t.Fatalf("%x: %d rows, %v", b, rows, err)
		}
		sameColumns(t, got, cols)
		if again := format.Payload(got, n); !bytes.Equal(again, b) {
			t.Fatalf("%x became %x", b, again)
		}
		lo := rapid.IntRange(0, n).Draw(t, "lo")
		hi := rapid.IntRange(lo, n).Draw(t, "hi")
		part, whole := make([]*value.Vec, len(cols)), make([]*value.Vec, len(cols))
		for j, c := range cols {
			part[j] = c.Slice(lo, hi)
			whole[j] = value.NewVec(c.Type, 0)
			whole[j].AppendVec(part[j])
		}
		p, w := format.Payload(part, hi-lo), format.Payload(whole, hi-lo)
		if !bytes.Equal(p, w) {
			t.Fatalf("slice %x, copy %x", p, w)
		}
	})
}

// TestChangesRoundTrip: the same with ops.
func TestChangesRoundTrip(t *testing.T) {
	rapid.Check(t, func(t *rapid.T) {
		types, cols, n := drawColumns(t)
		format := rapid.SampledFrom(formats).Draw(t, "format")
		ops := make([]row.Op, n)
		for i := range ops {
			ops[i] = row.Op(rapid.IntRange(1, 3).Draw(t, "op"))
		}
		b := format.Changes(ops, cols, n)
		gotOps, got, rows, err := row.DecodeChanges(types, b, n)
		if err != nil || rows != n || fmt.Sprint(gotOps) != fmt.Sprint(ops) {
			t.Fatalf("%x: %d rows, ops %v, %v", b, rows, gotOps, err)
		}
		sameColumns(t, got, cols)
		if again := format.Changes(gotOps, got, n); !bytes.Equal(again, b) {
			t.Fatalf("%x became %x", b, again)
		}
	})
}

// sameNeeded fails unless the columns that are needed are the same.
func sameNeeded(t failer, got, want []*value.Vec, need []bool) {
	t.Helper()
	for j := range want {
		if need[j] {
			sameColumns(t, got[j:j+1], want[j:j+1])
		}
	}
}

// TestSomeColumns: who needs some columns gets them, and of format 2 no others.
func TestSomeColumns(t *testing.T) {
	rapid.Check(t, func(t *rapid.T) {
		types, cols, n := drawColumns(t)
		need := rapid.SliceOfN(rapid.Bool(), len(cols), len(cols)).Draw(t, "need")
		for _, format := range formats {
			got, rows, err := row.DecodeColumns(types, format.Payload(cols, n), n, need)
			if err != nil || rows != n {
				t.Fatalf("format %d: %d rows, %v", format, rows, err)
			}
			sameNeeded(t, got, cols, need)
			for j := range got {
				if format == row.Format2 && !need[j] && got[j] != nil {
					t.Fatalf("column %d was decoded for nobody", j)
				}
			}
		}
	})
}

// TestFormat2Refuses: a column of three timestamps has one encoding.
func TestFormat2Refuses(t *testing.T) {
	types := []value.Type{value.Of(value.Timestamp)}
	for _, c := range []struct{ name, payload, why string }{
		{"10, 12, 15", "030301 07 0900 14 0401 0001", ""},
		{"a length too short", "030301 06 0900 14 0401 0001", "the integers end early"},
		{"a length too long", "030301 08 0900 14 0401 000100", "shorter than its length"},
		{"a length beyond the end", "030301 08 0900 14 0401 0001", "longer than the payload"},
		{"a length of two bytes", "030301 8700 0900 14 0401 0001", "shortest form"},
		{"the codec of format 1", "030301 07 0100 1401 000205", "not one of its type"},
		{"steps in format 1", "010301 0900 14 0401 0001", "not one of its type"},
		{"a least step that none is", "030301 07 0900 14 0201 0102", "does not occur"},
		{"steps out of range", "030301 10 0900 14 ffffffffffffffff7f01 0000 00", "out of range"},
		{"a format to come", "050301 07 0900 14 0401 0001", "another format"},
	} {
		b, err := hex.DecodeString(strings.ReplaceAll(c.payload, " ", ""))
		if err != nil {
			t.Fatal(err)
		}
		cols, _, err := row.DecodePayload(types, b, 3)
		if (err == nil) != (c.why == "") || err != nil && !strings.Contains(err.Error(), c.why) {
			t.Errorf("%s: %v, want %q", c.name, err, c.why)
		} else if err == nil && !slices.Equal(cols[0].Ints, []int64{10, 12, 15}) {
			t.Errorf("%s: %v", c.name, cols[0].Ints)
		}
	}
}

// TestLongest: no row is longer than its columns say.
func TestLongest(t *testing.T) {
	rapid.Check(t, func(t *rapid.T) {
		_, cols, n := drawColumns(t)
		for i := range n {
			if size, most := row.Size(cols, i), row.Longest(cols); size > most {
				t.Fatalf("row %d has %d bytes, more than %d", i, size, most)
			}
		}
	})
}

// failer is what tests, fuzz targets and properties share.
type failer interface {
	Helper()
	Fatalf(format string, args ...any)
}
