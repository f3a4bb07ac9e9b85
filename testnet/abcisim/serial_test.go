package abcisim

import (
	"context"
	"crypto/ed25519"
	"flag"
	"fmt"
	"maps"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/cockroachdb/datadriven"
	"pgregory.net/rapid"

	"weir/app"
	"weir/app/auth"
	"weir/app/optimistic"
	"weir/app/tx"
	"weir/app/writeset"
	"weir/node/session"
	weirv1 "weir/proto/weir/v1"
	"weir/stream/value"
)

// TestSerial runs random explicit transactions at the three isolation levels, and autocommit
// statements, in sessions on several nodes. It replays the committed ones serially in a naive
// model. The results that the clients saw must match the model as far as their isolation level
// guarantees, and so must the final rows. Dividing the same transactions into different blocks must
// yield the same rows.
//
//	go test ./testnet/abcisim -run TestSerial -rapid.checks 10000 -rapid.seed 7
func TestSerial(t *testing.T) {
	if f := flag.Lookup("rapid.checks"); f.Value.String() == f.DefValue {
		// the default is too slow for this test
		if err := f.Value.Set("15"); err != nil {
			t.Fatal(err)
		}
		defer f.Value.Set(f.DefValue)
	}
	committed, refused := map[string]int{}, map[string]int{}
	rapid.Check(t, func(rt *rapid.T) {
		action := []string{"", "ON DELETE CASCADE", "ON DELETE SET NULL"}[below(rt, 3)]
		p := newPrograms(t, rt, action, rapid.Bool().Draw(rt, "deferred"))
		p.committed, p.refused = committed, refused
		for range 10 * (1 + below(rt, 24)) {
			p.move()
		}
		p.decide()
		if err := p.recut(); err != nil {
			rt.Fatal(err)
		}
	})
	t.Logf("committed %v, refused %v", committed, refused)
}

// programs is a set of client sessions and the network that they write to.
type programs struct {
	*Script
	rt       *rapid.T
	model    *serial
	deferred bool
	sessions []*program
	sent     []*program      // sessions whose transactions wait for a block
	states   []*app.Snapshot // states after the last few blocks, to simulate lagging nodes
	leases   session.SequenceCache

	committed, refused map[string]int // counts by isolation level, and by SQLSTATE
}

// levels lists the isolation levels, and autocommit.
var levels = []string{"READ COMMITTED", "REPEATABLE READ", "SERIALIZABLE", "AUTOCOMMIT"}

// program is a client session. It is in an explicit transaction while level is not empty.
type program struct {
	level string
	trial *optimistic.Txn
	saved *savepoint
	ops   []*weirv1.Operation // operations that COMMIT sends
	raw   []byte              // the signed transaction

	seen map[int64]int64 // values of a.n that it has read and not changed since
	past []event         // all results that it has seen, in order
}

type savepoint struct {
	mark writeset.Mark
	ops  int
}

// event is a statement with its result, a SAVEPOINT or a ROLLBACK TO.
type event struct {
	*step
	answer
	set, back bool
}

func newPrograms(t *testing.T, rt *rapid.T, action string, deferred bool) *programs {
	p := &programs{
		Script: newScript(t, &datadriven.TestData{}), rt: rt, model: newSerial(action, deferred),
		deferred: deferred,
	}
	p.SkipChecks = true // this test does its own comparison
	if out := p.Exec(serialTables(action, deferred), true); strings.Contains(out, "ERROR") {
		rt.Fatal(out)
	}
	p.states = []*app.Snapshot{p.nodes[0].app.Snapshot()}
	for range 4 {
		p.sessions = append(p.sessions, &program{})
	}
	return p
}

// move advances a random session by one step, or commits a block.
func (p *programs) move() {
	at := below(p.rt, len(p.sessions)+1)
	if at == len(p.sessions) {
		p.decide()
		return
	}
	s := p.sessions[at]
	if slices.Contains(p.sent, s) {
		return // the session is waiting for its commit
	}
	if s.level == "" {
		p.begin(s)
		return
	}
	switch do := below(p.rt, 10); {
	case do == 0:
		s.past = append(s.past, event{set: true})
		s.saved = &savepoint{s.trial.Mark(), len(s.ops)}
		s.addControl("SAVEPOINT s")
	case do == 1 && s.saved != nil:
		s.rollBackToSavepoint()
	case do <= 3:
		p.commit(s)
	default:
		p.run(s, anyStep(p.rt, s.seen))
	}
}

