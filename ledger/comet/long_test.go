package comet_test

import (
	"bytes"
	"maps"
	"math/rand/v2"
	"testing"

	"github.com/cometbft/cometbft/types"

	"weir/ledger/comet"
	"weir/ledger/refusal"
	"weir/ledger/wire"
)

// drift is a sequence of validator sets, each of which replaces one of seven validators.
type drift struct {
	keys signers // of all validators
	sets []*types.ValidatorSet
	root comet.Root
}

func newDrift(changes int) *drift {
	all, keys := makeSet("drift", 10, 10, 10, 10, 10, 10, 10, 10, 10, 10, 10, 10, 10, 10)
	d := &drift{keys: keys}
	for i := range changes + 1 {
		var vals []*types.Validator
		for j := range 7 {
			vals = append(vals, all.Validators[(i+j)%len(all.Validators)])
		}
		d.sets = append(d.sets, types.NewValidatorSet(vals))
	}
	d.root = comet.Root{Genesis: &comet.Genesis{
		ChainID: "weir-test", InitialHeight: 1, Set: fromSet(d.sets[0]),
	}}
	return d
}

// long returns a long link to set i, signed by each of its members whose key is in keys.
func (d *drift) long(height int64, i int, keys signers) comet.Link {
	set := d.sets[i]
	return comet.Link{
		SignedHeader: signed(makeHeader(height, set, set), set, keys), Next: fromSet(set),
	}
}

func (d *drift) final(height int64, i int) comet.SignedHeader {
	return signed(makeHeader(height, d.sets[i], d.sets[i]), d.sets[i], d.keys)
}

// without returns all keys except those of the given validators.
func (d *drift) without(vals ...*types.Validator) signers {
	keys := maps.Clone(d.keys)
	for _, v := range vals {
		delete(keys, string(v.Address))
	}
	return keys
}

// A long link may skip changes as long as more than 2/3 of the old power remains: two of seven, but
// not three.
func TestLongLink(t *testing.T) {
	d := newDrift(4)
	chain := comet.Chain{
		Links: []comet.Link{d.long(20, 2, d.keys), d.long(40, 4, d.keys)}, Final: d.final(50, 4),
	}
	relied, err := chain.Verify(&d.root)
	if err != nil || len(relied) != 3 || relied[1].From != 20 ||
		relied[0].Last.Seconds != 1_700_000_020 {
		t.Fatalf("%+v, %v", relied, err)
	}
	if !chain.Long() || (&comet.Chain{Final: chain.Final}).Long() {
		t.Error("the chain does not know whether it has long links")
	}
	chain.Links = []comet.Link{d.long(30, 3, d.keys)} // 4 of 7 remain
	chain.Final = d.final(50, 3)
	_, err = chain.Verify(&d.root)
	wantCode(t, err, refusal.Power)
}

