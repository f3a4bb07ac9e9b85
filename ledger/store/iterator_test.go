package store

import (
	"errors"
	"fmt"
	"slices"
	"strings"
	"testing"
)

// visit walks over all entries with an iterator.
func visit(p *Pebble, back bool) (got []string, err error) {
	it, err := p.Iterate(nil, nil, back)
	if err != nil {
		return nil, err
	}
	for ; it.Valid(); it.Next() {
		got = append(got, string(it.Key())+"="+string(it.Value()))
	}
	_ = it.Close() // it says what Error says
	return got, it.Error()
}

// TestIterateOverDamage walks over a store whose tables have a damaged block each, in both
// directions: it ends with an error, never as if the entries behind were not there.
func TestIterateOverDamage(t *testing.T) {
	fs := files{}.mount(t)
	p, err := OpenPebbleWith("ledger", "d", small(fs))
	if err != nil {
		t.Fatal(err)
	}
	var want []string
	var b Batch
	for i := range scriptKeys {
		value := fmt.Sprintf("%0999d", i)
		b.Set(scriptKey(i), []byte(value))
		want = append(want, string(scriptKey(i))+"="+value)
	}
	if err := errors.Join(p.Write(&b, true), p.db.(*pebbleDB).db.Flush()); err != nil {
		t.Fatal(err)
	}
	for _, back := range []bool{false, true} {
		if got, err := visit(p, back); err != nil || !slices.Equal(got, want) {
			t.Errorf("back %v: %d entries, %v", back, len(got), err)
		}
		slices.Reverse(want)
	}
	if err := p.Close(); err != nil {
		t.Fatal(err)
	}
	disk := readFiles(t, fs)
	for name, b := range disk {
		if strings.HasSuffix(name, ".sst") {
			b[len(b)/2] ^= 1
		}
	}
	for _, back := range []bool{false, true} {
		if p, err = OpenPebbleWith("ledger", "d", small(disk.mount(t))); err != nil {
			t.Fatal(err)
		}
		if got, err := visit(p, back); !errors.Is(err, ErrDamaged) || len(got) == len(want) {
			t.Errorf("back %v over a damaged block: %d entries, %v", back, len(got), err)
		}
	}
}
