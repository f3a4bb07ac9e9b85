package private

import (
	"bytes"
	"crypto/sha256"
	"errors"
	"fmt"
	"slices"
	"strings"
	"testing"
	"time"

	"weir/app/members"
	"weir/app/tx"
	"weir/stream/catalog"
)

func newPair(t *testing.T) (w *world, alpha, beta *peer) {
	w = newDatabase(t, "MEMBERS 'alpha, beta'", "alpha", "beta")
	alpha, beta = w.peer("alpha"), w.peer("beta")
	w.settle(alpha, beta)
	alpha.must("CREATE TABLE alpha.t (n bigint)", beta)
	alpha.must("GRANT INSERT ON alpha.t TO PUBLIC", beta)
	return w, alpha, beta
}

func TestSignaturesStartNoRound(t *testing.T) {
	w, alpha, beta := newPair(t)
	before, _ := alpha.Position()
	alpha.must("INSERT INTO alpha.t VALUES (1)", beta)
	if at, _ := alpha.Position(); at.Newest != before.Newest+2 || at.Unsigned("beta") != 0 {
		t.Errorf("one write leads from header %d to %+v", before.Newest, at)
	}
	leaves := w.source().log.Size()
	w.now = w.now.Add(time.Hour)
	if w.settle(alpha, beta); w.source().log.Size() != leaves {
		t.Error("an idle database has appended entries")
	}
}

func TestMembersSignWhenAnotherHas(t *testing.T) {
	w, alpha, beta := newPair(t)
	alpha.lazy, beta.lazy = true, true
	alpha.must("INSERT INTO alpha.t VALUES (1)", beta)
	if at, _ := alpha.Position(); at.Unsigned("alpha") != 2 || at.Unsigned("beta") != 2 {
		t.Errorf("headers that nobody needs are signed: %+v", at)
	}
	alpha.lazy = false
	w.settle(alpha, beta)
	if at, _ := alpha.Position(); at.Unsigned("beta") != 0 {
		t.Errorf("beta has not answered: %+v", at)
	}
}

// A member that floods the database, and acknowledges nothing, delays the other by about the time
// that pays for one block, however long its own queue is.
func TestFloodDoesNotStarve(t *testing.T) {
	w, alpha, beta := newPair(t)
	beta.silent = true
	const flood = 400
	for range flood {
		beta.send("DO $$BEGIN LOOP END LOOP; END$$")
	}
	began := w.now
	w.settle(alpha)
	at, _ := alpha.Position()
	if unpaid := at.Spent - at.Paid; at.Members["beta"].Queued == 0 || unpaid > 2*maxUnpaid {
		t.Fatalf("the flood was not paced: %+v", at)
	}
	hash, done := alpha.send("INSERT INTO alpha.t VALUES (1)"), false
	for !done {
		w.append(entry{kind: kindTick, org: "alpha"})
		w.block(unpaidPoll)
		if err := alpha.step(); err != nil {
			t.Fatal(err)
		}
		_, done = alpha.results[hash]
	}
	if waited := w.now.Sub(began); waited > maxUnpaid/workPerMicro*time.Microsecond ||
		alpha.member("beta").Queued < flood/2 {
		t.Errorf("the write has waited %s, until the flood was down to %+v", waited, alpha.member("beta"))
	}
}

func TestLargestTransactionFits(t *testing.T) {
	w, alpha, beta := newPair(t)
	limit := int(w.db().TxBytes)
	sized := func(size int) []byte {
		text := "INSERT INTO alpha.t VALUES (1) --"
		raw := alpha.statement("alpha", "alpha", text+strings.Repeat("x", size/2))
		return alpha.statement("alpha", "alpha", text+strings.Repeat("x", size/2+size-len(raw)))
	}
	raw := sized(limit)
	if len(raw) != limit || limit+members.EntryOverhead != int(w.app.Snapshot().Params().TxBytes) {
		t.Fatalf("the transaction has %d bytes, and the limit is %d", len(raw), limit)
	}
	w.append(alpha.seal(kindTransaction, raw))
	w.append(alpha.seal(kindTransaction, sized(limit+1)))
	if w.settle(alpha, beta); beta.count("t")[1] != 1 || beta.member("alpha").Faults != 1 {
		t.Errorf("rows %v, %+v", beta.count("t"), beta.member("alpha"))
	}
}

