package execute_test

import (
	"bytes"
	"crypto/ed25519"
	"fmt"
	"slices"
	"strings"
	"testing"
	"time"

	"weir/app/link"
	"weir/app/replicated"
	"weir/app/tx"
	"weir/ledger"
	"weir/ledger/comet"
	weirv1 "weir/proto/weir/v1"
	"weir/protocol"
	"weir/testnet/abcisim"
)

// validators are the keys of a set, in its order.
type validators []ed25519.PrivateKey

func newValidators(seed byte, n int) (v validators) {
	for i := range n {
		v = append(v, ed25519.NewKeyFromSeed(append(make([]byte, 29), seed, byte(i), byte(i>>8))))
	}
	slices.SortFunc(v, func(a, b ed25519.PrivateKey) int {
		set := validators{a, b}.set()
		x, y := set[0].Address(), set[1].Address()
		return bytes.Compare(x[:], y[:])
	})
	return v
}

func (v validators) set() (s comet.Set) {
	for _, key := range v {
		s = append(s, comet.Validator{Key: [32]byte(key[32:]), Power: 1})
	}
	return s
}

func (v validators) hash() []byte {
	h := v.set().Hash()
	return h[:]
}

func (v validators) sign(h comet.Header) comet.SignedHeader {
	hash := h.Hash()
	c := comet.Commit{
		Height: h.Height, BlockID: comet.BlockID{Hash: hash[:], PartsTotal: 1, PartsHash: hash[:]},
	}
	for i, member := range v.set() {
		c.Signatures = append(c.Signatures,
			comet.CommitSig{Flag: comet.FlagCommit, Address: member.Address(), Time: h.Time})
		c.Signatures[i].Signature = [64]byte(ed25519.Sign(v[i], c.SignBytes(h.ChainID, i)))
	}
	return comet.SignedHeader{Header: h, Commit: c}
}

// source is the real state machine of a network, with headers that the test signs.
type source struct {
	*abcisim.Script
	name    string
	keys    validators
	anchor  comet.Anchor
	changes []comet.Link
	headers map[int64]comet.SignedHeader
	pruned  bool // past versions are not available
}

func newSource(t *testing.T, name, sql string, args ...string) *source {
	return asSource(abcisim.SingleNode(t, args...), name, sql)
}

// asSource runs sql in a network that has executed a block.
func asSource(x *abcisim.Script, name, sql string) *source {
	s := &source{
		Script: x, name: name, keys: newValidators(name[0], 4), headers: map[int64]comet.SignedHeader{},
	}
	s.anchor = comet.Anchor{Header: s.header(s.keys).Header, Next: s.keys.set()}
	s.MustExec(sql)
	return s
}

// header returns the header that signs the newest state.
func (s *source) header(next validators) comet.SignedHeader {
	height, hash := s.Height()+1, s.Snapshot().AppHash()
	if _, signed := s.headers[height]; !signed {
		s.headers[height] = s.keys.sign(comet.Header{
			VersionBlock: comet.BlockProtocol, VersionApp: uint64(s.Snapshot().Rules().Version()),
			ChainID: s.name, Height: height, Time: comet.Time{Seconds: now(s.Script).Unix() + 1},
			ValidatorsHash: s.keys.hash(), NextValidatorsHash: next.hash(), AppHash: hash[:],
		})
	}
	return s.headers[height]
}

func now(x *abcisim.Script) time.Time { return time.UnixMicro(x.LastBlock.TimeMicros).UTC() }

func (s *source) replaceValidators(next validators) {
	s.Block(nil)
	s.changes, s.keys = append(s.changes, comet.Link{SignedHeader: s.header(next), Next: next.set()}),
		next
	s.Block(nil)
}

func (s *source) trust() string {
	return fmt.Sprintf("'%d:%s'", s.anchor.Header.Height, s.anchor.Header.Hash())
}

func (s *source) server() string {
	return "CREATE SERVER " + s.name + " FOREIGN DATA WRAPPER weir OPTIONS (trust " + s.trust() + ")"
}

