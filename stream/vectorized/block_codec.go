package vectorized

import (
	"encoding/binary"
	"errors"
	"hash/crc32"
	"math"
	"math/bits"
	"slices"

	"weir/stream/batch"
	"weir/stream/value"
)

// A spilled block has each column in turn, followed by a checksum. A column is its NULL bitmap and
// one array of words for each field of its values. The format lasts only as long as the query.

var castagnoli = crc32.MakeTable(crc32.Castagnoli)

var errDamagedBlock = errors.New("a query's temporary file is damaged: check the node's disk")

func appendBlock(dst []byte, b *batch.Batch) []byte {
	words := make([]int64, b.Len)
	field := func(of func(i int) int64) {
		for i := range words {
			words[i] = of(i)
		}
		dst = appendWords(dst, words)
	}
	for _, v := range b.Cols {
		dst = binary.LittleEndian.AppendUint32(dst, uint32(len(v.Nulls)))
		for _, w := range v.Nulls {
			dst = binary.LittleEndian.AppendUint64(dst, w)
		}
		switch v.Type.Kind.Class() {
		case value.ClassInt:
			dst = appendWords(dst, v.Ints)
		case value.ClassFloat:
			field(func(i int) int64 { return int64(math.Float64bits(v.Floats[i])) })
		case value.ClassDecimal:
			field(func(i int) int64 { return int64(v.Decs[i].Coef.Lo) })
			field(func(i int) int64 { return v.Decs[i].Coef.Hi })
			field(func(i int) int64 { return int64(v.Decs[i].Scale) })
			dst = value.AppendWide(dst, v.Decs)
		case value.ClassInterval:
			field(func(i int) int64 { return int64(v.Ivs[i].Months) })
			field(func(i int) int64 { return int64(v.Ivs[i].Days) })
			field(func(i int) int64 { return v.Ivs[i].Micros })
		default:
			field(func(i int) int64 { return int64(v.Offs[i+1] - v.Offs[i]) })
			dst = append(dst, v.Bytes[v.Offs[0]:v.Offs[b.Len]]...)
		}
	}
	return binary.LittleEndian.AppendUint32(dst, crc32.Checksum(dst, castagnoli))
}

// appendWords encodes words by frame of reference: their minimum, and then each difference in as
// few whole bytes as the largest needs. Padding lets the decoder read whole words.
func appendWords(dst []byte, words []int64) []byte {
	least := slices.Min(words)
	width := (bits.Len64(uint64(slices.Max(words)-least)) + 7) / 8
	dst = append(binary.LittleEndian.AppendUint64(dst, uint64(least)), byte(width))
	at, n := len(dst), width*len(words)+8
	dst = slices.Grow(dst, n)[:at+n]
	if width > 0 {
		for i, x := range words {
			binary.LittleEndian.PutUint64(dst[at+i*width:], uint64(x-least))
		}
	}
	return dst
}

// cutWords decodes len(words) words, and returns the rest of data.
func cutWords(data []byte, words []int64) []byte {
	least, width := int64(binary.LittleEndian.Uint64(data)), int(data[8])
	data, mask := data[9:], uint64(1)<<(8*width)-1
	for i := range words {
		words[i] = least + int64(binary.LittleEndian.Uint64(data[i*width:])&mask)
	}
	return data[width*len(words)+8:]
}

func decodeBlock(data []byte, types []value.Type, n int) (*batch.Batch, error) {
	end := len(data) - 4
	if crc32.Checksum(data[:end], castagnoli) != binary.LittleEndian.Uint32(data[end:]) {
		return nil, errDamagedBlock
	}
	b, words := &batch.Batch{Len: n, AppendOnly: true}, make([]int64, n)
	field := func(set func(i int, x int64)) {
		data = cutWords(data, words)
		for i, x := range words {
			set(i, x)
		}
	}
	for _, t := range types {
		v, nulls := value.NewVecLen(t, n), binary.LittleEndian.Uint32(data)
		for data = data[4:]; nulls > 0; nulls-- {
			v.Nulls, data = append(v.Nulls, binary.LittleEndian.Uint64(data)), data[8:]
		}
		switch t.Kind.Class() {
		case value.ClassInt:
			data = cutWords(data, v.Ints)
		case value.ClassFloat:
			field(func(i int, x int64) { v.Floats[i] = math.Float64frombits(uint64(x)) })
		case value.ClassDecimal:
			field(func(i int, x int64) { v.Decs[i].Coef.Lo = uint64(x) })
			field(func(i int, x int64) { v.Decs[i].Coef.Hi = x })
			field(func(i int, x int64) { v.Decs[i].Scale = uint8(x) })
			data = value.RestoreWide(data, v.Decs)
		case value.ClassInterval:
			field(func(i int, x int64) { v.Ivs[i].Months = int32(x) })
			field(func(i int, x int64) { v.Ivs[i].Days = int32(x) })
			field(func(i int, x int64) { v.Ivs[i].Micros = x })
		default:
			field(func(i int, x int64) { v.Offs[i+1] = v.Offs[i] + uint32(x) })
			v.Bytes, data = data[:v.Offs[n]:v.Offs[n]], data[v.Offs[n]:]
		}
		b.Cols = append(b.Cols, v)
	}
	return b, nil
}
