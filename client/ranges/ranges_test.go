package ranges

import (
	"bytes"
	"math"
	"reflect"
	"testing"

	"weir/client/verify/comet"
	"weir/client/verify/refusal"
	"weir/ledger/proof"
)

func requests() []*Request {
	root := Known{Height: 7, Root: proof.Hash{1, 2, 3}}
	tree := Tree{Unit: proof.NewUnit(0x10, 7, 0), Lo: []byte{0x10}, Hi: []byte{0x11}}
	known := Tree{Unit: proof.NewUnit(5, 0, 0), Lo: []byte{1}, Hi: []byte{0xff}, Most: 9, Known: &root}
	log := Log{Stream: 3, Kind: 1, Bounds: [6]int64{0, 9, -1, 1 << 62, 5, 6}, Known: &root}
	return []*Request{
		{Height: 1, Trees: []Tree{tree}, Logs: []Log{}},
		{Height: 1 << 40, Trees: []Tree{known, tree}, Logs: []Log{log, {Stream: 4}}},
	}
}

func answers() []*Answer {
	return []*Answer{
		{Units: []byte{}, Parts: []Part{{Kind: Gone}}},
		{Units: []byte{1, 2}, Parts: []Part{
			{Kind: Unchanged},
			{Kind: Absent, Proof: []byte{3}},
			{Kind: Changes, Proof: []byte{9}},
			{Kind: Rows, End: []byte{0x11}, Proof: []byte{4, 5}},
			{Kind: Batches, Last: -1, Proof: []byte{6}, Payloads: [][]byte{{7}, {}}},
		}},
	}
}

// TestRoundTrip checks that decoding inverts encoding, and that missing or trailing bytes are
// refused.
func TestRoundTrip(t *testing.T) {
	for _, q := range requests() {
		b := q.Append(nil)
		got, err := DecodeRequest(b)
		if err != nil || !reflect.DeepEqual(got, q) {
			t.Errorf("%+v, %v, want %+v", got, err, q)
		}
		cut(t, b, func(b []byte) error { _, err := DecodeRequest(b); return err })
	}
	for _, a := range answers() {
		b := a.Append(nil)
		got, err := DecodeAnswer(b)
		if err != nil || !reflect.DeepEqual(got, a) {
			t.Errorf("%+v, %v, want %+v", got, err, a)
		}
		cut(t, b, func(b []byte) error { _, err := DecodeAnswer(b); return err })
	}
	w := (&HeaderChain{Chain: comet.Chain{}}).Append(nil)
	cut(t, w, func(b []byte) error { _, err := DecodeHeaderChain(b); return err })
}

func cut(t *testing.T, b []byte, decode func([]byte) error) {
	t.Helper()
	for i := range b {
		if refusal.CodeOf(decode(b[:i])) == 0 {
			t.Errorf("%x is taken without its last %d bytes", b, len(b)-i)
		}
	}
	if refusal.CodeOf(decode(append(bytes.Clone(b), 0))) == 0 {
		t.Errorf("%x is taken with a byte behind it", b)
	}
}

// TestFurther checks that further heights are encoded as a suffix of the original format.
func TestFurther(t *testing.T) {
	for _, q := range requests() {
		b := q.Append(nil)
		q.Further = math.MaxUint8
		got, err := DecodeRequest(q.Append(nil))
		if err != nil || !reflect.DeepEqual(got, q) || !bytes.Equal(q.Append(nil), append(b, 255)) {
			t.Errorf("%+v, %v, want %+v", got, err, q)
		}
	}
	one := answers()[1]
	all := answers()[1]
	for range math.MaxUint8 {
		all.Further = append(all.Further, *one)
	}
	if got, err := DecodeAnswer(all.Append(nil)); err != nil || !reflect.DeepEqual(got, all) {
		t.Errorf("%+v, %v, want %+v", got, err, all)
	}
	all.Further = all.Further[:2]
	b := all.Append(nil)
	for i := len(one.Append(nil)) + 1; i < len(b); i++ {
		if _, err := DecodeAnswer(b[:i]); refusal.CodeOf(err) == 0 {
			t.Fatalf("it is taken without its last %d bytes", len(b)-i)
		}
	}
}

// TestLimits checks that a request has between one and MaxQuestions questions.
func TestLimits(t *testing.T) {
	for n, ok := range map[int]bool{0: false, 1: true, MaxQuestions: true, MaxQuestions + 1: false} {
		q := &Request{Height: 1, Logs: make([]Log, n/2), Trees: make([]Tree, n-n/2)}
		if _, err := DecodeRequest(q.Append(nil)); (err == nil) != ok {
			t.Errorf("%d questions: %v", n, err)
		}
	}
}

// FuzzDecode checks that each input is either refused or re-encodes to the same bytes.
func FuzzDecode(f *testing.F) {
	for _, q := range requests() {
		f.Add(q.Append(nil))
	}
	for _, a := range answers() {
		f.Add(a.Append(nil))
		f.Add((&Answer{Units: a.Units, Parts: a.Parts, Further: []Answer{*a}}).Append(nil))
	}
	f.Fuzz(func(t *testing.T, b []byte) {
		if q, err := DecodeRequest(b); err == nil && !bytes.Equal(q.Append(nil), b) {
			t.Errorf("another encoding of %+v", q)
		}
		if a, err := DecodeAnswer(b); err == nil && !bytes.Equal(a.Append(nil), b) {
			t.Errorf("another encoding of %+v", a)
		}
		if w, err := DecodeHeaderChain(b); err == nil && !bytes.Equal(w.Append(nil), b) {
			t.Errorf("another encoding of %+v", w)
		}
	})
}
