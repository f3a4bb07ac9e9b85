package members_test

import (
	"crypto/ed25519"
	"encoding/json"
	"fmt"
	"slices"
	"strings"
	"testing"
	"time"

	abci "github.com/cometbft/cometbft/abci/types"

	"weir/app/auth"
	"weir/app/tx"
	"weir/internal/longtest"
	weirv1 "weir/proto/weir/v1"
	"weir/protocol"
	"weir/protocol/legacy"
	"weir/testnet/abcisim"
)

// assembly is a network of three organisations whose transactions go through CheckTx,
// PrepareProposal and ProcessProposal, while gamma floods the mempool.
type assembly struct {
	*abcisim.Script
	waiting  [][]byte
	proposal int // id of the latest proposal
}

// patience is the number of blocks that a vote may wait to be included.
const patience = 12

func newAssembly(t *testing.T, version uint32) *assembly {
	t.Helper()
	x := abcisim.NewScript(t, fmt.Sprint("version=", version), "orgs=(alpha, beta, gamma)",
		"checkpoint_blocks=500")
	x.SkipChecks = true
	x.Block(nil)
	x.SignAs("gamma")
	x.MustExec(`CREATE TABLE noise (n int);
		CREATE MATERIALIZED VIEW loud AS SELECT n, count(*) FROM noise GROUP BY n`)
	return &assembly{Script: x}
}

// signed returns a signed statement with the validity period that clients use.
func (a *assembly) signed(org, text string, work uint64) []byte {
	raw, err := tx.Sign(abcisim.OrgKey(org), a.Domain(), &weirv1.Header{
		Role: org, ValidUntil: uint64(a.Height() + 800), Nonce: a.NextNonce(), Quota: work,
		Operations: []*weirv1.Operation{tx.StatementOp(text)},
	}, nil)
	if err != nil {
		a.T().Fatal(err)
	}
	return raw
}

// flood keeps the mempool supplied with transactions from gamma that each declare a full block of
// work.
func (a *assembly) flood() {
	for len(a.waiting) < 3 {
		work := a.Snapshot().TxLimits().Work - 1
		raw := a.signed("gamma", "INSERT INTO noise SELECT generate_series(1, 20)", work)
		if code := a.CheckTx(raw); code != 0 {
			a.T().Fatalf("the flood is refused with code %d", code)
		}
		a.waiting = append(a.waiting, raw)
	}
}

// submit sends a statement and produces blocks until one includes it. It returns the SQLSTATE of a
// rejection.
func (a *assembly) submit(org, text string) string {
	a.T().Helper()
	a.flood()
	raw := a.signed(org, text, 0)
	if _, err := a.App().Offer(raw); err != nil {
		return tx.AsReject(err).SQLState
	}
	if code := a.CheckTx(raw); code != 0 {
		a.T().Fatalf("%s: the pool refuses it with code %d", text, code)
	}
	a.waiting = append(a.waiting, raw)
	for range patience {
		a.flood()
		height := a.Height() + 1
		r, err := a.App().PrepareProposal(a.T().Context(), &abci.RequestPrepareProposal{
			Txs: a.waiting, MaxTxBytes: 100 << 20, Height: height,
		})
		if err != nil {
			a.T().Fatal(err)
		}
		if ok, err := a.ProcessProposal(r.Txs); !ok {
			a.T().Fatalf("the proposal is refused: %v", err)
		}
		a.Advance(time.Minute) // trigger elections
		a.Block(r.Txs)
		in := func(raw []byte) int {
			return slices.IndexFunc(r.Txs, func(o []byte) bool { return string(o) == string(raw) })
		}
		a.waiting = slices.DeleteFunc(a.waiting, func(raw []byte) bool { return in(raw) >= 0 })
		if i := in(raw); i >= 0 && a.LastBlock.Txs[i].Rejected != nil {
			return a.LastBlock.Txs[i].Rejected.SQLState
		} else if i >= 0 {
			return ""
		}
	}
	a.T().Fatalf("%s: not in a block after %d", text, patience)
	return ""
}

func (a *assembly) parameter(name string) auth.Range {
	s := a.Snapshot()
	p := s.Params()
	all := p.SafeRanges(s.Rules())
	return all[slices.IndexFunc(all, func(r auth.Range) bool { return r.Name == name })]
}

func proposalOf(name string, n uint64) string {
	return fmt.Sprintf("CALL propose($$ALTER SYSTEM SET %s = %d$$)", name, n)
}