// A key loses its power at the block of the network that drops it, also for transactions that were
// signed before.
func TestIdentitiesFollowTheNetwork(t *testing.T) {
	w, alpha, beta := newPair(t)
	insert := func(key, role string, n int) string {
		raw := beta.statement(key, role, fmt.Sprintf("INSERT INTO alpha.t VALUES (%d)", n))
		w.append(beta.seal(kindTransaction, raw))
		w.settle(alpha, beta)
		return alpha.results[sha256.Sum256(raw)]
	}
	tick := func() {
		w.append(entry{kind: kindTick, org: "beta"})
		w.settle(alpha, beta)
	}
	key := publicOf("meter")
	w.must("beta", "CREATE ROLE meters")
	w.must("beta", fmt.Sprintf("CALL add_key('meters', '%x')", key[:]))
	tick()
	for i, step := range []struct{ network, key, want string }{
		{"", "meter", ""},
		{"", "node/beta", ""},
		{"", "node/alpha", "28000"},
		{fmt.Sprintf("CALL drop_key('meters', '%x', 1)", key[:]), "meter", "28000"},
		{fmt.Sprintf("CALL add_node('beta', '%x')", sliceOf(publicOf("new"))), "node/beta", "28000"},
		{"", "new", ""},
		{fmt.Sprintf("CALL add_key('meters', '%x')", sliceOf(publicOf("next"))), "next", ""},
		{"DROP ROLE meters", "next", "28000"},
	} {
		if step.network != "" {
			w.must("beta", step.network)
		}
		if got := insert(step.key, "meters", i); got != step.want {
			t.Errorf("after %q, key %s gets %q, not %q", step.network, step.key, got, step.want)
		}
	}
}

// A statement that changed only the database's copy of a role would seem to have locked it out.
func TestRolesOfTheNetworkAreChangedThere(t *testing.T) {
	w, alpha, beta := newPair(t)
	w.must("beta", "CREATE ROLE desk")
	w.must("beta", "CREATE ROLE former")
	beta.must("CREATE ROLE here", alpha)
	w.must("beta", "DROP ROLE former")
	for _, step := range []struct{ text, want string }{
		{"ALTER ROLE desk NOLOGIN", "0A000"},
		{"ALTER ROLE desk RESET may_approve", "0A000"},
		{"DROP ROLE here, desk", "0A000"},
		{"CALL propose('ALTER ROLE alpha SET rows_per_minute = 1')", "0A000"},
		{"CALL propose('DROP ROLE alpha')", "0A000"},
		{"CALL propose('DROP ROLE alpha', at => '2027-03-01')", "0A000"},
		{"CALL propose('ALTER ROLE alpha SET shares = 3')", ""},
		{"ALTER ROLE here SET may_create = on", ""},
		{"DROP ROLE here, former", ""},
	} {
		hash := beta.send(step.text)
		w.settle(alpha, beta)
		if got, done := alpha.results[hash]; !done || got != step.want {
			t.Errorf("%s: SQLSTATE %q, want %q", step.text, got, step.want)
		}
	}
}

