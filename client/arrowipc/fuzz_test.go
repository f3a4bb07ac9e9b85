package arrowipc

import (
	"bytes"
	"encoding/binary"
	"strings"
	"testing"

	"weir/client/api"
	"weir/internal/fuzztest"
	"weir/stream/value"
)

// FuzzBuffers replaces the buffers of a record batch, and reads them into a column of any type. It
// leaves the metadata alone: arrow-go decodes that and trusts its lengths, which is acceptable only
// because streams come from the parent process.
func FuzzBuffers(f *testing.F) {
	buffers := func(stream []byte) []byte {
		for range 2 { // the schema and the metadata of the batch
			stream = stream[8+binary.LittleEndian.Uint32(stream[4:]):]
		}
		return stream[:len(stream)-8]
	}
	var streams [][]byte
	for i, r := range results {
		stream, err := encoded(vector(f, r.typeName, r.values))
		if err != nil {
			f.Fatal(err)
		}
		streams = append(streams, stream)
		f.Add(uint8(i), uint8(i), buffers(stream))
	}
	f.Fuzz(func(t *testing.T, from, to uint8, b []byte) {
		stream := bytes.Clone(streams[int(from)%len(streams)])
		copy(buffers(stream), b)
		column := api.RelationColumn{Name: "c0", Type: results[int(to)%len(results)].typeName}
		fuzztest.Bounded(t, len(stream), func() { decoded(t, stream, column) })
	})
}

// FuzzText converts a string to a column of each type.
func FuzzText(f *testing.F) {
	for i, r := range results {
		first, _, _ := strings.Cut(r.values, ";")
		f.Add(uint8(i), first)
	}
	f.Fuzz(func(t *testing.T, which uint8, text string) {
		stream, err := encoded(value.FromDatums(value.Of(value.Text), value.NewText(text)))
		if err != nil {
			t.Fatal(err)
		}
		column := api.RelationColumn{Name: "c0", Type: results[int(which)%len(results)].typeName}
		fuzztest.Bounded(t, len(stream), func() { decoded(t, stream, column) })
	})
}
