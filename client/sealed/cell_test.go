package sealed

import (
	"bytes"
	"crypto/sha256"
	"strings"
	"testing"

	"pgregory.net/rapid"

	_ "weir/internal/fixedseed"
	"weir/stream/row"
	"weir/stream/value"
	"weir/stream/value/valuetest"
)

var here = Location{Genesis: sha256.Sum256([]byte("genesis")), Relation: 1024, Column: 2}

// openOne opens a single cell at a location.
func openOne(k *Key, p Location, cell []byte) (*value.Vec, error) {
	if id, err := keyIn(cell); err != nil || id != k.id {
		return nil, errNoCell
	}
	r := newReader(p)
	if err := r.open(k, cell); err != nil {
		return nil, err
	}
	return r.one[0], nil
}

// TestCellsGiveTheirValuesBack checks that values of every type, including NULL, round-trip
// together with their type.
func TestCellsGiveTheirValuesBack(t *testing.T) {
	key := NewKey()
	rapid.Check(t, func(t *rapid.T) {
		types := []value.Type{valuetest.Type(t, "type")}
		if types[0].Kind == value.Record {
			t.Skip("no column has this type")
		}
		rows := make([][]value.Datum, rapid.IntRange(1, 5).Draw(t, "rows"))
		for i := range rows {
			rows[i] = valuetest.Row(t, types, "value")
		}
		col := valuetest.Columns(types, rows)[0]
		cells, err := key.SealColumn(here, col)
		if err != nil {
			t.Fatal(err)
		}
		for i := range rows {
			got, err := openOne(key, here, cells.Text(i))
			if err != nil || got.Type != col.Type {
				t.Fatalf("%v: %v", rows[i], err)
			}
			in, out := row.AppendRow(nil, []*value.Vec{col}, i), row.AppendRow(nil, []*value.Vec{got}, 0)
			if !bytes.Equal(in, out) {
				t.Fatalf("%x came back as %x", in, out)
			}
			if n := len(cells.Text(i)); (n-Overhead)%padTo != 0 {
				t.Fatalf("a cell of %d bytes tells the length of its value", n)
			}
		}
	})
}

// sealText seals one text.
func sealText(t *testing.T, k *Key, text string) []byte {
	t.Helper()
	cells, err := k.SealColumn(here, value.FromDatums(value.Of(value.Text), value.NewText(text)))
	if err != nil {
		t.Fatal(err)
	}
	return cells.Text(0)
}

// TestNoOtherCellOpens checks that a cell does not open if it is altered, truncated or extended, or
// with another location or key.
func TestNoOtherCellOpens(t *testing.T) {
	key := NewKey()
	cell := sealText(t, key, "a secret that takes two blocks")
	if _, err := openOne(key, here, cell); err != nil {
		t.Fatal(err)
	}
	for i := range cell {
		for _, bit := range []byte{1, 0x80} {
			other := bytes.Clone(cell)
			other[i] ^= bit
			if _, err := openOne(key, here, other); err == nil {
				t.Errorf("opens with byte %d changed", i)
			}
		}
	}
	for _, other := range [][]byte{
		nil, cell[:1], cell[:len(cell)-1], cell[:len(cell)-padTo], append(bytes.Clone(cell), 0),
		append(bytes.Clone(cell), make([]byte, padTo)...),
	} {
		if _, err := openOne(key, here, other); err == nil {
			t.Errorf("opens with %d bytes in place of %d", len(other), len(cell))
		}
	}
	places := map[string]Location{"network": here, "relation": here, "column": here}
	for name, p := range places {
		switch name {
		case "network":
			p.Genesis[31]++
		case "relation":
			p.Relation++
		case "column":
			p.Column++
		}
		if _, err := openOne(key, p, cell); err == nil {
			t.Errorf("opens in another %s", name)
		}
	}
	other := NewKey()
	renamed := append([]byte{format}, other.id[:]...)
	renamed = append(renamed, cell[len(renamed):]...)
	if _, err := openOne(other, here, renamed); err == nil {
		t.Error("opens with another key")
	}
	if bytes.Equal(cell, sealText(t, key, "a secret that takes two blocks")) {
		t.Error("equal values have equal cells")
	}
}

// TestLongestValue checks that the longest possible text fits into MaxCell bytes.
func TestLongestValue(t *testing.T) {
	const longest = (MaxCell-Overhead)/padTo*padTo - 1 - 3 - 1 - 3 // padding, type, NULL bits, length
	key := NewKey()
	text := strings.Repeat("x", longest)
	got, err := openOne(key, here, sealText(t, key, text))
	if err != nil || string(got.Text(0)) != text {
		t.Errorf("a text of %d bytes does not come back: %v", longest, err)
	}
	col := value.FromDatums(value.Of(value.Text), value.NewText(text+"x"))
	if _, err := key.SealColumn(here, col); err == nil || !strings.Contains(err.Error(), "too long") {
		t.Errorf("a text of %d bytes: %v", longest+1, err)
	}
	if _, err := keyIn(append([]byte{format}, make([]byte, MaxCell)...)); err == nil {
		t.Error("a cell of a byte too much is one")
	}
}