// begin starts an explicit transaction on the state of a possibly lagging node, or sends an
// autocommit statement.
func (p *programs) begin(s *program) {
	*s = program{level: levels[below(p.rt, len(levels))], seen: map[int64]int64{}}
	if s.level == "AUTOCOMMIT" {
		one := anyStep(p.rt, nil)
		s.past = []event{{step: one}}
		s.ops = []*weirv1.Operation{tx.StatementOp(one.text)}
		if one.reads { // reads are not sent to the network
			*s = program{}
			return
		}
		p.send(s, &weirv1.Header{Quota: p.declared(s.ops)})
		return
	}
	behind := below(p.rt, len(p.states))
	on := optimistic.FromSnapshot(p.states[len(p.states)-1-behind])
	found := s.level != "READ COMMITTED"
	var err error
	if s.trial, err = optimistic.Begin(on, p.key(), "weir", 0, found, nil); err != nil {
		p.rt.Fatal(err)
	}
}

func (p *programs) key() auth.Key { return auth.Key(p.world.owner.Public().(ed25519.PublicKey)) }

// run executes a statement in a session's explicit transaction, as a real session does.
func (p *programs) run(s *program, one *step) {
	draw := &session.VolatileSource{Cache: &p.leases, TxnID: func() uint64 { return 1 }}
	done, rej := s.trial.Run(one.text, nil, draw)
	for rej != nil {
		more, err := draw.Refill(p.t.Context(), p.lease)
		if err != nil {
			p.rt.Fatal(err)
		}
		if !more {
			break
		}
		done, rej = s.trial.Run(one.text, nil, draw)
	}
	if rej != nil {
		s.past = append(s.past, event{step: one, answer: answer{failed: rej.SQLState}})
		if s.level == "SERIALIZABLE" {
			op := tx.StatementOp(one.text)
			op.GetStatement().Shown = tx.ShownError(rej)
			tx.Bring(op.GetStatement(), draw.Used())
			s.ops = append(s.ops, op)
		}
		if s.rollBackToSavepoint(); s.saved == nil {
			*s = program{}
		}
		return
	}
	a := answer{count: done.Rows, rows: integers(done.Returned)}
	s.past = append(s.past, event{step: one, answer: a})
	s.reads(one, a)
	if one.reads && !one.holds && s.level != "SERIALIZABLE" {
		return
	}
	op := tx.StatementOp(one.text)
	op.GetStatement().Shown = done.Digest
	tx.Bring(op.GetStatement(), draw.Used())
	s.ops = append(s.ops, op)
}

// reads records which rows the client has seen.
func (s *program) reads(one *step, a answer) {
	if !one.reads {
		clear(s.seen)
		return
	}
	if strings.HasPrefix(one.text, "SELECT id, n") || one.holds {
		for _, r := range a.rows {
			s.seen[r[0]] = r[1]
		}
	}
}

// rollBackToSavepoint executes ROLLBACK TO if there is a savepoint.
func (s *program) rollBackToSavepoint() {
	if s.saved == nil {
		return
	}
	s.past = append(s.past, event{back: true})
	s.trial.Undo(s.saved.mark)
	if s.level != "SERIALIZABLE" {
		s.ops = s.ops[:s.saved.ops]
	}
	s.addControl("ROLLBACK TO s")
	clear(s.seen)
}

// addControl adds a savepoint statement to the transaction's body.
func (s *program) addControl(text string) {
	if s.level == "SERIALIZABLE" {
		s.ops = append(s.ops, tx.StatementOp(text))
	}
}

// lease reserves sequence values in a block of its own.
func (p *programs) lease(_ context.Context, sequence, count uint32) (n tx.Numbers, err error) {
	p.execs([][]byte{p.Sign([]*weirv1.Operation{tx.LeaseOp(sequence, count)}, nil)})
	if rej := p.LastBlock.Txs[0].Rejected; rej != nil {
		return n, rej
	}
	got := p.LastBlock.Txs[0].Ops[0].Returned[0]
	return tx.Numbers{
		Sequence: sequence, First: got[0].I, Count: uint32(got[1].I), Epoch: uint32(got[2].I),
	}, nil
}

// commit submits a session's transaction.
func (p *programs) commit(s *program) {
	writes := slices.ContainsFunc(s.past, func(e event) bool { return e.step != nil && !e.reads })
	if rej := s.trial.CheckDeferred(); rej != nil || !writes || len(s.ops) == 0 {
		*s = program{}
		return
	}
	p.send(s, &weirv1.Header{
		Began: uint64(s.trial.Began()), Repeatable: s.level != "READ COMMITTED",
		Quota: p.declared(s.ops),
	})
}

func (p *programs) send(s *program, h *weirv1.Header) {
	p.world.nonce++
	h.Role, h.ValidUntil, h.Nonce, h.Operations = "weir", 900, p.world.nonce, s.ops
	var err error
	if s.raw, err = tx.Sign(p.world.owner, p.world.domain, h, nil); err != nil {
		p.rt.Fatal(err)
	}
	p.sent = append(p.sent, s)
}

