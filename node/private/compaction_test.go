package private

import (
	"bytes"
	"context"
	"errors"
	"fmt"
	"log/slog"
	"maps"
	"strings"
	"testing"
	"time"

	"weir/app"
	"weir/ledger/store"
	"weir/node/session"
)

// host is the Network of a peer. What it appends is in a block at once.
type host struct {
	*peer
	tamper func(*entry) // changes what is appended, if it is set
}

func (h host) Snapshot() *app.Snapshot { return h.w.app.Snapshot() }
func (h host) ActsFor(org string) bool { return org == h.org }
func (host) CatchingUp() bool          { return false }

func (h host) Append(org string, rows session.Rows) func(context.Context) error {
	e := entry{
		kind: entryKind(rows.Cols[columnKind].Datum(0).I), org: org,
		epoch: uint32(rows.Cols[columnEpoch].Datum(0).I),
	}
	for i := range rows.N {
		e.data = append(e.data, rows.Cols[columnData].Datum(i).S...)
	}
	if h.tamper != nil {
		h.tamper(&e)
	}
	h.w.append(e)
	h.w.block(0)
	return func(context.Context) error { return nil }
}

// compact runs a step of a peer's compactor, and returns what that has logged.
func (p *peer) compact(tamper func(*entry)) string {
	p.w.t.Helper()
	var log bytes.Buffer
	c := &Compactor{
		Chain: NewChain(p.w.t.Context(), p.Follower, host{p, tamper},
			slog.New(slog.NewTextHandler(&log, nil))),
		Scratch: func(use func(store.KV) error) error { return use(store.NewMemory()) },
		Execute: func(_ context.Context, org, statement string) error {
			p.w.must(org, statement)
			return nil
		},
	}
	if err := errors.Join(p.step(), c.step()); err != nil {
		p.w.t.Fatal(err)
	}
	return log.String()
}

// erase makes a snapshot due.
func (p *peer) erase(others ...*peer) {
	n := len(p.results)
	p.must(fmt.Sprintf("CREATE STREAM alpha.s%d (note text)", n), others...)
	p.must(fmt.Sprintf("DO $$BEGIN INSERT INTO alpha.s%d VALUES ('forget me'); END$$", n), others...)
	p.must(fmt.Sprintf("ERASE FROM alpha.s%d WHERE weir_offset = 0", n), others...)
	for before := p.at.Erased; p.at.Erased == before; {
		p.w.append(entry{kind: kindTick, org: p.org})
		p.w.now = p.w.now.Add(24 * time.Hour)
		p.w.settle(append(others, p)...)
	}
}

// decrypted returns all transactions that the network still has.
func (p *peer) decrypted() (all string) {
	src := p.w.source()
	for i := src.log.Kept().From; i < src.log.Size(); i++ {
		for _, e := range must(src.entries(i)) {
			content, _ := p.key(e.epoch).open(&e)
			all += string(content)
		}
	}
	return all
}

func TestErasureShortensTheStream(t *testing.T) {
	w := newDatabase(t, "MEMBERS 'alpha, beta' OBSERVERS 'gamma'", "alpha", "beta", "gamma")
	alpha, beta, observer := w.peer("alpha"), w.peer("beta"), w.peer("gamma")
	w.settle(alpha, beta, observer)
	alpha.must("CREATE TABLE alpha.t (n bigint)", beta)
	alpha.must("INSERT INTO alpha.t SELECT generate_series(1, 1000)", beta)
	if alpha.compact(nil); alpha.at.Offered != 0 {
		t.Fatal("a snapshot is published without a reason")
	}
	w.newSecret("beta")
	w.settle(alpha, beta)
	alpha.erase(beta)
	alpha.compact(nil)
	if alpha.compact(nil); w.db().Base != 0 || !strings.Contains(alpha.decrypted(), "forget me") {
		t.Fatal("one member has shortened the stream")
	}
	beta.compact(nil)
	if w.db().Base == 0 || w.db().Erased == 0 || strings.Contains(alpha.decrypted(), "forget me") {
		t.Fatalf("the erased row is still in the stream: %+v", w.db())
	}

	// A restart, a lost disk without the replaced key, an observer that was away, and a newcomer.
	alpha.start()
	w.secrets["beta"] = w.secrets["beta"][1:]
	beta = w.peer("beta")
	if err := observer.step(); !errors.Is(err, ErrBehind) {
		t.Fatal(err)
	}
	observer = w.peer("gamma")
	for _, org := range []string{"alpha", "beta", "delta"} {
		w.must(org, "ALTER DATABASE db MEMBERS 'alpha, beta, delta' OBSERVERS 'gamma'")
	}
	others := []*peer{beta, observer, w.peer("delta")}
	w.settle(append(others, alpha)...)
	alpha.must("INSERT INTO alpha.t VALUES (0)", others...)
	for _, p := range others {
		if got := p.count("t"); len(got) != 1001 || !maps.Equal(got, alpha.count("t")) {
			t.Errorf("%s has %d rows", p.org, len(got))
		}
	}
	r := must(Replay(t.Context(), w.app.Snapshot(), "db", beta.keyring, store.NewMemory()))
	if r.Base == 0 || [32]byte(r.AppHash) != w.hashes[r.Height] || r.Height != alpha.at.Newest-1 {
		t.Errorf("the audit finds %+v", r)
	}

	// Nodes that have started from a snapshot confirm the next.
	first := w.db().Base
	alpha.erase(others...)
	for _, p := range append([]*peer{alpha, alpha}, others...) {
		p.compact(nil)
	}
	if w.db().Base <= first {
		t.Errorf("the second snapshot is not confirmed: %+v", w.db())
	}
}