func (s *source) answer(q *link.Request) *link.Message {
	s.T().Helper()
	past := func(header int64) *ledger.Version {
		if v, err := s.App().Ledger().At(uint64(header - 1)); err == nil && !s.pruned {
			return v
		}
		return nil
	}
	v, final := past(q.Pass), s.headers[q.Pass]
	if v == nil {
		v, final = s.Snapshot().Version, s.header(s.keys)
	}
	id := q.Source
	if id == 0 {
		id = s.RelationID(q.Name)
	}
	def, _ := link.Definition(v, id)
	m, err := link.Prove(v, func() *ledger.Version { return past(q.Base) }, def, q)
	if err != nil {
		s.T().Fatal(err)
	}
	if m.Chain.Final = final; q.Anchor {
		m.Chain.Anchor = &s.anchor
	}
	for _, c := range s.changes {
		if c.Header.Height > q.Trust && c.Header.Height < final.Header.Height {
			m.Chain.Links = append(m.Chain.Links, c)
		}
	}
	return m
}

// reader is a network that imports. Its two nodes must agree on every block.
type reader struct {
	*abcisim.Script
	rows int // in a piece
}

func newReader(t *testing.T, sql string, sources ...*source) *reader {
	r := &reader{abcisim.Restarting(t, protocol.Newest), link.MaxRows}
	for _, s := range sources {
		r.MustExec(s.server())
	}
	r.MustExec(sql)
	return r
}

func (r *reader) begin(relation string, s *source) *link.Import {
	r.T().Helper()
	snap := r.Snapshot()
	i, rej := link.Begin(
		func(u ledger.Unit) link.Reader { return replicated.NewOverlay(snap.Version.Reader(u)) },
		snap.Catalog.Find(relation), s.name, r.LastBlock.TimeMicros)
	if rej != nil {
		r.T().Fatal(rej)
	}
	return i
}

func (r *reader) request(relation string, s *source) *link.Request {
	r.T().Helper()
	return r.begin(relation, s).Request(r.rows, 1<<20)
}

// submit imports a message in a block that is no older than the source's.
func (r *reader) submit(relation string, s *source, m *link.Message) *tx.Reject {
	r.Advance(max(0, now(s.Script).Sub(now(r.Script))))
	b := m.Encode()
	r.DeclaredWork = 1_000_000
	r.Block([][]byte{r.Sign([]*weirv1.Operation{tx.ImportOp(r.RelationID(relation), s.name, b)}, b)})
	r.DeclaredWork = 0
	return r.LastBlock.Txs[0].Rejected
}

// step imports one piece.
func (r *reader) step(relation string, s *source) *link.Link {
	r.T().Helper()
	if rej := r.submit(relation, s, s.answer(r.request(relation, s))); rej != nil {
		r.T().Fatal(rej)
	}
	return r.begin(relation, s).Link
}

// sync imports until the link has reached the source's newest state, or is paused.
func (r *reader) sync(relation string, s *source) (l *link.Link) {
	r.T().Helper()
	for s.Block(nil); l == nil || l.State == link.Copying || l.State == link.Active &&
		l.Height <= s.Height(); {
		l = r.step(relation, s)
	}
	return l
}

func (r *reader) expectEqual(own string, s *source, other string) {
	r.T().Helper()
	if got, want := r.Query(own), s.Query(other); got != want || strings.Contains(got, "ERROR") {
		r.T().Fatalf("%s gives\n%.1500s\nbut the source has\n%.1500s", own, got, want)
	}
}

func contains(t *testing.T, got any, want string) {
	t.Helper()
	if !strings.Contains(fmt.Sprint(got), want) {
		t.Errorf("got %v, want %q", got, want)
	}
}

// linkProblems returns what the status of a relation says about its links.
func linkProblems(x *abcisim.Script, relation string) string {
	status, _ := x.Snapshot().Status(x.RelationID(relation))
	return strings.Join(status.Imports().Problems, "; ")
}
