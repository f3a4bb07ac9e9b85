package store

import (
	"errors"
	"fmt"
	"strings"
	"testing"
)

// A node deletes the remains of an unfinished checkpoint when it starts. Damage in them failed its
// compactions at every start, while weir fsck and weir doctor --mend found nothing.
func TestDamageBelowARangeDeletionIsFound(t *testing.T) {
	fs := files{}.mount(t)
	p, err := OpenPebbleWith("ledger", "d", small(fs))
	if err != nil {
		t.Fatal(err)
	}
	bulk := p.Bulk()
	for i := range 1000 {
		err = errors.Join(err, bulk.Set(fmt.Appendf(nil, "k%04d", i), fmt.Appendf(nil, "%0300d", i)))
	}
	var b Batch
	b.DeleteRange([]byte("k0001"), []byte("k0999"))
	if err := errors.Join(err, bulk.Commit(), p.Write(&b, true), p.Close()); err != nil {
		t.Fatal(err)
	}
	disk, stop := readFiles(t, fs), errors.New("stop")
	for _, want := range []error{nil, ErrDamaged} {
		o := small(disk.mount(t))
		o.ReadOnly = true
		if p, err = OpenPebbleWith("ledger", "d", o); err != nil {
			t.Fatal(err)
		}
		if err := p.Scan(nil, nil, func(_, _ []byte) error { return nil }); err != nil {
			t.Fatalf("a scan should skip the damage: %v", err)
		}
		if err := p.Verify(func() error { return nil }); !errors.Is(err, want) {
			t.Errorf("got %v, want %v", err, want)
		}
		if err := errors.Join(p.Verify(func() error { return stop }), p.Close()); !errors.Is(err, stop) {
			t.Errorf("stopped: %v", err)
		}
		for name, b := range disk {
			if strings.HasSuffix(name, ".sst") {
				b[len(b)/2] ^= 1
			}
		}
	}
}
