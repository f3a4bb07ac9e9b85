package texts

import (
	"encoding/binary"
	"math/bits"
	"strconv"
	"strings"

	"weir/stream/fn"
	"weir/stream/value"
)

// fallbackFunctions are those with which PL/pgSQL applications build identifiers and lock keys.
func fallbackFunctions() []*fn.Form {
	type result = func(a []value.Datum) value.Datum
	total := func(name string, kind value.Kind, f result, args ...value.Kind) *fn.Form {
		return fn.Define(name, kind, func(_ *fn.Context, a []value.Datum) (value.Datum, *value.Error) {
			return f(a), nil
		}, args...).Safe()
	}
	send := func(size int) result {
		return func(a []value.Datum) value.Datum {
			return value.NewBytea(binary.BigEndian.AppendUint64(nil, uint64(a[0].I))[8-size:])
		}
	}
	return fn.Variants(fn.FallbackVariant, []*fn.Form{
		total("int2send", value.Bytea, send(2), value.Int2),
		total("int4send", value.Bytea, send(4), value.Int4),
		total("int8send", value.Bytea, send(8), value.Int8),
		total("uuid_send", value.Bytea, func(a []value.Datum) value.Datum {
			return value.NewBytea([]byte(a[0].S))
		}, value.UUID),
		total("hashtext", value.Int4, func(a []value.Datum) value.Datum {
			return value.NewInt4(int32(lookup3(a[0].S, 0)))
		}, value.Text),
		total("hashtextextended", value.Int8, func(a []value.Datum) value.Datum {
			return value.NewInt8(int64(lookup3(a[0].S, uint64(a[1].I))))
		}, value.Text, value.Int8),
		fn.Define("bits", value.Int8, leadingBits, value.Text, value.Int4).Costs(fn.Work{Bytes: 8}),
	})
}

// lookup3 is Bob Jenkins's hash as PostgreSQL computes it on a little-endian machine.
func lookup3(s string, seed uint64) uint64 {
	start := 0x9e3779b9 + uint32(len(s)) + 3923095
	v := [3]uint32{start, start, start}
	mix := func() {
		for i, n := range [...]int{4, 6, 8, 16, 19, 4} {
			x, y, z := &v[i%3], &v[(i+1)%3], &v[(i+2)%3]
			*x = (*x - *z) ^ bits.RotateLeft32(*z, n)
			*z += *y
		}
	}
	add := func(block [12]byte) {
		for i := range v {
			v[i] += binary.LittleEndian.Uint32(block[4*i:])
		}
	}
	if seed != 0 {
		v[0], v[1] = v[0]+uint32(seed>>32), v[1]+uint32(seed)
		mix()
	}
	var block [12]byte
	for ; len(s) >= len(block); s = s[len(block):] {
		copy(block[:], s)
		add(block)
		mix()
	}
	block = [12]byte{}
	copy(block[9:], s[copy(block[:8], s):]) // the ninth byte was once reserved for the length
	add(block)
	for i, n := range [...]int{14, 11, 25, 16, 4, 14, 24} {
		x, y := &v[(i+2)%3], v[(i+1)%3]
		*x = (*x ^ y) - bits.RotateLeft32(y, n)
	}
	return uint64(v[1])<<32 | uint64(v[2])
}

// leadingBits computes text::bit(n)::bigint, for n from 1 to 64.
func leadingBits(_ *fn.Context, a []value.Datum) (value.Datum, *value.Error) {
	digits, width, base := a[0].S, 1, "binary"
	if digits != "" && strings.Contains("xXbB", digits[:1]) {
		if digits[0]|' ' == 'x' {
			width, base = 4, "hexadecimal"
		}
		digits = digits[1:]
	}
	var out uint64
	for i, c := range digits {
		d, err := strconv.ParseUint(string(c), 1<<width, 8)
		if err != nil {
			return value.NullDatum, value.Errorf("22P02", "%q is not a valid %s digit", string(c), base)
		}
		out |= d << (64 - width) >> (i * width)
	}
	return value.NewInt8(int64(out >> uint(64-a[1].I))), nil
}
