package tx

import (
	"testing"
	"time"

	weirv1 "weir/proto/weir/v1"
)

// TestStamp checks that Stamp finds a nonce, that the bytes, the verified transaction and the
// header agree on the stamp, and that the search can be stopped.
func TestStamp(t *testing.T) {
	for _, want := range []int{0, 1, 8, 13} {
		h := testHeader(StatementOp("abc"))
		h.Signer = testKey(1)[KeySize:]
		if !Stamp(h, testDomain(), want, func() bool { return false }) {
			t.Fatal("no nonce")
		}
		raw := mustSign(t, h)
		got, err := Decode(raw, DefaultLimits())
		if err != nil {
			t.Fatal(err)
		}
		if err := Verify(got, testDomain()); err != nil {
			t.Fatal(err)
		}
		if got.Stamp < want || got.Stamp != StampOf(raw, testDomain(), DefaultLimits()) {
			t.Errorf("the stamp has %d bits, want %d", got.Stamp, want)
		}
	}
	if Stamp(testHeader(StatementOp("abc")), testDomain(), 255, func() bool { return true }) {
		t.Error("a stamp of 255 bits")
	}
	if StampOf([]byte("nonsense"), testDomain(), DefaultLimits()) != 0 {
		t.Error("nonsense has a stamp")
	}
}

// BenchmarkStamp measures how many nonces one core tries per second.
func BenchmarkStamp(b *testing.B) {
	tried, begun := 0, time.Now()
	for b.Loop() {
		h := &weirv1.Header{
			Signer: make([]byte, KeySize), Role: "visitors", ValidUntil: 1 << 20,
			Operations: []*weirv1.Operation{StatementOp("INSERT INTO notes VALUES (1, 'hello')")},
		}
		asked := 0 // the first poll comes immediately
		Stamp(h, Domain{ChainID: "network-0123456789abcdef"}, 255, func() bool {
			asked++
			return asked > 16
		})
		tried += (asked - 1) << 16
	}
	b.ReportMetric(float64(tried)/time.Since(begun).Seconds()/1e6, "million/s")
}