// A database hears of several changes at once, in which a later one must not hide the theft.
func TestStolenKeyWithdrawsApprovals(t *testing.T) {
	for _, then := range []string{"DROP ROLE desk", "ALTER ROLE desk RESET may_approve"} {
		for _, sameBlock := range []bool{false, true} {
			w, alpha, beta := newPair(t)
			w.must("beta", "CREATE ROLE desk")
			w.must("beta", "ALTER ROLE desk SET may_approve = on")
			w.must("beta", fmt.Sprintf("CALL add_key('desk', '%x')", sliceOf(publicOf("thief"))))
			alpha.must("CALL propose('CREATE ROLE j JOINT (alpha, beta)')", beta)
			beta.must("CALL vote(1, true)", alpha)
			w.append(beta.seal(kindTransaction, beta.statement("thief", "desk",
				"CALL propose('CREATE TABLE stolen (n bigint)', role => 'j')")))
			w.settle(alpha, beta)
			drop := tx.StatementOp(fmt.Sprintf("CALL drop_key('desk', '%x', 1)", sliceOf(publicOf("thief"))))
			if w.pending = append(w.pending, w.sign(w.app, w.domain, "beta", "beta", drop)); !sameBlock {
				w.block(0)
			}
			w.must("beta", then)
			alpha.must("CALL vote(2, true)", beta)
			if slices.ContainsFunc(alpha.app.Snapshot().Catalog.All(), func(r *catalog.Relation) bool {
				return r.Name == "stolen"
			}) {
				t.Errorf("%s, in the same block %t: the thief's script has run", then, sameBlock)
			}
		}
	}
}

// No round lies between the newcomer's arrival and the departure of the last founder.
func TestDatabaseIsHandedOver(t *testing.T) {
	w := newDatabase(t, "", "alpha")
	alpha := w.peer("alpha")
	w.settle(alpha)
	alpha.must("CREATE TABLE t (n bigint)")
	alpha.must("GRANT ALL ON t TO PUBLIC")
	alpha.must("INSERT INTO t VALUES (1)")
	w.must("alpha", "ALTER DATABASE db MEMBERS 'alpha, beta'")
	w.must("beta", "ALTER DATABASE db MEMBERS 'alpha, beta'")
	w.settle(alpha)
	w.must("alpha", "ALTER DATABASE db MEMBERS 'beta'")
	beta := w.peer("beta")
	w.append(entry{kind: kindTick, org: "beta"})
	w.settle(beta)
	beta.must("CREATE TABLE u (n bigint)")
	if org, _ := beta.app.OrganisationOf("beta"); beta.count("t")[1] != 1 || org != "beta" {
		t.Errorf("rows %v, organisation %q", beta.count("t"), org)
	}
}

func TestOpenScriptLeavesDatabaseIdle(t *testing.T) {
	w, alpha, beta := newPair(t)
	alpha.must("CALL propose('CREATE ROLE j JOINT (alpha, beta)')", beta)
	w.append(entry{kind: kindTick, org: "alpha"})
	w.settle(alpha, beta)
	if at, _ := alpha.Position(); at.Busy || alpha.app.HasWorkLeft() {
		t.Error("the database asks for more blocks")
	}
}

func sliceOf(key [32]byte) []byte { return key[:] }

func TestNetworkIsNotGovernedFromADatabase(t *testing.T) {
	w, alpha, beta := newPair(t)
	for _, text := range []string{
		fmt.Sprintf("CALL add_key('alpha', '%x')", sliceOf(publicOf("k"))), "CALL drop_node('alpha')",
		"CREATE DATABASE nested", "DROP DATABASE db", "CALL transfer('beta', 1)",
		"CALL propose('CALL upgrade(6, 1000)')",
	} {
		hash := alpha.send(text)
		if w.settle(alpha, beta); alpha.results[hash] != "0A000" {
			t.Errorf("%s: %q", text, alpha.results[hash])
		}
	}
}

