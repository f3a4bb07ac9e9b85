package iceberg

import (
	"bytes"
	"context"
	"crypto/sha256"
	"errors"
	"fmt"
	"testing"

	"weir/app/zstd"
	"weir/internal/objstore"
	"weir/stream/value"
)

// sample returns two rows: one with a value of each layout, and one of NULLs.
func sample() (s Schema, cols []*value.Vec) {
	var fields []value.Field
	add := func(t value.Type, text string) {
		d, err := value.Parse(text, t)
		if err != nil {
			panic(err)
		}
		fields = append(fields, value.Field{Name: fmt.Sprint("c", len(fields)), Type: t})
		cols = append(cols, value.FromDatums(t, d, value.NullDatum))
	}
	for _, k := range []value.Kind{
		value.Bool, value.Int2, value.Int8, value.Float4, value.Float8, value.Text, value.Bytea,
	} {
		add(value.Of(k), "1")
		add(value.ArrayOf(value.Of(k)), "{1,NULL}")
	}
	for _, precision := range []uint8{9, 18, 19, 38} {
		add(value.Type{Kind: value.Numeric, Precision: precision, Scale: 2}, "-1.28")
	}
	add(value.Of(value.Date), "2026-03-04")
	add(value.Of(value.Time), "08:00")
	add(value.Of(value.TimestampTZ), "2026-03-04")
	add(value.Of(value.UUID), "00000000-0000-0000-0000-000000000007")
	return new(Table).NewSchema(fields, nil), cols
}

func sampleTable() (*Table, []Entry) {
	s, cols := sample()
	entries := []Entry{{statusAdded, 7, 1, 1, s.Describe("s3://b/data/f", 9, cols)}}
	table := &Table{Version: 1, Location: "s3://b", schema: s.json(0), lastColumnID: firstLastColumnID}
	table.Snapshots = []Snapshot{{
		ID: 7, Sequence: 1, ManifestList: "s3://b/metadata/0000000001-0000000000000000" + listSuffix,
		Summary: Summary(entries, false, nil),
	}}
	return table, entries
}

// Verifiers compare bytes, so a changed encoding would make them refuse existing exports.
func TestEncodingIsFrozen(t *testing.T) {
	s, cols := sample()
	table, entries := sampleTable()
	h, pages := sha256.New(), []page{}
	for _, c := range cols {
		p := must(encodePage(nil, c))
		h.Write(append(p.header(), p.raw...))
		pages = append(pages, p)
	}
	h.Write(s.footer(pages, 2))
	h.Write(table.encode())
	h.Write(table.encodeManifest(entries))
	h.Write(table.encodeManifest([]Entry{{}}))
	h.Write(encodeManifestList(table.Current(), "m", 9, entries))
	if got := fmt.Sprintf("%.16x", h.Sum(nil)); got != "29add259de1110f7cc050aaf701422ea" {
		t.Fatal(got)
	}
}

func TestAnotherReaderAgrees(t *testing.T) {
	s, cols := sample()
	file := must(s.Encode(cols))
	for _, read := range [][]*value.Vec{must(s.Decode(file, 2)), s.DecodeForeign(file, 2)} {
		for i, c := range cols {
			if !c.Identical(0, read[i], 0) || !read[i].IsNull(1) {
				t.Errorf("%v: %v", c.Type, read[i].Datum(0))
			}
		}
	}
}

func TestEveryByteOfTheFooterCounts(t *testing.T) {
	s, cols := sample()
	file := must(s.Encode(cols))
	for i := len(file) - 8 - int(le.Uint32(file[len(file)-8:])); i < len(file); i++ {
		changed := bytes.Clone(file)
		changed[i] ^= 2
		if _, err := s.Decode(changed, 2); err == nil {
			t.Fatalf("byte %d", i)
		}
	}
}

type discard struct{ objstore.Store }

func (discard) Put(context.Context, string, []byte) error { return nil }

func TestLimits(t *testing.T) {
	p := page{values: 1, raw: []byte{0}, compressed: Compress([]byte{0})}
	for used, want := range map[usage]error{
		{MaxValues - 1, MaxFileBytes - 1}: nil,
		{MaxValues, 0}:                    ErrTooLarge,
		{0, MaxFileBytes}:                 ErrTooLarge,
	} {
		_, err := new(page).read(append(p.header(), p.compressed...), new(zstd.Decoder), &used)
		if !errors.Is(err, want) {
			t.Errorf("%v: %v", used, err)
		}
	}
	table, b := Table{Store: discard{}}, make([]byte, MaxObjectBytes+1)
	if table.Put(t.Context(), "a", b[1:]) != nil || table.Put(t.Context(), "a", b) == nil {
		t.Error("MaxObjectBytes is not the limit")
	}
	texts := value.NewVec(value.Of(value.Text), 2)
	texts.AppendBytes(b[:maxBoundBytes])
	texts.AppendBytes(b[:maxBoundBytes+1])
	if bound(texts, 0) == nil || bound(texts, 1) != nil {
		t.Error("maxBoundBytes is not the limit")
	}
}

func FuzzDecode(f *testing.F) {
	s, cols := sample()
	table, entries := sampleTable()
	f.Add(must(s.Encode(cols)))
	f.Add(table.encode())
	f.Add(table.encodeManifest(entries))
	for _, c := range cols {
		f.Add(must(encodePage(nil, c)).raw)
	}
	f.Fuzz(func(_ *testing.T, b []byte) {
		_, _ = s.Decode(b, 2)
		_, _ = table.decodeManifest(b)
		(&Table{Version: 1}).decode(b)
		for _, field := range s {
			for _, values := range []int{2, 3} {
				if c, err := (&page{values: values, raw: b}).decode(field.Type); err == nil {
					_, _ = encodePage(nil, c)
				}
			}
		}
	})
}
