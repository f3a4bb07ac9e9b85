package private

import (
	"crypto/sha256"
	"errors"
	"flag"
	"fmt"
	"math/rand/v2"
	"slices"
	"testing"
	"time"

	"weir/internal/canon"
)

var (
	firstSeed = flag.Uint64("private.seed", 0, "the first seed of TestSimulation")
	seeds     = flag.Uint64("private.seeds", 1, "its number of seeds")
)

// simulationKinds are the events that the default seeds must contain.
var simulationKinds = []string{
	"usage", "erasures", "changed tariffs", "replacements", "rebuilds", "closings", "proofs",
	"statements", "adjustments in statements", "crashes", "lost disks",
}

// simulation runs a database whose member gamma is dishonest. Nodes crash, lose their disks and
// fall behind, beta replaces its key, delta joins, gamma is removed, and the stream is shortened.
type simulation struct {
	*world
	billing
	r      *rand.Rand
	counts map[string]int
	honest []*peer
	gamma  *peer
	away   map[*peer]int // steps for which a node is cut off
	writes map[[32]byte]int64
	seen   []entry // of all members, for gamma to replay
}

// TestSimulation checks that all nodes compute the same hashes, that every write is applied exactly
// once, that only the dishonest member is named, and that the bills equal a model. See doc.go.
func TestSimulation(t *testing.T) {
	counts := map[string]int{}
	for seed := *firstSeed; seed < *firstSeed+*seeds; seed++ {
		t.Run(fmt.Sprint(seed), func(t *testing.T) {
			s := &simulation{
				world: newDatabase(t, "MEMBERS 'alpha, beta, gamma'", "alpha", "beta", "gamma"),
				r:     rand.New(rand.NewPCG(seed, 0)), counts: counts, away: map[*peer]int{},
				writes: map[[32]byte]int64{},
			}
			s.run()
		})
	}
	t.Log(counts)
	for _, kind := range simulationKinds {
		if counts[kind] == 0 && *firstSeed == 0 {
			t.Errorf("no seed has %s", kind)
		}
	}
}

func (s *simulation) run() {
	s.begin()
	s.steps(40)
	s.newSecret("beta")
	s.steps(30)
	for _, org := range allOrgs {
		s.must(org, "ALTER DATABASE db MEMBERS 'alpha, beta, gamma, delta'")
	}
	s.falseHandover()
	s.honest = append(s.honest, s.peer("delta"))
	s.steps(40)
	s.check(true)
	for _, org := range []string{"alpha", "beta", "delta"} {
		s.must(org, "ALTER DATABASE db MEMBERS 'alpha, beta, delta'")
	}
	s.gamma = nil
	s.steps(20)
	s.check(false)
	s.shorten()
	s.steps(30)
	s.check(false)
}

func (s *simulation) begin() {
	alpha, beta := s.peer("alpha"), s.peer("beta")
	s.honest, s.gamma = []*peer{alpha, beta}, s.peer("gamma")
	s.equivocate()
	s.settle(alpha, beta, s.gamma)
	alpha.must("CALL propose('ALTER SYSTEM SET checkpoint_blocks = 11')", beta, s.gamma)
	beta.must("CALL vote(1, true)", alpha, s.gamma)
	alpha.must("CREATE TABLE alpha.t (n bigint)", beta, s.gamma)
	alpha.must("GRANT INSERT ON alpha.t TO PUBLIC", beta, s.gamma)
	s.install(alpha, beta, s.gamma)
}

func (s *simulation) shorten() {
	alpha := s.honest[0]
	alpha.erase(s.honest[1:]...)
	alpha.compact(nil)
	for _, p := range s.honest {
		p.compact(nil)
	}
	if s.db().Base == 0 {
		s.t.Fatalf("the stream is whole: %+v", s.db())
	}
}

func (s *simulation) steps(n int) {
	for range n {
		for _, p := range s.honest {
			s.act(p)
		}
		if s.gamma != nil {
			if err := s.gamma.step(); err != nil {
				s.t.Fatal(err)
			}
			s.misbehave()
		}
		if s.r.IntN(12) == 0 {
			s.now = s.now.Add(time.Duration(s.r.IntN(30)) * time.Hour)
		}
		s.block(time.Duration(s.r.IntN(300)) * time.Millisecond)
	}
}