// decide sets a parameter by vote.
func (a *assembly) decide(name string, n uint64) {
	a.T().Helper()
	if a.parameter(name).Value == n {
		return
	}
	if state := a.submit("alpha", proposalOf(name, n)); state != "" {
		a.T().Fatalf("proposing %s = %d: %s", name, n, state)
	}
	a.proposal++
	for _, org := range []string{"beta", "gamma"} {
		if a.parameter(name).Value == n {
			return
		}
		if state := a.submit(org, fmt.Sprintf("CALL vote(%d, true)", a.proposal)); state != "" {
			a.T().Fatalf("voting for %s = %d: %s", name, n, state)
		}
	}
	if got := a.parameter(name).Value; got != n {
		a.T().Fatalf("%s is %d after all have voted for %d", name, got, n)
	}
}

// furthest returns the value closest to an end of its range that a parameter can have, given the
// others.
func (a *assembly) furthest(name string, end uint64) uint64 {
	p := a.Snapshot().Params()
	valid := func(n uint64) bool {
		_, rej := p.Set(name, fmt.Sprint(n))
		return rej == nil
	}
	good := a.parameter(name).Value
	for bad := end; !valid(end); {
		mid := min(good, bad) + (max(good, bad)-min(good, bad))/2
		switch {
		case mid == good || mid == bad:
			return good
		case valid(mid):
			good = mid
		default:
			bad = mid
		}
	}
	return end
}

func eachVotingVersion(t *testing.T, test func(t *testing.T, a *assembly, all []auth.Range)) {
	for version := protocol.OldestWritable; version <= protocol.Newest; version++ {
		t.Run(fmt.Sprint("version ", version), func(t *testing.T) {
			a := newAssembly(t, version)
			p := a.Snapshot().Params()
			test(t, a, p.SafeRanges(protocol.For(version)))
		})
	}
}

// TestEveryParameterCanBeVotedBack tries every parameter at both ends of its range, and one beyond.
// A vote for signer_records = 1 once prevented the vote that would undo it.
func TestEveryParameterCanBeVotedBack(t *testing.T) {
	eachVotingVersion(t, func(t *testing.T, a *assembly, all []auth.Range) {
		for _, r := range all {
			for _, end := range []uint64{r.Min, r.Max} {
				a.decide(r.Name, a.furthest(r.Name, end))
				a.decide(r.Name, r.Value)
			}
			for _, beyond := range []uint64{r.Min - 1, r.Max + 1} {
				if state := a.submit("alpha", proposalOf(r.Name, beyond)); state != "22023" {
					t.Fatalf("proposing %s = %d: %q", r.Name, beyond, state)
				}
			}
		}
	})
}

// TestExtremeParametersTogetherCanBeVotedBack sets all parameters to their minimum, their maximum
// and a mix of both, and restores them.
func TestExtremeParametersTogetherCanBeVotedBack(t *testing.T) {
	longtest.Require(t, "holds hundreds of votes")
	eachVotingVersion(t, func(_ *testing.T, a *assembly, all []auth.Range) {
		for mix := range 4 {
			var undo []auth.Range
			for range 2 { // some changes enable others
				for i, r := range all {
					end := r.Min
					if mix == 1 || mix > 1 && (i+mix)%2 == 0 {
						end = r.Max
					}
					undo = append(undo, a.parameter(r.Name))
					a.decide(r.Name, a.furthest(r.Name, end))
				}
			}
			for _, r := range slices.Backward(undo) {
				a.decide(r.Name, r.Value)
			}
		}
	})
}

// TestVersion2AcceptsUnsafeValues checks that its blocks replay as earlier releases executed them.
func TestVersion2AcceptsUnsafeValues(t *testing.T) {
	if state := newAssembly(t, 2).submit("alpha", proposalOf("signer_records", 1)); state != "" {
		t.Errorf("the proposal is rejected with %s", state)
	}
}

func TestUnsafeGenesis(t *testing.T) {
	key := auth.Key(abcisim.GatewayKey("a").Public().(ed25519.PublicKey))
	for version := protocol.First; version <= protocol.Newest; version++ {
		g := auth.Genesis{
			ProtocolVersion: version, Parameters: auth.ParametersOf(version),
			Gateways: []auth.Gateway{{Node: "a", Key: key}},
			Roles:    []auth.Role{{Name: "a", Gateways: []string{"a"}}},
		}
		g.Parameters.SignerRecords = 1
		text, err := json.Marshal(g)
		if err != nil {
			t.Fatal(err)
		}
		_, err = auth.Parse(text)
		if refused := err != nil && strings.Contains(err.Error(), "signer_records"); refused !=
			!protocol.For(version).Has(legacy.UnsafeParameters) || !refused && err != nil {
			t.Errorf("version %d: %v", version, err)
		}
	}
}
