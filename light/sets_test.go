package light

import (
	"bytes"
	"crypto/ed25519"
	"fmt"
	"slices"
	"strings"
	"testing"
	"time"

	"weir/client/ranges"
	"weir/client/verify/comet"
)

// fakeValidators signs headers over the real network's states with two successive sets of three
// validators, whose keys the tests hold.
type fakeValidators struct {
	w             *world
	keys          map[comet.Address]ed25519.PrivateKey
	before, after comet.Set // after takes over following header 1
	other         comet.Set // never the active set
}

func newFakeValidators(t *testing.T, w *world) *fakeValidators {
	c := &fakeValidators{w: w, keys: map[comet.Address]ed25519.PrivateKey{}}
	for _, set := range []*comet.Set{&c.before, &c.after, &c.other} {
		for range 3 {
			pub, key, err := ed25519.GenerateKey(nil)
			if err != nil {
				t.Fatal(err)
			}
			v := comet.Validator{Key: [32]byte(pub), Power: 10}
			c.keys[v.Address()] = key
			*set = append(*set, v)
		}
		slices.SortFunc(*set, func(a, b comet.Validator) int {
			x, y := a.Address(), b.Address()
			return bytes.Compare(x[:], y[:])
		})
	}
	return c
}

func (c *fakeValidators) root() comet.Root {
	g := *c.w.root.Genesis
	g.Set, g.Hash = c.before, comet.Hash{1}
	return comet.Root{Genesis: &g}
}

// sign sets a header's validator hashes and signs it with set.
func (c *fakeValidators) sign(s *comet.SignedHeader, set, next comet.Set) {
	now, then := set.Hash(), next.Hash()
	s.Header.ValidatorsHash, s.Header.NextValidatorsHash = now[:], then[:]
	hash := s.Header.Hash()
	s.Commit.Height, s.Commit.BlockID.Hash = s.Header.Height, hash[:]
	s.Commit.Signatures = make([]comet.CommitSig, len(set))
	for i := range set {
		s.Commit.Signatures[i] = comet.CommitSig{
			Flag: comet.FlagCommit, Address: set[i].Address(), Time: s.Header.Time,
		}
		c.vote(s, i)
	}
}

// vote re-signs vote i with its current contents.
func (c *fakeValidators) vote(s *comet.SignedHeader, i int) {
	v := &s.Commit.Signatures[i]
	copy(v.Signature[:], ed25519.Sign(c.keys[v.Address], s.Commit.SignBytes(s.Header.ChainID, i)))
}

// way re-signs a real chain of trust with these validators.
func (c *fakeValidators) way(way *ranges.HeaderChain) {
	chain := &way.Chain
	if a := chain.Anchor; a != nil {
		hash := c.after.Hash()
		a.Next, a.Header.ValidatorsHash, a.Header.NextValidatorsHash = c.after, hash[:], hash[:]
	} else {
		link := comet.Link{SignedHeader: comet.SignedHeader{Header: chain.Final.Header}, Next: c.after}
		link.Header.Height, link.Header.Time.Seconds = 1, chain.Final.Header.Time.Seconds-60
		link.Commit.BlockID = chain.Final.Commit.BlockID
		c.sign(&link.SignedHeader, c.before, c.after)
		chain.Links = []comet.Link{link}
	}
	c.sign(&chain.Final, c.after, c.after)
}

// testSets checks headers signed by the wrong validator set, or by too few of the right one.
func testSets(t *testing.T, w *world) {
	c := newFakeValidators(t, w)
	const text = "SELECT count(*) FROM usage"
	want := w.honest(t, text)
	honest := w.headers(t, c.way)
	for name, lie := range map[string]func(chain *comet.Chain){
		"3 exactly two thirds of the power": func(chain *comet.Chain) {
			chain.Final.Commit.Signatures[1] = comet.CommitSig{Flag: comet.FlagAbsent}
		},
		"4 votes of the set before": func(chain *comet.Chain) { c.sign(&chain.Final, c.before, c.after) },
		"5 a change of the set is left out": func(chain *comet.Chain) {
			chain.Links = nil
		},
		"6 a next set that the header does not name": func(chain *comet.Chain) {
			for i := range chain.Links {
				chain.Links[i].Next = c.other
			}
			c.sign(&chain.Final, c.other, c.other)
		},
		"7 one vote at two places": func(chain *comet.Chain) {
			votes := chain.Final.Commit.Signatures
			votes[1] = votes[0]
		},
		"8 votes for nil are counted": func(chain *comet.Chain) {
			chain.Final.Commit.Signatures[1].Flag = comet.FlagNil
			c.vote(&chain.Final, 1)
		},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			bad := w.headers(t, func(way *ranges.HeaderChain) {
				c.way(way)
				lie(&way.Chain)
			})
			alone := w.light(t, c.root(), bad)
			alone.timeout = 500 * time.Millisecond
			if got, err := alone.ask(t, text); err == nil {
				t.Errorf("alone: %s", got)
			}
			if got, err := w.light(t, c.root(), bad, honest).ask(t, text); err != nil || got != want {
				t.Errorf("beside an honest node: %s, %v", got, err)
			}
		})
	}
}

// testPastBeyondTrustPeriod checks that keys that were valid only long ago cannot forge a past
// header: here they hand over to validators that the network never had.
func testPastBeyondTrustPeriod(t *testing.T, w *world) {
	c := newFakeValidators(t, w)
	g := *w.root.Genesis
	c.keys[g.Set[0].Address()], c.before = w.key, g.Set
	forger := w.headers(t, func(way *ranges.HeaderChain) {
		if way.Chain.Final.Header.Height == early {
			c.way(way)
		}
	})
	query := fmt.Sprint("SELECT count(*) FROM usage AS OF HEIGHT ", early-1)
	for url, honest := range map[string]bool{w.url: true, forger: false} {
		g := g
		n := w.light(t, comet.Root{Genesis: &g}, url)
		if _, err := n.ask(t, "SELECT 1"); err != nil {
			t.Fatal(err)
		}
		g.Time.Seconds -= 15 * 24 * 3600 // as if the light node had followed the network since then
		got, err := n.ask(t, query)
		if honest && err != nil || !honest && !strings.Contains(fmt.Sprint(err), "former validators") {
			t.Errorf("honest %v: %s, %v", honest, got, err)
		}
	}
}