func (s *simulation) act(p *peer) {
	if s.away[p]--; s.away[p] > 0 {
		return
	}
	switch s.r.IntN(25) {
	case 0, 1:
		s.counts["crashes"]++
		p.crash(s.r)
	case 2:
		s.away[p] = s.r.IntN(15)
	case 3:
		if s.r.IntN(3) == 0 {
			s.counts["lost disks"]++
			*p = *s.peer(p.org)
			p.start() // for the new disk, with callbacks that refer to p
		}
	}
	if err := p.step(); errors.Is(err, ErrAwaitingKeys) {
		return
	} else if err != nil {
		s.t.Fatal(err)
	}
	if at, _ := p.Position(); at.Members[p.org].Mirrored && at.Unsigned(p.org) < at.Newest {
		s.operate(p)
		for range s.r.IntN(4) {
			n := int64(len(s.writes))
			raw := p.statement(p.org, p.org, fmt.Sprintf("INSERT INTO alpha.t VALUES (%d)", n))
			e := p.seal(kindTransaction, raw)
			s.writes[sha256.Sum256(raw)], s.seen = n, append(s.seen, e)
			for range 1 + s.r.IntN(8)/7 { // as after a lost answer
				s.append(e)
			}
		}
	}
}

func (s *simulation) noise(n int) []byte {
	b := make([]byte, s.r.IntN(n))
	for i := range b {
		b[i] = byte(s.r.Uint32())
	}
	return b
}

// equivocate publishes a key that gives alpha another one than the other members.
func (s *simulation) equivocate() {
	e := s.epoch()
	wraps := newWraps(s.registry(), e)
	copy(wraps, newWraps(s.registry(), e)[:wrapSize])
	s.append(entry{kindKey, e.Epoch, "gamma", wraps})
}

// falseHandover has gamma publish a key that has lost the race, and hand only that to the newcomer.
func (s *simulation) falseHandover() {
	e, secret := s.epoch(), make([]byte, keySize)
	s.append(entry{kindKey, 1, "gamma", wrapAll(s.registry(), s.registry().Epoch(e.ID, 1), secret)})
	content := append(canon.AppendU32([]byte{0}, 1), secret...)
	delta := s.registry().Recipient(e.Member("delta").Signer)
	s.append(entry{kindHandover, e.Epoch, "gamma", encryptFor(delta,
		binding(e, kindHandover, "gamma"), content, rand.NewChaCha8([32]byte{}))})
}

func (s *simulation) misbehave() {
	g := s.gamma
	at, _ := g.Position()
	switch choice := s.r.IntN(9); {
	case choice == 0:
		s.append(entry{entryKind(s.r.IntN(10) - 1), uint32(s.r.IntN(5)), "gamma", s.noise(4000)})
	case choice == 1:
		s.append(g.seal(entryKind(2+s.r.IntN(2)), s.noise(300)))
	case choice == 2:
		s.equivocate()
	case choice == 3:
		height := at.Newest + 1 - int64(s.r.IntN(4))
		content := canon.AppendVarint(canon.AppendVarint(nil, s.r.Int64()), height)
		s.append(g.seal(kindSignatures, append(content, make([]byte, 64)...)))
	case choice == 4:
		for range 30 { // they declare more work than a block has
			g.send("DELETE FROM alpha.t")
		}
	case choice == 5: // a forgery of another's write
		raw := g.statement("gamma", "alpha", "INSERT INTO alpha.t VALUES (-1)")
		s.append(g.seal(kindTransaction, raw))
	case len(s.seen) == 0:
	case choice == 6:
		e := s.seen[s.r.IntN(len(s.seen))]
		e.org = "gamma"
		s.append(e)
	case choice == 7:
		e := s.seen[s.r.IntN(len(s.seen))]
		if raw, err := g.key(e.epoch).open(&e); err == nil {
			s.append(g.seal(kindTransaction, raw))
		}
	}
}

// tick asks for a block after some time, and lets the honest nodes execute and sign it.
func (s *simulation) tick(after time.Duration) {
	s.append(entry{kind: kindTick, org: "alpha"})
	s.now = s.now.Add(after)
	s.settle(s.honest...)
}

func (s *simulation) check(named bool) {
	for waiting := true; waiting; {
		s.tick(10 * time.Second)
		at, _ := s.honest[0].Position()
		waiting = at.Waiting()
	}
	s.awaitBilling()
	s.checkProofs()
	first, _ := s.honest[0].Position()
	for _, p := range s.honest {
		counts := p.count("t")
		for hash, n := range s.writes {
			if counts[n] != 1 {
				s.t.Fatalf("%s has write %d %d times, SQLSTATE %q", p.org, n, counts[n], p.results[hash])
			}
		}
		at, _ := p.Position()
		if len(counts) != len(s.writes) || at.Newest != first.Newest || at.Spent != first.Spent {
			s.t.Fatalf("%s has %d rows for %d writes, at %+v and not %+v", p.org, len(counts),
				len(s.writes), at, first)
		}
		for org, m := range at.Members {
			if dishonest := org == "gamma"; dishonest != (m.Faults > 0) || dishonest && !named {
				s.t.Errorf("%s counts %d faults of %s: %s", p.org, m.Faults, org, m.Fault)
			}
		}
		_, missing, err := p.lightBlock(s.source(), at.Newest)
		if err != nil || slices.ContainsFunc(missing, func(org string) bool { return org != "gamma" }) {
			s.t.Errorf("the newest header of %s lacks %v: %v", p.org, missing, err)
		}
	}
}