// longForgeries lists attacks by a holder of some keys, but not of 2/3 of any set.
var longForgeries = map[string]struct {
	forge func(d *drift, c *comet.Chain)
	want  refusal.Code
}{
	"the new set alone": {func(d *drift, c *comet.Chain) {
		thieves, keys := makeSet("thieves", 10, 10, 10)
		h := makeHeader(20, thieves, thieves)
		c.Links = []comet.Link{{SignedHeader: signed(h, thieves, keys), Next: fromSet(thieves)}}
		c.Final = signed(makeHeader(30, thieves, thieves), thieves, keys)
	}, refusal.Power},
	"2/3 of the old set, not of the new one": {func(d *drift, c *comet.Chain) {
		// Five of seven old keys, in a set whose dominant new validator does not sign.
		mixed := append([]*types.Validator(nil), d.sets[0].Copy().Validators[:5]...)
		great, _ := makeSet("great", 100)
		set := types.NewValidatorSet(append(mixed, great.Validators...))
		c.Links = []comet.Link{{
			SignedHeader: signed(makeHeader(20, set, set), set, d.keys), Next: fromSet(set),
		}}
		c.Final = signed(makeHeader(30, set, set), set, d.keys)
	}, refusal.Power},
	"exactly 2/3 of the old power": {func(d *drift, c *comet.Chain) {
		old, keys := makeSet("three", 10, 10, 10)
		d.root.Genesis.Set = fromSet(old)
		set := types.NewValidatorSet(old.Copy().Validators[:2])
		c.Links = []comet.Link{{
			SignedHeader: signed(makeHeader(20, set, set), set, keys), Next: fromSet(set),
		}}
		c.Final = signed(makeHeader(30, set, set), set, keys)
	}, refusal.Power},
	"new powers for old keys": {func(d *drift, c *comet.Chain) {
		old := d.sets[0].Copy()
		grown := []*types.Validator{
			types.NewValidator(old.Validators[0].PubKey, 1000),
			types.NewValidator(old.Validators[1].PubKey, 1000),
		}
		set := types.NewValidatorSet(grown)
		c.Links = []comet.Link{{
			SignedHeader: signed(makeHeader(20, set, set), set, d.keys), Next: fromSet(set),
		}}
		c.Final = signed(makeHeader(30, set, set), set, d.keys)
	}, refusal.Power},
	"a key twice": {func(d *drift, c *comet.Chain) {
		l := &c.Links[0]
		l.Next = append(l.Next[:1:1], l.Next...)
		sum := l.Next.Hash()
		l.Header.ValidatorsHash, l.Header.NextValidatorsHash = sum[:], sum[:]
	}, refusal.Set},
	"a shortened commit": {func(d *drift, c *comet.Chain) {
		l := &c.Links[0]
		for i := range l.Commit.Signatures {
			if i < 3 || i >= 5 {
				l.Commit.Signatures[i] = comet.CommitSig{Flag: comet.FlagAbsent}
			}
		}
	}, refusal.Power},
	"its header names another next set": {func(d *drift, c *comet.Chain) {
		set := d.sets[2]
		h := makeHeader(20, set, d.sets[3])
		c.Links[0] = comet.Link{SignedHeader: signed(h, set, d.keys), Next: fromSet(set)}
	}, refusal.Set},
	"other validators beside its header": {func(d *drift, c *comet.Chain) {
		c.Links[0].Next = fromSet(d.sets[1])
	}, refusal.Set},
	"a vote for no block": {func(d *drift, c *comet.Chain) {
		c.Links[0].Commit.Signatures[0].Flag = comet.FlagNil
	}, refusal.Signature},
	"time runs back": {func(d *drift, c *comet.Chain) {
		c.Links = []comet.Link{c.Links[0], d.long(19, 3, d.keys)}
		c.Final = d.final(30, 3)
	}, refusal.Root},
	"another chain": {func(d *drift, c *comet.Chain) {
		h := makeHeader(20, d.sets[2], d.sets[2])
		h.ChainID = "other"
		c.Links[0].SignedHeader = signed(h, d.sets[2], d.keys)
	}, refusal.Chain},
	"it changes nothing": {func(d *drift, c *comet.Chain) {
		c.Links = append([]comet.Link{d.long(10, 0, d.keys)}, c.Links...)
	}, refusal.Malformed},
}

func TestLongLinkForged(t *testing.T) {
	for name, c := range longForgeries {
		t.Run(name, func(t *testing.T) {
			d := newDrift(3)
			chain := comet.Chain{
				Links: []comet.Link{d.long(20, 2, d.keys)}, Final: d.final(30, 2),
			}
			if _, err := chain.Verify(&d.root); err != nil {
				t.Fatal(err)
			}
			c.forge(d, &chain)
			_, err := chain.Verify(&d.root)
			wantCode(t, err, c.want)
		})
	}
}

// Validators that have left cannot sign for the new set. If one remaining validator does not sign,
// two changes are too many.
func TestLongLinkOldKeysSilent(t *testing.T) {
	d := newDrift(2)
	both := d.sets[2].Validators[0]
	for _, v := range d.sets[2].Validators {
		if d.sets[0].HasAddress(v.Address) {
			both = v
		}
	}
	link := d.long(20, 2, d.without(both)) // 6 of 7 of the new set, 4 of 7 of the old one
	chain := comet.Chain{Links: []comet.Link{link}, Final: d.final(30, 2)}
	_, err := chain.Verify(&d.root)
	wantCode(t, err, refusal.Power)
}

// TestLongLinkBytes flips bytes of a chain with a long link, and checks that no mutation verifies.
func TestLongLinkBytes(t *testing.T) {
	d := newDrift(2)
	chain := comet.Chain{Links: []comet.Link{d.long(20, 2, d.keys)}, Final: d.final(30, 2)}
	b := chain.Append(nil)
	rng := rand.New(rand.NewPCG(3, 4))
	for range 1000 {
		m := bytes.Clone(b)
		m[rng.IntN(len(m))] ^= byte(1 + rng.IntN(255))
		r := wire.NewReader(m)
		c := comet.DecodeChain(r)
		if r.Done() != nil {
			continue
		}
		if _, err := c.Verify(&d.root); err == nil {
			t.Error("a changed byte was accepted")
		}
	}
}

// FuzzChainVerify mutates a chain with a long link, and checks that no different final header
// verifies.
func FuzzChainVerify(f *testing.F) {
	d := newDrift(2)
	chain := comet.Chain{Links: []comet.Link{d.long(20, 2, d.keys)}, Final: d.final(30, 2)}
	f.Add(chain.Append(nil))
	want := chain.Final.Header.Hash()
	f.Fuzz(func(t *testing.T, b []byte) {
		r := wire.NewReader(b)
		c := comet.DecodeChain(r)
		if r.Done() != nil {
			return
		}
		if _, err := c.Verify(&d.root); err == nil && c.Final.Header.Hash() != want {
			t.Error("another header was accepted")
		}
	})
}
