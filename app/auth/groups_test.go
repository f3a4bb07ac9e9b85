package auth

import (
	"fmt"
	"testing"

	"weir/app/tx"
	"weir/internal/bitset"
)

func TestLimitOfGroupsCountsIndirectOnes(t *testing.T) {
	st := mapState{}
	g := &Memberships{direct: map[string][]string{}}
	for i := range MaxGroups + 1 { // a chain that grows at its far end
		g.edited = map[string]bool{}
		g.Set(fmt.Sprint("r", i+1), fmt.Sprint("r", i), true)
		_, err := g.Save(st, func(int) {})
		groups, _ := Groups(st, "r0")
		if i < MaxGroups && (err != nil || len(groups) != i+1) {
			t.Fatalf("after %d grants: %v, %v", i+1, groups, err)
		}
		if rej := tx.AsReject(err); i == MaxGroups && (rej == nil || rej.SQLState != "54000") {
			t.Errorf("above the limit: %v", err)
		}
	}
}

func TestGrantOfColumnsHasOneEncoding(t *testing.T) {
	const want = "\x84\x00\x00\x02\x01\x02\x00\x01\x08"
	e := entry{rights: Delete, columns: Columns{Select: bitset.Of(0, 9), Update: bitset.Of(3)}}
	back, err := decodeEntry([]byte(want))
	if string(e.encode()) != want || err != nil || back.columns != e.columns || back.rights != Delete {
		t.Errorf("encoded as %x, decoded as %v, %v", e.encode(), back, err)
	}
	for _, bad := range []string{
		"\x84\x00\x00", "\x84\x00\x00\x00\x00\x00", "\x84\x00\x00\x02\x01\x00\x00\x00",
		"\x04" + want[1:], want + "\x00", want[:len(want)-1],
	} {
		if _, err := decodeEntry([]byte(bad)); err == nil {
			t.Errorf("%x was accepted", bad)
		}
	}
}
