package private

import (
	"crypto/ed25519"
	"fmt"
	"strings"
	"testing"
	"time"

	abci "github.com/cometbft/cometbft/abci/types"
	cmtproto "github.com/cometbft/cometbft/proto/tendermint/types"
	"github.com/cometbft/cometbft/types"

	"weir/app/link"
	"weir/app/members"
	"weir/app/registry"
	"weir/app/tx"
	"weir/app/units"
	"weir/ledger/comet"
	weirv1 "weir/proto/weir/v1"
)

// electValidator gives beta a validator.
func (w *world) electValidator() {
	hash := members.ReadyHash(w.domain, "beta")
	vote := types.VoteSignBytes(w.domain.ChainID+members.ReadyChain, &cmtproto.Vote{
		Type: cmtproto.PrecommitType, Timestamp: time.Unix(0, 0),
		BlockID: cmtproto.BlockID{
			Hash: hash[:], PartSetHeader: cmtproto.PartSetHeader{Total: 1, Hash: hash[:]},
		},
	})
	key := keyOf("second validator")
	w.must("beta",
		fmt.Sprintf("CALL ready('%x', 'beta', 0, '%x')", key.Public(), ed25519.Sign(key, vote)))
	first := comet.Validator{Key: publicOf("validator")}
	votes := []abci.VoteInfo{{
		Validator:   abci.Validator{Address: new(first.Address())[:], Power: 1},
		BlockIdFlag: cmtproto.BlockIDFlagCommit,
	}}
	for range 30 {
		w.now = w.now.Add(time.Minute)
		must(w.app.FinalizeBlock(w.t.Context(), &abci.RequestFinalizeBlock{
			Height: w.app.Snapshot().Height() + 1, Time: w.now, Hash: hash[:],
			DecidedLastCommit: abci.CommitInfo{Votes: votes},
		}))
		must(w.app.Commit(w.t.Context(), &abci.RequestCommit{}))
	}
}

// TestSignersOfThePast checks that later states say of each height what its own state has said.
func TestSignersOfThePast(t *testing.T) {
	w := newDatabase(t, "MEMBERS 'alpha, beta'", "alpha", "beta")
	at := func(height int64) string {
		r := registry.AsOf{Registry: w.registry(), Height: height}
		return fmt.Sprint(r.Signers("db"), r.Signers(registry.SharedName), r.Signers("d"))
	}
	said := map[int64]string{}
	for i, change := range []func(){
		func() { w.newSecret("beta") },
		func() { w.must("beta", "ALTER DATABASE db MEMBERS 'alpha'") },
		func() { w.must("alpha", "DROP DATABASE db") },
		func() { w.must("alpha", "CREATE DATABASE db") },
		w.electValidator,
	} {
		height := w.app.Snapshot().Height()
		said[height] = at(height)
		if change(); at(w.app.Snapshot().Height()) == said[height] {
			t.Errorf("change %d leaves the signers at %s", i, said[height])
		}
	}
	for height, want := range said {
		if got := at(height); got != want {
			t.Errorf("height %d has had %s, and now has %s", height, want, got)
		}
	}
}

func TestEachEpochHasAMask(t *testing.T) {
	w := newDatabase(t, "MEMBERS 'alpha, beta'", "alpha", "beta")
	alpha, beta := w.peer("alpha"), w.peer("beta")
	seen := map[string]bool{"": true}
	for epoch := range 2 {
		w.settle(alpha, beta)
		alpha.must(fmt.Sprintf("CREATE TABLE t%d (i int)", epoch), beta)
		mask := string(beta.app.Snapshot().Reader(units.KindSecrets).Get([]byte(registry.MaskKey)))
		if seen[mask] {
			t.Errorf("epoch %d has the mask %x", epoch+1, mask)
		}
		seen[mask] = true
		w.newSecret("beta")
	}
}

func TestFinalResultsNeedABoundOnTheLag(t *testing.T) {
	w := newDatabase(t, "MEMBERS 'alpha, beta'", "alpha", "beta")
	w.must("alpha", "CREATE SERVER db FOREIGN DATA WRAPPER weir OPTIONS (database 'db')")
	w.must("alpha", "CREATE TABLE t (network text, i int) FROM NETWORK db TABLE t")
	w.must("alpha", "CREATE TABLE u (network text, i int) FROM NETWORK db TABLE t "+
		"WITH (max_lag = '1 minute')")
	w.must("alpha", "GRANT SELECT ON t, u TO PUBLIC")
	w.must("alpha", `CALL propose($$CREATE ROLE pair JOINT (alpha, beta); CREATE TABLE copy (i int);
		CREATE MATERIALIZED VIEW over_t AS SELECT i, count(*) FROM alpha.t GROUP BY i;
		CREATE MATERIALIZED VIEW over_u AS SELECT i, count(*) FROM alpha.u GROUP BY i;
		CALL create_closing_view('bills_t', source => 'over_t', period => 'i');
		CALL create_closing_view('bills_u', source => 'over_u', period => 'i')$$)`)
	w.must("beta", "CALL vote(1, true)")
	w.block(0)
	later := ", at => '" + w.now.Add(time.Hour).Format(time.RFC3339) + "'"
	const closing = "CALL propose($$CALL close_period('bills_@', '1')$$, role => 'pair'"
	// The links have imported nothing, for which a scheduled script waits.
	for text, bounded := range map[string]string{
		tx.AttestationMarker + "TABLE pair.over_@": "57P03",
		closing + ")":         "57P03",
		closing + later + ")": "",
		"CALL propose($$INSERT INTO copy SELECT i FROM over_@$$, role => 'pair'" + later + ")": "",
	} {
		for link, want := range map[string]string{"t": "0A000", "u": bounded} {
			text := strings.ReplaceAll(text, "@", link)
			if got := w.exec("alpha", "alpha", text); got != want {
				t.Errorf("%s: %q, not %q", text, got, want)
			}
		}
	}
}

func TestOnlyTheOwnerStallsALink(t *testing.T) {
	w := newDatabase(t, "MEMBERS 'alpha, beta'", "alpha", "beta")
	w.must("alpha", "CREATE SERVER db FOREIGN DATA WRAPPER weir OPTIONS (database 'db')")
	w.must("alpha", "CREATE TABLE t (network text, i int) FROM NETWORK db TABLE t")
	stored := func() *link.Link { return link.All(w.app.Snapshot().Reader(units.KindLinks))[0] }
	for _, c := range []struct {
		org   string
		stall link.Stall
		want  link.State
	}{
		{"beta", link.Unsigned, link.Waiting},
		{"alpha", link.Unreadable + 1, link.Waiting},
		{"alpha", link.Unreadable, link.Paused},
	} {
		message := c.stall.Encode()
		w.nonce++
		w.pending = [][]byte{must(tx.Sign(keyOf(c.org), w.domain, &weirv1.Header{
			Role: c.org, Nonce: w.nonce, ValidUntil: 900, Quota: 100_000,
			Operations: []*weirv1.Operation{tx.ImportOp(stored().Relation, "db", message)},
		}, [][]byte{message}))}
		if w.block(0); stored().State != c.want {
			t.Errorf("after %x from %s the link is %s: %v", message, c.org, stored().State,
				w.last.Txs[0].Rejected)
		}
	}
}