// execs executes a block. Some blocks get the same time as their predecessor, so that recut can
// merge them.
func (p *programs) execs(txs [][]byte) {
	if rapid.Bool().Draw(p.rt, "later") {
		p.now = p.now.Add(time.Second)
	}
	if err := p.execute(txs); err != nil {
		p.rt.Fatal(err)
	}
	if p.states = append(p.states, p.nodes[0].app.Snapshot()); len(p.states) > 3 {
		p.states = p.states[1:]
	}
}

// decide executes the pending transactions in a block, in random order, and then in the model.
func (p *programs) decide() {
	sent := rapid.Permutation(p.sent).Draw(p.rt, "order")
	txs := make([][]byte, len(sent))
	for i, s := range sent {
		txs[i] = s.raw
	}
	p.sent = nil
	p.execs(txs)
	for i, s := range sent {
		p.checkAgainstModel(s, &p.LastBlock.Txs[i])
		*s = program{}
	}
	p.compare()
}

// checkAgainstModel replays a transaction in the model if the network committed it.
func (p *programs) checkAgainstModel(s *program, res *tx.Result) {
	if s.level == "AUTOCOMMIT" {
		a := answer{}
		if res.Rejected != nil {
			a.failed = res.Rejected.SQLState
		} else {
			a.count, a.rows = res.Ops[0].Rows, integers(res.Ops[0].Returned)
		}
		s.past[0].answer = a
	} else if res.Rejected != nil {
		p.refused[res.Rejected.SQLState]++
		return
	}
	p.committed[s.level]++
	kept, saved := s.kept(), (*serial)(nil)
	for i, e := range s.past {
		switch {
		case e.set:
			saved = p.model.clone()
			continue
		case e.back:
			*p.model = *saved.clone()
			continue
		}
		lost := e.found != nil && kept[i] && p.model.parents[e.id][0] != *e.found
		if lost && s.level != "READ COMMITTED" {
			p.rt.Fatalf("a lost update:\n%s", s.transcript(i, "the row has another value"))
		}
		p.model.deferred = p.deferred && s.level != "AUTOCOMMIT"
		a := e.on(p.model, e.answer)
		if !a.equal(e.answer) && (s.level == "SERIALIZABLE" || kept[i] && (!e.reads || e.holds)) {
			p.rt.Fatalf("%s", s.transcript(i, "one after the other they give "+a.String()))
		}
	}
	if rej := p.model.checkForeignKey(); rej != "" {
		p.rt.Fatalf("a child has no parent:\n%s", s.transcript(len(s.past)-1, rej))
	}
}

// kept reports, for each event, whether it survived all ROLLBACK TO statements.
func (s *program) kept() []bool {
	out, saved := make([]bool, len(s.past)), 0
	for i, e := range s.past {
		switch {
		case e.set:
			saved = i
		case e.back:
			clear(out[saved:i])
		default:
			out[i] = true
		}
	}
	return out
}

// transcript formats the results that a session saw, up to an event.
func (s *program) transcript(to int, but string) string {
	var out strings.Builder
	fmt.Fprintf(&out, "%s\n", s.level)
	for i, e := range s.past {
		switch {
		case e.set:
			out.WriteString("  SAVEPOINT\n")
		case e.back:
			out.WriteString("  ROLLBACK TO\n")
		default:
			fmt.Fprintf(&out, "  %s\n    %s\n", e.text, e.answer)
		}
		if i == to {
			fmt.Fprintf(&out, "    %s\n", but)
		}
	}
	return out.String()
}

// compare compares the rows of all tables with the model's.
func (p *programs) compare() {
	want := p.model.tables()
	for _, table := range slices.Sorted(maps.Keys(serialOrder)) {
		got := p.Query("SELECT * FROM " + table + serialOrder[table])
		var lines strings.Builder
		for _, r := range want[table] {
			vals := make([]string, len(r))
			for i, n := range r {
				vals[i] = sqlInt(n)
			}
			lines.WriteString("  " + strings.Join(vals, " | ") + "\n")
		}
		if got != lines.String() {
			p.rt.Fatalf("%s has\n%sand should have\n%s", table, got, lines.String())
		}
	}
}

// serialOrder maps the model's tables to the ORDER BY with which they are read.
var serialOrder = map[string]string{"a": " ORDER BY id", "b": " ORDER BY id", "l": ""}

func integers(rows [][]value.Datum) [][]int64 {
	out := make([][]int64, len(rows))
	for i, r := range rows {
		out[i] = make([]int64, len(r))
		for c, d := range r {
			if out[i][c] = d.I; d.IsNull() {
				out[i][c] = null
			}
		}
	}
	return out
}
