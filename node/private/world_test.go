package private

import (
	"cmp"
	"crypto/ed25519"
	"crypto/sha256"
	"encoding/json"
	"fmt"
	"math/rand/v2"
	"slices"
	"strings"
	"testing"
	"time"

	abci "github.com/cometbft/cometbft/abci/types"

	"weir/app"
	"weir/app/auth"
	"weir/app/members"
	"weir/app/registry"
	"weir/app/tx"
	"weir/app/units"
	"weir/ledger/comet"
	"weir/ledger/store"
	weirv1 "weir/proto/weir/v1"
	"weir/protocol"
	"weir/stream/catalog"
	"weir/stream/row"
	"weir/stream/value"
)

var allOrgs = []string{"alpha", "beta", "gamma", "delta"}

// world is a network whose blocks the test makes, with the database db.
type world struct {
	t       *testing.T
	app     *app.App
	kv      *store.Memory
	genesis auth.Genesis
	domain  tx.Domain
	now     time.Time
	nonce   uint64
	pending [][]byte
	last    *app.Committed
	lanes   map[string]tx.Spec
	secrets map[string][]*Secret
	// hashes has the app hash of each block of db that any node has executed.
	hashes map[int64][32]byte
	// executed, if set, is called when the first node has executed a block of db.
	executed func(*app.Snapshot, *app.Committed)
}

func keyOf(name string) ed25519.PrivateKey {
	seed := sha256.Sum256([]byte(name))
	return ed25519.NewKeyFromSeed(seed[:])
}

func publicOf(name string) auth.Key { return auth.Key(keyOf(name).Public().(ed25519.PublicKey)) }

func must[T any](v T, err error) T {
	if err != nil {
		panic(err)
	}
	return v
}

// newWorld founds a network in which each organisation has the admin key of its name, and a node.
func newWorld(t *testing.T) *world {
	g := auth.Genesis{ProtocolVersion: protocol.Newest, Parameters: auth.DefaultParameters()}
	for _, org := range allOrgs {
		g.Gateways = append(g.Gateways, auth.Gateway{Node: org, Key: publicOf("node/" + org)})
		g.Roles = append(g.Roles, auth.Role{
			Name: org, Rights: []string{"CREATE", "GOVERN"}, Gateways: []string{org},
			Keys: []auth.RoleKey{{Key: publicOf(org), Writers: []string{"*"}, Admin: true}},
		})
	}
	state := must(json.Marshal(g))
	w := &world{
		t: t, domain: tx.Domain{ChainID: "test", GenesisHash: sha256.Sum256(state)},
		now: time.Unix(1_800_000_000, 0), lanes: map[string]tx.Spec{}, secrets: map[string][]*Secret{},
		hashes: map[int64][32]byte{}, kv: store.NewMemory(), genesis: g,
	}
	w.start(state)
	return w
}

var soleValidator = []members.Founder{{Key: publicOf("validator"), Power: 1, Node: "alpha"}}

// start makes the first block of a chain.
func (w *world) start(state []byte) {
	w.app = must(app.New(app.Config{
		Domain: w.domain, Store: w.kv, OnCommit: func(c *app.Committed) { w.last = c },
		Founders: soleValidator,
	}))
	must(w.app.InitChain(w.t.Context(),
		&abci.RequestInitChain{ChainId: w.domain.ChainID, AppStateBytes: state}))
	w.block(0)
}

// foundSuccessor continues the network without its last organisation.
func (w *world) foundSuccessor() {
	g, n := w.genesis, len(allOrgs)-1
	g.Roles, g.Gateways, w.now = g.Roles[:n], g.Gateways[:n], w.now.Add(time.Microsecond)
	r := must(w.app.ExecuteRecovery("successor", w.now, &g, soleValidator))
	g.Predecessor = &auth.Predecessor{RecoveredAppHash: fmt.Sprintf("%x", r.AppHash)}
	state := must(json.Marshal(g))
	w.domain = tx.Domain{ChainID: "successor", GenesisHash: sha256.Sum256(state)}
	w.start(state)
}

// newDatabase returns a world in which all organisations have keys, and those of orgs share db.
func newDatabase(t *testing.T, options string, orgs ...string) *world {
	w := newWorld(t)
	for _, org := range allOrgs {
		w.newSecret(org)
	}
	for _, org := range orgs {
		w.must(org, "CREATE DATABASE db "+options)
	}
	return w
}

