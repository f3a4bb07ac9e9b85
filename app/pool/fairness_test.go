package pool

import (
	stded25519 "crypto/ed25519"
	"crypto/sha256"
	"fmt"
	"testing"

	"weir/app/tx"
	weirv1 "weir/proto/weir/v1"
	"weir/protocol"
)

// sqlOf returns a transaction with one statement that declares the given work.
func sqlOf(t *testing.T, role string, nonce, work uint64) []byte {
	t.Helper()
	seed := sha256.Sum256([]byte(role))
	raw, err := tx.Sign(stded25519.NewKeyFromSeed(seed[:]), tx.Domain{ChainID: "c"}, &weirv1.Header{
		Role: role, ValidUntil: 100, Nonce: nonce, Quota: work,
		Operations: []*weirv1.Operation{tx.StatementOp("DELETE FROM t")},
	}, nil)
	if err != nil {
		t.Fatal(err)
	}
	if got := tx.RoleOf(raw); got != role {
		t.Fatalf("the role is %q, not %q", got, role)
	}
	return raw
}

func blockOf(work, height uint64, version uint32) *Block {
	return NewBlock(mapState{}, height, BlockLimits{
		Bytes: 1 << 20, Work: work, Transactions: 100, Tx: tx.LimitsOf(protocol.For(version)),
	})
}

// TestOneBodyKeepsNobodyOut covers a role that is always first with a transaction that declares a
// full block of work. Both it and the other roles get into every second block.
func TestOneBodyKeepsNobodyOut(t *testing.T) {
	const all = 10_000
	for height := uint64(1); height <= 6; height++ {
		candidates := [][]byte{sqlOf(t, "greedy", height, all-1)}
		for i := range uint64(5) {
			candidates = append(candidates, sqlOf(t, "modest", 10*height+i, 0))
		}
		chosen, err := Select(open, blockOf(all, height, 2), candidates, 0, nil)
		if err != nil {
			t.Fatal(err)
		}
		if err := CheckProposal(open, blockOf(all, height, 2), chosen); err != nil {
			t.Error(err)
		}
		got := fmt.Sprint(tx.RoleOf(chosen[0]), " ", len(chosen))
		if want := []string{"greedy 1", "modest 5"}[height%2]; got != want {
			t.Errorf("height %d has %s, want %s", height, got, want)
		}
	}
}

// TestRequestsGetTheRoomThatWritesLeave uses a request for an attested answer that fills a block.
func TestRequestsGetTheRoomThatWritesLeave(t *testing.T) {
	const all = 10_000
	key := stded25519.NewKeyFromSeed(make([]byte, stded25519.SeedSize))
	request, err := tx.Sign(key, tx.Domain{ChainID: "c"}, &weirv1.Header{
		Role: "reader", ValidUntil: 100, Nonce: 1, Quota: all - 1,
		Operations: []*weirv1.Operation{tx.StatementOp(tx.AttestationMarker + "TABLE t")},
	}, nil)
	if err != nil {
		t.Fatal(err)
	}
	decode := func(raw []byte) (*tx.Tx, error) {
		return tx.Decode(raw, tx.LimitsOf(protocol.For(protocol.Newest)))
	}
	got := ""
	for height := uint64(1); height <= 2*requestsFirstEvery; height++ {
		candidates := [][]byte{request, sqlOf(t, "writer", 1, 0)}
		chosen, err := Select(decode, blockOf(all, height, protocol.Newest), candidates, 0, nil)
		if err != nil || len(chosen) != 1 {
			t.Fatal(len(chosen), err)
		}
		got += tx.RoleOf(chosen[0])[:1]
	}
	if want := "wwwwwwwrwwwwwwwr"; got != want {
		t.Errorf("got %s, want %s", got, want)
	}
}

// TestTurns checks that roles take turns, and that each role's transactions keep their order.
func TestTurns(t *testing.T) {
	var candidates [][]byte
	for i, role := range []string{"a", "a", "a", "b", "c", "b"} {
		candidates = append(candidates, sqlOf(t, role, uint64(i), 0))
	}
	for height, want := range map[uint64]string{0: "a0 b3 c4 a1 b5 a2 ", 1: "b3 c4 a0 b5 a1 a2 "} {
		got := ""
		for _, raw := range fairOrder(candidates, height, nil) {
			body, err := open(raw)
			if err != nil {
				t.Fatal(err)
			}
			got += fmt.Sprint(tx.RoleOf(raw), body.Header.GetNonce(), " ")
		}
		if got != want {
			t.Errorf("at height %d %s, want %s", height, got, want)
		}
	}
	if tx.RoleOf(candidates[0][:80]) != "" {
		t.Error("half a header has a role")
	}
}

// TestDeclaredWorkOfBlocks checks the boundary of a block's work limit. Version 1 has no declared
// work, and counts only the operation.
func TestDeclaredWorkOfBlocks(t *testing.T) {
	txs := [][]byte{sqlOf(t, "a", 1, 5000), sqlOf(t, "b", 1, 0)}
	const sum = 5000 + 1 + tx.UndeclaredWork + 1
	wantCode(t, CheckProposal(open, blockOf(sum, 1, 2), txs), 0)
	wantCode(t, CheckProposal(open, blockOf(sum-1, 1, 2), txs), tx.CodeBlockWork)
	first := func(raw []byte) (*tx.Tx, error) { return tx.Decode(raw, tx.LimitsOf(protocol.For(1))) }
	wantCode(t, CheckProposal(first, blockOf(1, 1, 1), txs[1:]), 0)
	wantCode(t, CheckProposal(first, blockOf(1, 1, 1), txs[:1]), tx.CodeQuota)
}