func TestLeaverReadsNothingLater(t *testing.T) {
	w, alpha, beta := newPair(t)
	w.must("beta", "ALTER DATABASE db MEMBERS 'alpha'")
	w.settle(alpha)
	e := alpha.seal(kindTransaction, []byte("later"))
	if _, err := beta.key(1).open(&e); err == nil || e.epoch != 2 {
		t.Errorf("an entry of epoch %d opens with the first key", e.epoch)
	}
	if err := beta.step(); !errors.Is(err, ErrNoKey) {
		t.Errorf("the leaver follows: %v", err)
	}
	w.append(entry{kind: kindTick, org: "beta"})
	if w.block(0); w.last.Txs[0].Rejected == nil {
		t.Error("the leaver can append")
	}
	alpha.must("INSERT INTO alpha.t VALUES (1)")
	at, _ := alpha.Position()
	if b, missing, err := alpha.lightBlock(w.source(), at.Newest); err != nil || missing != nil ||
		b.ValidatorSet.VerifyCommit(b.ChainID, b.Commit.BlockID, b.Height, b.Commit) != nil {
		t.Errorf("the remaining member cannot sign alone: %v, %v", missing, err)
	}
}

// A node without the right key must not take a valid key for an invalid one, and go on without it.
func TestWrongKeyStopsTheNode(t *testing.T) {
	w, alpha, _ := newPair(t)
	alpha.must("INSERT INTO alpha.t VALUES (1)")
	lost := w.peer("beta")
	lost.secrets = func() []*Secret { return []*Secret{{1}} }
	if err := lost.step(); !errors.Is(err, ErrNoKey) || lost.app.Snapshot().Height() != 1 {
		t.Fatalf("with a wrong key: %v", err)
	}
	lost.secrets = func() []*Secret { return w.secrets["beta"] }
	if err := lost.step(); err != nil || lost.count("t")[1] != 1 {
		t.Fatalf("with the right key: %v", err)
	}
}

func TestObserverReadsAndDoesNotWrite(t *testing.T) {
	w := newDatabase(t, "MEMBERS 'alpha' OBSERVERS 'beta'", "alpha", "beta")
	alpha, beta := w.peer("alpha"), w.peer("beta")
	w.settle(alpha, beta)
	alpha.must("CREATE TABLE t (n bigint)", beta)
	alpha.must("GRANT ALL ON t TO beta", beta)
	alpha.must("INSERT INTO t VALUES (1)", beta)
	beta.send("INSERT INTO t VALUES (2)")
	w.settle(alpha, beta)
	at, _ := beta.Position()
	b, missing, _ := beta.lightBlock(w.source(), at.Newest)
	if rows := beta.count("t"); len(rows) != 1 || b.ValidatorSet.Size() != 1 || missing != nil {
		t.Errorf("rows %v, signers %v", rows, b.ValidatorSet)
	}
	alpha.must("CALL propose('ALTER SYSTEM SET checkpoint_blocks = 11')", beta)
	if alpha.app.Snapshot().Params().CheckpointBlocks != 11 {
		t.Error("the observer's vote is needed")
	}
}

func TestEntriesAreBoundAndPadded(t *testing.T) {
	_, alpha, beta := newPair(t)
	content := bytes.Repeat([]byte("secret"), 1000)
	e := alpha.seal(kindTransaction, content)
	if got, err := beta.key(1).open(&e); err != nil || !bytes.Equal(got, content) ||
		bytes.Contains(e.data, []byte("secret")) {
		t.Fatalf("the entry does not open, or is readable: %v", err)
	}
	for _, changed := range []entry{
		{kindSignatures, 1, "alpha", e.data},
		{kindTransaction, 1, "beta", e.data},
		{kindTransaction, 1, "alpha", e.data[:len(e.data)-1]},
		{kindTransaction, 1, "alpha", nil},
	} {
		if _, err := beta.key(1).open(&changed); err == nil {
			t.Errorf("a changed entry of kind %d from %s opens", changed.kind, changed.org)
		}
	}
	for n, want := range map[int]int{0: 256, 256: 256, 257: 272, 1000: 1024, 1_000_000: 1_015_808} {
		if got := padded(n); got != want {
			t.Errorf("%d bytes are padded to %d, not %d", n, got, want)
		}
	}
}
