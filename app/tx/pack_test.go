package tx

import (
	"bytes"
	"crypto/sha256"
	"fmt"
	"strings"
	"testing"

	"weir/app/zstd"
	weirv1 "weir/proto/weir/v1"
	"weir/protocol"
	"weir/stream/row"
	"weir/stream/value"
)

// TestPackWherePays checks that version 2 compresses a payload if it is long enough and shrinks.
func TestPackWherePays(t *testing.T) {
	var noise []byte
	for i := range 100 {
		sum := sha256.Sum256([]byte{byte(i)})
		noise = append(noise, sum[:]...)
	}
	letters := bytes.Clone(noise)
	for i, c := range letters {
		letters[i] = 'a' + c%26
	}
	for _, c := range []struct {
		name    string
		version uint32
		raw     []byte
		packs   bool
	}{
		{"long enough", 2, make([]byte, packedFrom), true},
		{"a byte less", 2, make([]byte, packedFrom-1), false},
		{"version 1", 1, make([]byte, packedFrom), false},
		{"noise", 2, noise, false},
		{"random letters", 2, letters, true},
		{"beyond the window", 2, bytes.Repeat(noise, 1000), true},
	} {
		s := testSpec("w", 1, string(c.raw), 1)
		if s.Pack(protocol.For(c.version)); zstd.Is(s.Payload) != c.packs {
			t.Errorf("%s: %d bytes became %d", c.name, len(c.raw), len(s.Payload))
		}
		got, err := Decode(mustSign(t, testHeader(AppendOp(s)), s.Payload), DefaultLimits())
		if err != nil {
			t.Fatal(err)
		}
		raw, rej := got.Batches[0].Unpack(got, new(zstd.Decoder))
		if rej != nil || !bytes.Equal(raw, c.raw) || got.Unpacked != uint64(len(raw)) {
			t.Errorf("%s: %d bytes come back, %d count: %v", c.name, len(raw), got.Unpacked, rej)
		}
	}
}

// TestSetRows checks that format 2 is used unless it exceeds the size that the sender has allowed
// for.
func TestSetRows(t *testing.T) {
	times := func(n int, at func(i int64) int64) []*value.Vec {
		v := value.NewVec(value.Of(value.Timestamp), n)
		for i := range int64(n) {
			v.AppendInt(at(i))
		}
		return []*value.Vec{v}
	}
	ordered := times(100, func(i int64) int64 { return i * 1000 })
	for _, c := range []struct {
		name    string
		version uint32
		cols    []*value.Vec
		want    row.Format
	}{
		{"in order", 2, ordered, row.Format2},
		{"to and fro", 2, times(100, func(i int64) int64 { return i % 2 * 200 }), row.Format1},
		{"version 1", 1, ordered, row.Format1},
	} {
		var s Spec
		if s.SetRows(protocol.For(c.version), c.cols, 100); row.FormatOf(s.Payload) != c.want {
			t.Errorf("%s: format %d", c.name, row.FormatOf(s.Payload))
		}
	}
}

// TestBodyUnpacked checks that the declared sizes of a transaction's payloads are limited in total.
func TestBodyUnpacked(t *testing.T) {
	body := func(bytes uint64) []byte {
		var ops []*weirv1.Operation
		for i, n := range []uint64{bytes / 2, bytes - bytes/2} {
			s := testSpec(fmt.Sprint("w", i), 1, "frame", 1)
			s.Compression, s.RawLength = weirv1.Compression_COMPRESSION_ZSTD, uint32(n)
			ops = append(ops, AppendOp(s))
		}
		return signHeader(t, testHeader(ops...), [][]byte{[]byte("frame"), []byte("frame")})
	}
	small := DefaultLimits()
	small.RawPayload = uint32(small.TxBytes) * 3 / 4
	for most, lim := range map[uint64]Limits{4 << 20: DefaultLimits(), uint64(small.TxBytes): small} {
		if got, err := Decode(body(most), lim); err != nil || got.Unpacked != most {
			t.Errorf("%d bytes: %v", most, err)
		}
		_, err := Decode(body(most+1), lim)
		wantCode(t, err, CodePayloadTooLarge)
	}
	if got, err := Decode(body(4<<20+1), LimitsOf(protocol.For(1))); err != nil || got.Unpacked != 0 {
		t.Errorf("version 1 has no such limit: %v", err)
	}
}

// TestAllUnpacked checks that statement texts and load parts count towards a block's uncompressed
// size, as payloads do.
func TestAllUnpacked(t *testing.T) {
	text := "SELECT 1" + strings.Repeat(" ", 5000)
	h := testHeader(StatementOp(text))
	Pack(h, DefaultLimits())
	p := Part{Load: 1, Relation: 1, SchemaVersion: 1, First: 1, Rows: 1, Payload: []byte(text)}
	p.Pack()
	for _, raw := range [][]byte{mustSign(t, h), mustSign(t, testHeader(StageOp(&p)), p.Payload)} {
		got, err := Decode(raw, DefaultLimits())
		if err != nil || len(raw) > 500 || got.Unpacked != uint64(len(text)) {
			t.Fatalf("%d bytes: %+v, %v", len(raw), got, err)
		}
	}
}

// TestTextsRemembered checks that a verifier accounts for texts at their uncompressed size.
func TestTextsRemembered(t *testing.T) {
	h := testHeader(StatementOp("SELECT 1" + strings.Repeat(" ", 4992)))
	Pack(h, DefaultLimits())
	raw := mustSign(t, h)
	for room, want := range map[int]bool{len(raw) + 5000: true, len(raw) + 4999: false} {
		v := NewVerifier(testDomain(), DefaultLimits(), CacheLimits{Transactions: 10, Bytes: room})
		if _, err := v.Open(raw); err != nil || v.Known(sha256.Sum256(raw)) != want {
			t.Errorf("in %d bytes it is remembered: %v, %v", room, !want, err)
		}
	}
}