func (w *world) newSecret(org string) {
	s := Secret(sha256.Sum256(fmt.Append(nil, org, len(w.secrets[org]))))
	w.secrets[org] = append(w.secrets[org], &s)
	w.must(org, s.Identity(org).Registration())
}

// block makes a block of the pending transactions, some time after the last.
func (w *world) block(after time.Duration) {
	w.now = w.now.Add(max(after, time.Millisecond))
	height := int64(1)
	if s := w.app.Snapshot(); s != nil {
		height = s.Height() + 1
	}
	hash := sha256.Sum256(fmt.Append(nil, height))
	must(w.app.FinalizeBlock(w.t.Context(),
		&abci.RequestFinalizeBlock{Txs: w.pending, Height: height, Time: w.now, Hash: hash[:]}))
	must(w.app.Commit(w.t.Context(), &abci.RequestCommit{}))
	w.pending = nil
}

// sign signs for a role with the key of a name, for the state of a.
func (w *world) sign(
	a *app.App, d tx.Domain, key, role string, op *weirv1.Operation, payload ...[]byte,
) []byte {
	w.nonce++
	h := &weirv1.Header{
		Role: role, Nonce: w.nonce, ValidUntil: uint64(a.Snapshot().Height() + 900),
		Operations: []*weirv1.Operation{op},
	}
	if op.GetStatement() != nil {
		h.Quota = 100_000
	}
	if strings.HasPrefix(op.GetStatement().GetSql(), "CALL") { // it may run a script
		h.Quota = 500_000
	}
	return must(tx.Sign(keyOf(key), d, h, payload))
}

// exec runs a statement in the next block, and returns its SQLSTATE if it is rejected.
func (w *world) exec(key, role, text string) string {
	w.pending = append(w.pending, w.sign(w.app, w.domain, key, role, tx.StatementOp(text)))
	w.block(0)
	if rej := w.last.Txs[len(w.last.Txs)-1].Rejected; rej != nil {
		w.t.Log(text[:min(len(text), 80)], rej)
		return rej.SQLState
	}
	return ""
}

func (w *world) must(org, text string) {
	w.t.Helper()
	if state := w.exec(org, org, text); state != "" {
		w.t.Fatalf("%s: %s", text, state)
	}
}

func (w *world) registry() registry.Registry { return registryOf(w.app.Snapshot()) }
func (w *world) db() *registry.Database      { return w.registry().Database("db") }
func (w *world) epoch() *comet.Database      { return w.registry().Epoch(w.db().ID, w.db().Epoch) }
func (w *world) source() *source {
	return must(newSource(w.app.Snapshot(), w.db().Stream))
}

// append adds an entry to the next block.
func (w *world) append(e entry) {
	rows, last := e.rows(w.db().Stream), w.lanes[e.org]
	spec := tx.Spec{
		Relation: rows.Relation, SchemaVersion: 1, Writer: "w", Rows: uint32(rows.N),
		FirstSeq: max(1, last.FirstSeq+uint64(last.Rows)), Payload: row.EncodePayload(rows.Cols, rows.N),
	}
	if last.Rows > 0 {
		spec.Previous = sha256.Sum256(last.Payload)
	}
	w.lanes[e.org] = spec
	raw := w.sign(w.app, w.domain, e.org, e.org, tx.AppendOp(spec), spec.Payload)
	w.pending = append(w.pending, raw)
}

// peer is the node of an organisation.
type peer struct {
	*Follower
	w       *world
	org     string
	kv      *store.Memory
	outbox  outbox
	silent  bool // it sends nothing by itself
	lazy    bool // it signs only when that is needed
	secrets func() []*Secret
	results map[[32]byte]string // the SQLSTATE of each transaction that it has executed
}

func (w *world) peer(org string) *peer {
	p := &peer{w: w, org: org, kv: store.NewMemory(), results: map[[32]byte]string{}}
	p.secrets = func() []*Secret { return w.secrets[org] }
	p.start()
	return p
}

func (p *peer) domain() tx.Domain {
	first := p.w.registry().Epoch(p.w.db().ID, 1)
	return tx.Domain{ChainID: first.ChainID(), GenesisHash: first.Hash}
}