// TestValuesFitTheDeclaredType checks that opening never rounds or converts a value.
func TestValuesFitTheDeclaredType(t *testing.T) {
	numeric := func(p, s uint8) value.Type {
		return value.Type{Kind: value.Numeric, Precision: p, Scale: s}
	}
	for _, c := range []struct {
		text     string
		from, to value.Type
		want     string // empty if refused
	}{
		{"12.50", numeric(12, 2), numeric(12, 2), "12.50"},
		{"12.50", numeric(12, 2), value.Of(value.Numeric), "12.50"},
		{"12.50", numeric(12, 2), numeric(4, 1), "12.5"},
		{"12.50", numeric(12, 2), numeric(14, 3), "12.500"},
		{"12.55", numeric(12, 2), numeric(12, 1), ""},
		{"12.50", numeric(12, 2), numeric(3, 2), ""},
		{"12", value.Of(value.Int4), value.Of(value.Int8), ""},
		{"12", value.Of(value.Text), value.Of(value.Numeric), ""},
		{"{1.5}", value.ArrayOf(numeric(4, 1)), value.ArrayOf(value.Of(value.Numeric)), "{1.5}"},
		{"{1.5}", value.ArrayOf(numeric(4, 1)), value.ArrayOf(numeric(5, 1)), ""},
	} {
		d, bad := value.Parse(c.text, c.from)
		if bad != nil {
			t.Fatal(bad)
		}
		r, to := reader{one: []*value.Vec{value.FromDatums(c.from, d)}}, value.NewVec(c.to, 1)
		err := r.appendTo(to)
		if c.want == "" {
			if err == nil || to.Len() != 0 {
				t.Errorf("%s as %v is read as %v", c.text, c.from, c.to)
			}
			continue
		}
		if err != nil || value.Format(to.Datum(0)) != c.want {
			t.Errorf("%s as %v, read as %v: %v", c.text, c.from, c.to, err)
		}
	}
}

// BenchmarkCells seals and opens a column of prices.
func BenchmarkCells(b *testing.B) {
	col := value.NewVec(value.Type{Kind: value.Numeric, Precision: 12, Scale: 2}, 8192)
	for i := range 8192 {
		col.AppendDecimal(value.Decimal{Coef: value.Int128{Lo: uint64(i)}, Scale: 2})
	}
	key := NewKey()
	cells, err := key.SealColumn(here, col)
	if err != nil {
		b.Fatal(err)
	}
	b.Run("seal", func(b *testing.B) {
		for range b.N {
			if _, err := key.SealColumn(here, col); err != nil {
				b.Fatal(err)
			}
		}
		b.ReportMetric(float64(b.Elapsed().Nanoseconds())/float64(b.N*col.Len()), "ns/value")
	})
	b.Run("open", func(b *testing.B) {
		o := NewOpener(nil)
		o.keys[key.id] = keyResult{key: key}
		for range b.N {
			if _, closed, err := o.Open(b.Context(), here, col.Type, cells); closed.Count > 0 || err != nil {
				b.Fatal(closed, err)
			}
		}
		b.ReportMetric(float64(b.Elapsed().Nanoseconds())/float64(b.N*col.Len()), "ns/value")
	})
}

// FuzzPlain checks that arbitrary plaintext, which any key holder can seal, is either refused or is
// the canonical encoding of a value.
func FuzzPlain(f *testing.F) {
	text := value.Of(value.Text)
	for _, v := range []*value.Vec{
		value.FromDatums(text, value.NewText("x")), value.FromDatums(text, value.NullDatum),
		value.FromDatums(value.Of(value.Int8), value.NewInt8(-1)),
		value.FromDatums(value.ArrayOf(text),
			value.NewArray(text, []value.Datum{value.NewText("a"), value.NullDatum})),
	} {
		f.Add(appendPlain(nil, []*value.Vec{v}, 0))
	}
	f.Add([]byte(nil))
	f.Add(make([]byte, padTo))
	f.Fuzz(func(t *testing.T, plain []byte) {
		r := reader{plain: plain}
		if r.read() != nil {
			return
		}
		if again := appendPlain(nil, r.one, 0); !bytes.Equal(again, plain) {
			t.Errorf("%x is read as what is sealed as %x", plain, again)
		}
	})
}

func TestCellsAfterDropColumn(t *testing.T) {
	key, r := NewKey(), newReader(Location{Column: 3, HiddenBefore: 2})
	for column, legacyOpens := range []bool{false, true, true, true, false} {
		loc := Location{Column: uint16(column)}
		col := value.FromDatums(value.Of(value.Text), value.NewText("x"))
		cells, err := key.SealColumn(loc, col)
		if err != nil {
			t.Fatal(err)
		}
		cell := cells.Text(0)
		if err := r.open(key, cell); (err == nil) != (column == 3) {
			t.Errorf("sealed for column %d: %v", column, err)
		}
		if cell[0] = legacyFormat; r.open(key, cell) == nil {
			t.Errorf("a relabelled cell of column %d opens", column)
		}
		cell = key.aead.Seal(cell[:headSize], cell[headSize-nonceSize:headSize],
			appendPlain(nil, []*value.Vec{col}, 0), loc.bytes(legacyFormat))
		if err := r.open(key, cell); (err == nil) != legacyOpens {
			t.Errorf("sealed for column %d by an older writer: %v", column, err)
		}
	}
}
