package verify_test

import (
	"bytes"
	"math/rand/v2"
	"strings"
	"testing"
	"time"

	"weir/app/headertree"
	"weir/app/units"
	"weir/client/verify"
	"weir/client/verify/comet"
	"weir/client/verify/refusal"
	"weir/ledger/tree"
)

// above adds a header tree that includes old to the world's state, and returns the link to old from
// header 201.
func (w *world) above(t testing.TB, old *comet.Header) *verify.Above {
	t.Helper()
	headers := &headertree.Tree{}
	hash := func(h uint64) headertree.Hash {
		if h == uint64(old.Height) {
			return headertree.Hash(old.Hash())
		}
		return headertree.Hash{byte(h)}
	}
	for h := uint64(1); h <= 200; h++ {
		headers.Add(h, hash(h))
	}
	var node func(level int, index uint64) (headertree.Hash, error)
	node = func(level int, index uint64) (headertree.Hash, error) {
		if level == 0 {
			return headertree.Leaf(hash(1 + index)), nil
		}
		l, _ := node(level-1, 2*index)
		r, _ := node(level-1, 2*index+1)
		return headertree.Join(l, r), nil
	}
	meta := units.System(units.KindMeta)
	w.put(t, meta, []tree.Change{
		{Key: units.MetaChain, Value: []byte("weir-test")},
		{Key: units.MetaHeaders, Value: headers.Append(nil)},
	})
	a := &verify.Above{Chain: comet.Chain{Final: w.header(201, 4)}}
	var err error
	if a.Path, err = headers.Path(uint64(old.Height), node); err != nil {
		t.Fatal(err)
	}
	if a.Units, err = w.top.ProveUnits(meta); err != nil {
		t.Fatal(err)
	}
	a.Leaf = w.leaf(t, units.MetaHeaders)
	return a
}

// renewed returns a proof file of height 100 that is anchored to header 201.
func renewed(t testing.TB) (*world, []byte, *verify.Above) {
	w := newWorld(t, 20)
	e := w.evidence(t, 1024, 5)
	a := w.above(t, &e.Chain.Final.Header)
	back, err := verify.DecodeAbove(a.Append(nil))
	if err != nil || !bytes.Equal(back.Append(nil), a.Append(nil)) {
		t.Fatal("codec:", err)
	}
	file, err := verify.Renew(build(t, e), back)
	if err != nil {
		t.Fatal(err)
	}
	return w, file, a
}

// A renewed proof file verifies under genesis, under a current header and under its own header.
// Renewal adds about a kilobyte.
func TestOldHeader(t *testing.T) {
	w, file, a := renewed(t)
	e, err := verify.Decode(file)
	if err != nil {
		t.Fatal(err)
	}
	top := e.Chain.Final.Header
	own := e.Old.Header
	for name, root := range map[string]comet.Root{
		"genesis": w.root, "today": {Height: top.Height, Hash: top.Hash()},
		"its own": {Height: own.Height, Hash: own.Hash()},
	} {
		rep, err := verify.Verify(file, root, opts)
		if err != nil || len(rep.Answer.Rows) != 2 || rep.HeaderHash != own.Hash() || rep.Height != 100 {
			t.Errorf("%s: %+v, %v", name, rep, err)
			continue
		}
		text := strings.Join(rep.ReliedOn(), "\n")
		if (len(rep.Relied) > 0) != (name == "genesis") ||
			strings.Contains(text, "header tree of") != (name != "its own") {
			t.Errorf("%s: %s", name, text)
		}
	}
	way := len(a.Units) + len(a.Leaf) + 32*len(a.Path)
	if t.Log("the way down has", way, "bytes"); way > 2000 {
		t.Errorf("the way down to a header has %d bytes", way)
	}
	again, err := verify.Renew(file, a)
	if err != nil || !bytes.Equal(again, file) {
		t.Errorf("renewed twice: %v", err)
	}
}

// TestOldKeys tests a long-range attack, in which an attacker with all keys of an old validator set
// signs a different header for that period. The forgery does not verify under a current header.
func TestOldKeys(t *testing.T) {
	w := newWorld(t, 20)
	e := w.evidence(t, 1024, 5)
	a := w.above(t, &e.Chain.Final.Header)
	forged := newWorld(t, 21) // the same keys, different rows
	f := forged.evidence(t, 1024, 5)
	if _, err := verify.Verify(build(t, f), w.root, opts); err != nil {
		t.Fatal("the forged evidence is well made, but:", err)
	}
	file, err := verify.Renew(build(t, f), a)
	if err != nil {
		t.Fatal(err)
	}
	top := a.Chain.Final.Header
	for _, root := range []comet.Root{w.root, {Height: top.Height, Hash: top.Hash()}} {
		_, err = verify.Verify(file, root, opts)
		wantCode(t, err, refusal.Proof)
	}
}

