package iceberg

import (
	"bytes"
	"encoding/binary"
	"errors"
	"fmt"
	"sync"

	compressor "github.com/klauspost/compress/zstd"

	"weir/app/zstd"
	"weir/stream/value"
)

// Limits of a data file. They bound the memory of a verifier.
const (
	MaxValues    = 1 << 25      // in all columns, counting NULLs and the elements of arrays
	MaxFileBytes = zstd.MaxSize // of all columns, uncompressed
)

const magic = "PAR1"

// ErrTooLarge reports that rows exceed the limits of a data file.
var ErrTooLarge = fmt.Errorf("a file is limited to %d values and %d MiB before compression",
	MaxValues, MaxFileBytes>>20)

var errEncoding = errors.New("it is not encoded as weir export encodes it")

var encoder = sync.OnceValue(func() *compressor.Encoder {
	return must(compressor.NewWriter(nil, compressor.WithEncoderCRC(false),
		compressor.WithSingleSegment(true), compressor.WithEncoderConcurrency(1)))
})

// Compress returns a frame that package app/zstd accepts. b must not be empty.
func Compress(b []byte) []byte { return encoder().EncodeAll(b, nil) }

// page is the only page of a column.
type page struct {
	values          int
	raw, compressed []byte
}

// usage counts the pages of a file against its limits.
type usage struct{ values, bytes int }

func (u *usage) add(values, bytes int) error {
	u.values, u.bytes = u.values+values, u.bytes+bytes
	if u.values > MaxValues || u.bytes > MaxFileBytes {
		return ErrTooLarge
	}
	return nil
}

// Encode returns a Parquet file with the columns, which must have at least one row.
func (s Schema) Encode(cols []*value.Vec) ([]byte, error) {
	b, pages, used := []byte(magic), make([]page, len(s)), usage{}
	for i, c := range cols {
		p, err := encodePage(nil, c)
		if err != nil {
			return nil, fmt.Errorf("column %q %w: export a materialized view that casts it to text",
				s[i].Name, err)
		}
		if err := used.add(p.values, len(p.raw)); err != nil {
			return nil, err
		}
		p.compressed = Compress(p.raw)
		b, pages[i] = append(append(b, p.header()...), p.compressed...), p
	}
	return append(b, s.footer(pages, cols[0].Len())...), nil
}

// Decode returns the columns of a file that Encode has written. It does not check that the values
// are within the ranges of their SQL types.
func (s Schema) Decode(file []byte, rows int) ([]*value.Vec, error) {
	b, ok := bytes.CutPrefix(file, []byte(magic))
	if !ok {
		return nil, errors.New("it is not a Parquet file")
	}
	cols, pages := make([]*value.Vec, len(s)), make([]page, len(s))
	var (
		used    usage
		decoder zstd.Decoder
		again   page
		err     error
	)
	for i, f := range s {
		p := &pages[i]
		if b, err = p.read(b, &decoder, &used); err == nil {
			cols[i], err = p.decode(f.Type)
		}
		if err != nil {
			return nil, fmt.Errorf("column %q: %w", f.Name, err)
		}
		again, err = encodePage(again.raw[:0], cols[i])
		if err != nil || again.values != p.values || !bytes.Equal(again.raw, p.raw) {
			return nil, fmt.Errorf("column %q: %w", f.Name, errEncoding)
		}
		if cols[i].Len() != rows {
			return nil, fmt.Errorf("it has %d rows instead of %d", cols[i].Len(), rows)
		}
	}
	if !bytes.Equal(b, s.footer(pages, rows)) {
		return nil, errors.New("its footer has a different schema, statistics or other additions")
	}
	return cols, nil
}

// read decompresses the page at the start of b, and returns what follows it.
func (p *page) read(b []byte, decoder *zstd.Decoder, used *usage) (rest []byte, err error) {
	var numbers [3]int // the two sizes and the number of values
	at := 0
	for i, before := range []int{3, 1, 2} { // bytes of constants, which are compared below
		at = min(at+before, len(b))
		x, n := binary.Varint(b[at:])
		if n <= 0 || x <= 0 || x > 2*MaxFileBytes {
			return nil, errEncoding
		}
		numbers[i], at = int(x), at+n
	}
	at += 8 // the three encodings, and the ends of both structs
	if at+numbers[1] > len(b) {
		return nil, errEncoding
	}
	if err := used.add(numbers[2], numbers[0]); err != nil {
		return nil, err
	}
	p.values, p.compressed = numbers[2], b[at:at+numbers[1]]
	p.raw, err = decoder.Exactly(p.compressed, numbers[0])
	if err != nil || !bytes.Equal(p.header(), b[:at]) {
		return nil, errEncoding
	}
	return b[at+numbers[1]:], nil
}