// TestErasureNeedsNoFurtherWrites lets an idle database rid its stream of erased rows.
func TestErasureNeedsNoFurtherWrites(t *testing.T) {
	for _, c := range []struct{ secret, erase string }{
		{"in the table", "ERASE FROM alpha.p WHERE id = 1"},
		{"in the table", "ERASE FROM alpha.p WHERE id = 1; DROP TABLE alpha.p CASCADE"},
		{"in the stream", "ERASE FROM alpha.s WHERE weir_offset = 0 WITHIN '7d'; DROP STREAM alpha.s"},
	} {
		w, alpha, beta := newPair(t)
		for _, statement := range append([]string{
			"CREATE TABLE alpha.p (id int PRIMARY KEY, note text) WITH (history = true)",
			"CREATE MATERIALIZED VIEW alpha.v AS SELECT count(DISTINCT note) FROM alpha.p",
			"CREATE STREAM alpha.s (note text)",
			"DO $$BEGIN INSERT INTO alpha.s VALUES ('in the stream'); END$$",
			"INSERT INTO alpha.p VALUES (1, 'in the table')",
		}, strings.Split(c.erase, ";")...) {
			alpha.must(statement, beta)
		}
		for alpha.app.HasWorkLeft() {
			w.append(entry{kind: kindTick, org: "alpha"})
			w.settle(alpha, beta)
		}
		if err := alpha.app.Drain(); err != nil {
			t.Fatal(err)
		}
		for _, p := range []*peer{alpha, alpha, beta} {
			p.compact(nil)
		}
		if w.db().Erased == 0 || strings.Contains(alpha.decrypted(), c.secret) {
			t.Errorf("after %q, the row is still in the stream: %+v", c.erase, w.db())
		}
	}
}

func TestFalseSnapshotIsNotConfirmed(t *testing.T) {
	for name, falsify := range map[string]func(h *head, part []byte){
		"state":    func(_ *head, part []byte) { copy(part[min(len(part), 200):], "false") },
		"position": func(h *head, _ []byte) { h.Checkpoint.Position.Spent++ },
		"app hash": func(h *head, _ []byte) { h.Checkpoint.AppHash = make([]byte, 32) },
		"height":   func(h *head, _ []byte) { h.Checkpoint.Height++ },
		"key":      func(h *head, _ []byte) { h.Secrets[1] = make([]byte, keySize) },
		"chunks":   func(h *head, _ []byte) { h.Snapshot.Chunks-- },
		"parts":    func(h *head, _ []byte) { h.ID++ },
	} {
		t.Run(name, func(t *testing.T) {
			w, alpha, beta := newPair(t)
			alpha.erase(beta)
			key := alpha.key(1)
			alpha.compact(func(e *entry) {
				if e.kind == kindPart {
					part := must(key.open(e))
					unused := checkpoint{Position: &Position{}}
					falsify(&head{Checkpoint: unused, Secrets: map[uint32][]byte{}}, part)
					*e = key.seal(kindPart, "alpha", part, 0)
					return
				}
				src := w.source()
				src.decoded[0] = []entry{*e}
				h := must(readHead(src, w.db().ID, 0, func(*entry) (*epochKey, error) { return key, nil }))
				falsify(h, nil)
				*e = must(sealHead(src, key, "alpha", h))
			})
			if log := beta.compact(nil); !strings.Contains(log, `member=alpha what="a false snapshot"`) {
				t.Errorf("beta logs %q", log)
			}
			if d := w.db(); len(d.Releases) > 0 || d.Base > 0 {
				t.Errorf("beta has confirmed it: %+v", d)
			}
		})
	}
}

func TestReleaseNeedsAllMembers(t *testing.T) {
	w, _, _ := newPair(t)
	for _, c := range []struct {
		org, args, state string
		kept             uint64
	}{
		{"gamma", "'db', 2, 3, false", "42501", 0},
		{"alpha", "'other', 2, 3, false", "3D000", 0},
		{"alpha", "'db', 2, 2, false", "22023", 0},
		{"alpha", "'db', -1, 2, false", "22023", 0},
		{"alpha", "'db', 1000, 1001, false", "", 0},
		{"beta", "'db', 1000, 1001, false", "", 0}, // beyond the stream
		{"alpha", "'db', 2, 3, false", "", 0},
		{"beta", "'db', 2, 4, false", "", 0},
		{"beta", "'db', 2, 3, true", "", 0},
		{"beta", "'db', 2, 3, false", "", 2},
		{"alpha", "'db', 1, 3, false", "", 2},
		{"beta", "'db', 1, 3, false", "", 2},
	} {
		state := w.exec(c.org, c.org, "CALL release_entries("+c.args+")")
		if kept := w.source().log.Kept().From; state != c.state || kept != c.kept {
			t.Errorf("%+v: SQLSTATE %q, kept from %d", c, state, kept)
		}
	}
	if w.db().Erased != 0 {
		t.Error("a release without an erasure would delete backups")
	}
}

func TestSecondCopyOfASnapshotGetsNoVotes(t *testing.T) {
	w, alpha, beta := newPair(t)
	alpha.erase(beta)
	var sent []entry
	alpha.compact(func(e *entry) { sent = append(sent, *e) })
	alpha.compact(nil)
	beta.compact(nil)
	base := w.db().Base
	for _, e := range sent {
		w.append(e)
	}
	w.block(0)
	if alpha.compact(nil); base == 0 || alpha.at.Offered <= base || w.db().Releases != nil {
		t.Errorf("after base %d and the offer %d: %+v", base, alpha.at.Offered, w.db())
	}
}