// twoOrgs has the organisation a, with roles a1 and a2, and the organisation b, with two of the
// three shares.
type twoOrgs struct{}

func (twoOrgs) Org(role string) string { return role[:1] }
func (twoOrgs) Parts(org string) int   { return map[string]int{"a": 1, "b": 2}[org] }
func (o twoOrgs) Of(org string, limit uint64) uint64 {
	return limit * uint64(o.Parts(org)) / 3
}

// TestOrganisationsTakeTurns checks that having many roles does not increase an organisation's
// share.
func TestOrganisationsTakeTurns(t *testing.T) {
	var candidates [][]byte
	for i, role := range []string{"a1", "a1", "a2", "a3", "b", "b", "b"} {
		candidates = append(candidates, sqlOf(t, role, uint64(i), 0))
	}
	got := ""
	for _, raw := range fairOrder(candidates, 0, twoOrgs{}) {
		got += tx.RoleOf(raw) + " "
	}
	if want := "a1 b b a2 b a3 a1 "; got != want {
		t.Errorf("%s, want %s", got, want)
	}
}

// TestPartsOfThePool checks that an organisation can fill exactly its share of the mempool, without
// affecting the others.
func TestPartsOfThePool(t *testing.T) {
	lim := DefaultLimits()
	lim.Transactions = 6
	p := New(lim, tx.LimitsOf(protocol.For(2)), mapState{}, 1)
	p.Divide(twoOrgs{})
	offer := func(role string, nonce uint64) error {
		body, err := open(sqlOf(t, role, nonce, 0))
		if err != nil {
			t.Fatal(err)
		}
		_, err = p.Check(body)
		return err
	}
	for i := range uint64(6) {
		want := uint32(0)
		if i >= 2 {
			want = tx.CodePoolFull
		}
		wantCode(t, offer("a1", i), want)
	}
	for i := range uint64(4) {
		wantCode(t, offer("b", i), 0)
	}
	wantCode(t, offer("b", 4), tx.CodePoolFull)
	if err := p.Advance(mapState{}, 2); err != nil {
		t.Fatal(err)
	}
	wantCode(t, offer("a2", 9), tx.CodePoolFull)
}

// byInitial groups roles into organisations by their first letter.
type byInitial struct{}

func (byInitial) Org(role string) string           { return role[:1] }
func (byInitial) Parts(string) int                 { return 1 }
func (byInitial) Of(_ string, limit uint64) uint64 { return limit }

// TestEveryRoleComesFirst is a regression test: with two organisations of two roles each, two roles
// were never first in a block, and starved if the others used all its work.
func TestEveryRoleComesFirst(t *testing.T) {
	var candidates [][]byte
	for i, role := range []string{"a", "a_part", "b", "b_part"} {
		candidates = append(candidates, sqlOf(t, role, uint64(i), 0))
	}
	first := map[string]bool{}
	for height := range uint64(len(candidates)) {
		first[tx.RoleOf(fairOrder(candidates, height, byInitial{})[0])] = true
	}
	if len(first) != len(candidates) {
		t.Errorf("first are only %v", first)
	}
}

func TestTransactionLargerThanItsShareIsAdmittedAlone(t *testing.T) {
	var p *Pool
	for nonce, want := range []uint32{0, tx.CodePoolFull} {
		body, err := open(sqlOf(t, "a1", uint64(1+nonce), 0))
		if err != nil {
			t.Fatal(err)
		}
		if p == nil {
			lim := DefaultLimits()
			lim.Bytes = 2 * body.Memory() // the share is a third
			p = New(lim, tx.LimitsOf(protocol.For(2)), mapState{}, 1)
			p.Divide(twoOrgs{})
		}
		_, err = p.Check(body)
		wantCode(t, err, want)
	}
}

// withoutA1 is twoOrgs after DROP ROLE a1.
type withoutA1 struct{ twoOrgs }

func (o withoutA1) Org(role string) string {
	if role == "a1" {
		return ""
	}
	return o.twoOrgs.Org(role)
}

func TestDroppingARoleDoesNotResetItsShareOfTheMempool(t *testing.T) {
	limits := DefaultLimits()
	limits.Transactions = 3
	p := New(limits, tx.LimitsOf(protocol.For(2)), mapState{}, 1)
	check := func(role string) error {
		body, err := open(sqlOf(t, role, 1, 0))
		if err == nil {
			_, err = p.Check(body)
		}
		return err
	}
	p.Divide(twoOrgs{})
	wantCode(t, check("a1"), 0)
	p.Divide(withoutA1{})
	for height := range uint64(2) {
		wantCode(t, p.Advance(mapState{}, 2+height), 0)
		wantCode(t, check("a2"), tx.CodePoolFull)
	}
	wantCode(t, check("b"), 0)
}
