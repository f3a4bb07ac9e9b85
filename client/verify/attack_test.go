package verify_test

import (
	"bytes"
	"testing"

	"weir/client/verify"
	"weir/client/verify/comet"
	"weir/client/verify/refusal"
)

// fork returns a proof file from a conflicting history. Its header is signed by the Byzantine
// validators 0 and 1, and by one honest validator that has not seen the other history.
func fork(t testing.TB, height int64, deceived int) []byte {
	w := newWorld(t, 30) // different rows from newWorld(t, 20)
	e := w.evidence(t, 1024, 5)
	e.Chain.Final = w.header(height, 4)
	for i := 2; i < 4; i++ {
		if i != deceived {
			e.Chain.Final.Commit.Signatures[i] = comet.CommitSig{Flag: comet.FlagAbsent}
		}
	}
	return build(t, e)
}

// TestFork shows the limit of the trust model: if two of four validators are Byzantine, both
// histories verify under genesis. Comparing the files must then detect the fork.
func TestFork(t *testing.T) {
	w := newWorld(t, 20)
	honest := w.evidence(t, 1024, 5)
	honest.Chain.Final = w.header(101, 3)
	a, b := build(t, honest), fork(t, 101, 3)
	for _, file := range [][]byte{a, b} {
		if _, err := verify.Verify(file, w.root, opts); err != nil {
			t.Fatal("with two liars of four both must hold:", err)
		}
	}
	found, err := verify.Contradiction(a, b, w.root)
	if err != nil || found == nil {
		t.Fatalf("the fork is not found: %v", err)
	}
	file := found.Append(nil)
	back, err := verify.DecodeAttack(file)
	if err != nil || !bytes.Equal(back.Append(nil), file) || back[0].Header.Height != 101 {
		t.Fatalf("%+v, %v", back, err)
	}
	if same, err := verify.Contradiction(a, a, w.root); same != nil || err != nil {
		t.Errorf("a file contradicts itself: %v, %v", same, err)
	}
	if _, err := verify.Verify(fork(t, 101, -1), w.root, opts); refusal.CodeOf(err) != refusal.Power {
		t.Errorf("two of four alone: %v", err)
	}
}

// A header names its predecessor, so it conflicts with a different header at the preceding height.
func TestForkOfNeighbours(t *testing.T) {
	w := newWorld(t, 20)
	first := w.evidence(t, 1024, 5)
	second := w.evidence(t, 1024, 5)
	second.Height, second.Chain.Final = 101, w.header(102, 4) // names no predecessor
	a, b := build(t, first), build(t, second)
	for _, order := range [][2][]byte{{a, b}, {b, a}} {
		if found, err := verify.Contradiction(order[0], order[1], w.root); err != nil || found == nil {
			t.Errorf("not found: %v", err)
		}
	}
	second.Height, second.Chain.Final = 102, w.header(103, 4)
	if found, err := verify.Contradiction(a, build(t, second), w.root); found != nil || err != nil {
		t.Errorf("headers 101 and 103 can both be true: %v, %v", found, err)
	}
}

func TestAttackRefused(t *testing.T) {
	w := newWorld(t, 20)
	x, y := comet.Signed{SignedHeader: w.header(101, 4), Set: w.set}, newWorld(t, 21).header(101, 4)
	good := verify.Attack{x, {SignedHeader: y, Set: w.set}}
	if _, err := verify.DecodeAttack(good.Append(nil)); err != nil {
		t.Fatal(err)
	}
	unsigned := good
	unsigned[1].SignedHeader = newWorld(t, 21).header(101, 2)
	for name, b := range map[string][]byte{
		"nothing": nil, "evidence": build(t, w.evidence(t, 1024, 5)),
		"the same header twice": (&verify.Attack{x, x}).Append(nil),
		"two of four signed":    unsigned.Append(nil), "more": append(good.Append(nil), 0),
	} {
		if _, err := verify.DecodeAttack(b); err == nil {
			t.Errorf("%s: accepted", name)
		}
	}
}

func FuzzDecodeAttack(f *testing.F) {
	w := newWorld(f, 20)
	a := verify.Attack{
		{SignedHeader: w.header(101, 4), Set: w.set},
		{SignedHeader: newWorld(f, 21).header(101, 4), Set: w.set},
	}
	f.Add(a.Append(nil))
	f.Fuzz(func(t *testing.T, b []byte) {
		if a, err := verify.DecodeAttack(b); err == nil && !bytes.Equal(a.Append(nil), b) {
			t.Error("a second encoding decodes")
		}
	})
}

func TestForkWithTheOldHeaderOfARenewedFile(t *testing.T) {
	w, file, _ := renewed(t)
	_, err := verify.Contradiction(file, fork(t, 101, 3), w.root)
	if refusal.CodeOf(err) != refusal.Chain {
		t.Errorf("the fork is not found: %v", err)
	}
	if found, err := verify.Contradiction(file, file, w.root); found != nil || err != nil {
		t.Errorf("a file contradicts itself: %v, %v", found, err)
	}
}