func (p *peer) start() {
	a := must(app.New(app.Config{
		Domain: p.domain(), Derived: true, Store: p.kv, OnCommit: p.committed,
		Wants: func([32]byte) bool { return true },
	}))
	known := map[*Secret]*Identity{}
	p.outbox, p.Follower = outbox{}, must(NewFollower(p.w.db(), a, p.kv,
		func(org string, signer auth.Key) *Identity {
			for _, s := range p.secrets() {
				if known[s] == nil {
					known[s] = s.Identity(p.org)
				}
				if org == p.org && known[s].Signer() == signer {
					return known[s]
				}
			}
			return nil
		}))
}

func (p *peer) committed(c *app.Committed) {
	hash, seen := p.w.hashes[c.Height]
	if seen && hash != c.AppHash {
		p.w.t.Fatalf("%s diverges in block %d", p.org, c.Height)
	}
	if len(c.Panics) > 0 {
		p.w.t.Fatalf("block %d: %+v", c.Height, c.Panics)
	}
	if p.w.hashes[c.Height] = c.AppHash; !seen && p.w.executed != nil {
		p.w.executed(p.app.Snapshot(), c)
	}
	for _, r := range c.Txs {
		if state, seen := p.results[r.Hash]; !seen || state != "" {
			p.results[r.Hash] = cmp.Or(r.Rejected, &tx.Reject{}).SQLState
		}
	}
}

// crash loses a random part of what the store has not synced.
func (p *peer) crash(r *rand.Rand) {
	p.kv = p.kv.Crash(r.IntN(p.kv.Unsynced() + 1))
	p.start()
}

// step follows the stream, and sends what is due.
func (p *peer) step() error {
	if err := p.Advance(p.w.t.Context(), p.w.app.Snapshot()); err != nil || p.silent {
		return err
	}
	for _, e := range must(p.outbox.due(p.Follower, p.w.source(), p.w.epoch(), p.org, !p.lazy)) {
		p.w.append(e)
	}
	return nil
}

// settle makes blocks until the peers send nothing more.
func (w *world) settle(peers ...*peer) {
	w.t.Helper()
	for range 1000 {
		w.block(0)
		var stalled error
		for _, p := range peers {
			stalled = cmp.Or(p.step(), stalled)
		}
		if len(w.pending) == 0 {
			if stalled != nil {
				w.t.Fatal(stalled)
			}
			return
		}
	}
	w.t.Fatal("the database does not come to rest")
}

func (p *peer) statement(key, role, text string) []byte {
	return p.w.sign(p.app, p.domain(), key, role, tx.StatementOp(text))
}

// seal encrypts with the newest key that the peer has.
func (p *peer) seal(kind entryKind, content []byte) entry {
	for epoch := p.w.db().Epoch; ; epoch-- {
		if key := p.key(epoch); key != nil {
			return key.seal(kind, p.org, content, int(p.db.TxBytes))
		}
	}
}

// send appends a statement of the peer's organisation, and returns its hash.
func (p *peer) send(text string) [32]byte {
	raw := p.statement(p.org, p.org, text)
	p.w.append(p.seal(kindTransaction, raw))
	return sha256.Sum256(raw)
}

// must runs a statement to its end.
func (p *peer) must(text string, others ...*peer) {
	p.w.t.Helper()
	hash := p.send(text)
	p.w.settle(append(others, p)...)
	if state, done := p.results[hash]; !done || state != "" {
		p.w.t.Fatalf("%s: executed %t, SQLSTATE %q", text, done, state)
	}
}

// count returns how often a table of one bigint has each value.
func (p *peer) count(table string) map[int64]int {
	s, counts := p.app.Snapshot(), map[int64]int{}
	all := s.Catalog.All()
	def := all[slices.IndexFunc(all, func(r *catalog.Relation) bool { return r.Name == table })]
	shape := must(row.NewShape(def.Growth()))
	s.Version.Reader(units.RowsOf(def)).Scan(nil, nil, func(_, entry []byte) bool {
		var values []value.Datum
		if _, values, _ = shape.DecodeEntry(entry); values != nil {
			counts[values[0].I]++
		}
		return true
	})
	return counts
}

func (p *peer) member(org string) Member {
	at, _ := p.Position()
	return at.Members[org]
}