// leaf proves a key of the metadata unit.
func (w *world) leaf(t testing.TB, key []byte) []byte {
	t.Helper()
	k, err := w.units[units.System(units.KindMeta)].ProveKey(key)
	if err != nil {
		t.Fatal(err)
	}
	b, err := k.AppendBinary(nil)
	if err != nil {
		t.Fatal(err)
	}
	return b
}

func TestOldHeaderRefused(t *testing.T) {
	for name, c := range map[string]struct {
		change func(w *world, e *verify.Evidence)
		want   refusal.Code
	}{
		"no path":        {func(_ *world, e *verify.Evidence) { e.Old.Path = nil }, refusal.Proof},
		"another height": {func(_ *world, e *verify.Evidence) { e.Old.Header.Height++ }, refusal.Proof},
		"not older": {func(_ *world, e *verify.Evidence) {
			e.Old.Header = e.Chain.Final.Header
		}, refusal.Height},
		"another chain": {func(_ *world, e *verify.Evidence) {
			e.Old.Header.ChainID = "other"
		}, refusal.Chain},
		"another leaf": {func(w *world, e *verify.Evidence) {
			e.Old.Leaf = w.leaf(t, units.MetaChain)
		}, refusal.Proof},
		"other units": {func(w *world, e *verify.Evidence) {
			e.Old.Units, _ = w.top.ProveUnits(verify.CatalogUnit())
		}, refusal.Proof},
		"two signatures": {func(w *world, e *verify.Evidence) {
			e.Chain.Final = w.header(201, 2)
		}, refusal.Power},
	} {
		w, file, _ := renewed(t)
		e, err := verify.Decode(file)
		if err != nil {
			t.Fatal(err)
		}
		c.change(w, e)
		_, err = verify.Verify(build(t, e), w.root, opts)
		if t.Run(name, func(t *testing.T) { wantCode(t, err, c.want) }); err == nil {
			t.Error(name)
		}
	}
}

// TestOldHeaderBytes flips bytes of a renewed file. Under a current header, either the answer is
// unchanged or the file is refused.
func TestOldHeaderBytes(t *testing.T) {
	_, file, a := renewed(t)
	top := a.Chain.Final.Header
	root := comet.Root{Height: top.Height, Hash: top.Hash()}
	want, err := verify.Verify(file, root, opts)
	if err != nil {
		t.Fatal(err)
	}
	rng := rand.New(rand.NewPCG(5, 6))
	for range 3000 {
		m := bytes.Clone(file)
		m[rng.IntN(len(m))] ^= byte(1 + rng.IntN(255))
		got, err := verify.Verify(m, root, opts)
		if err == nil && (got.HeaderHash != want.HeaderHash || len(got.Answer.Rows) != 2) {
			t.Fatal("a changed byte gives another answer")
		}
	}
}

// The format bits specify which sections a file has, and unknown formats are refused.
func TestFormatBits(t *testing.T) {
	w, file, _ := renewed(t)
	if file[8] != verify.FormatOld {
		t.Errorf("format %d", file[8])
	}
	for _, format := range []byte{0, verify.FormatLong | verify.FormatOld, 128} {
		m := bytes.Clone(file)
		m[8] = format
		if _, err := verify.Verify(m, w.root, opts); err == nil {
			t.Errorf("format %d is accepted", format)
		}
	}
}

// The assumptions are complete sentences, and names from the genesis file cannot imitate other
// text.
func TestReliedOn(t *testing.T) {
	w := newWorld(t, 20)
	w.root.Genesis.Time = comet.Time{Seconds: 1_600_000_000}
	w.root.Genesis.Names = []string{"alpha", "be ta\nproven", "c", "d", "e", "f", "g", "h", "i", "j"}
	now := time.Unix(1_700_000_101, 0).Add(412 * 24 * time.Hour)
	rep, err := verify.Verify(build(t, w.evidence(t, 1024, 5)), w.root, verify.Options{Now: now})
	if err != nil {
		t.Fatal(err)
	}
	text := strings.Join(rep.ReliedOn(), "\n")
	for _, want := range []string{
		"13 September 2020: 4 validators (alpha, \"be ta\\nproven\", c, d, e, f, g, h, 2 more)\n",
		"no change of validators since\n",
		"header 101 of 14 November 2023, 22:15 UTC: 4 of 4 validators signed",
		"more than 2/3 of the keys of 412 days ago could have forged this: compare 101:",
	} {
		if !strings.Contains(text, want) {
			t.Errorf("%q is missing in\n%s", want, text)
		}
	}
}
