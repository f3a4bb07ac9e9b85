package private

import (
	"fmt"
	"log/slog"
	"maps"
	"slices"
	"testing"
	"time"

	cmted25519 "github.com/cometbft/cometbft/crypto/ed25519"
	cmtjson "github.com/cometbft/cometbft/libs/json"
	cmtversion "github.com/cometbft/cometbft/proto/tendermint/version"
	"github.com/cometbft/cometbft/types"

	"weir/app/tx"
	"weir/client/statement"
	"weir/client/verdict"
	"weir/client/verify"
	"weir/ledger/comet"
	"weir/node/evidence"
)

// networkChain signs the headers of a world with its only validator.
type networkChain struct {
	evidence.Chain
	*world
}

func networkGenesis() []byte {
	return fmt.Appendf(nil, `{"chain_id": "test", "validators": [{"power": "1", "pub_key": %s}]}`,
		must(cmtjson.Marshal(cmted25519.PrivKey(keyOf("validator")).PubKey())))
}

func (n networkChain) LightBlock(height int64) (*types.LightBlock, error) {
	key := cmted25519.PrivKey(keyOf("validator"))
	set := types.NewValidatorSet([]*types.Validator{types.NewValidator(key.PubKey(), 1)})
	state := must(n.app.SnapshotAt(height - 1))
	h := &types.Header{
		Version: cmtversion.Consensus{Block: comet.BlockProtocol, App: uint64(state.Rules().Version())},
		ChainID: n.domain.ChainID, Height: height, Time: n.now, AppHash: new(state.AppHash())[:],
		ValidatorsHash: set.Hash(), NextValidatorsHash: set.Hash(),
		ProposerAddress: set.Proposer.Address,
	}
	commit := &types.Commit{Height: height, BlockID: blockID(h), Signatures: []types.CommitSig{{
		BlockIDFlag: types.BlockIDFlagCommit, ValidatorAddress: h.ProposerAddress, Timestamp: h.Time,
		Signature: must(key.Sign(signBytes(h))),
	}}}
	return &types.LightBlock{
		SignedHeader: &types.SignedHeader{Header: h, Commit: commit}, ValidatorSet: set,
	}, nil
}

// prover is that of a peer's node.
func (p *peer) prover() *evidence.Prover {
	signed := Signed{Chain: NewChain(p.w.t.Context(), p.Follower, host{peer: p}, slog.Default())}
	network := &evidence.Prover{
		App: p.w.app, Chain: networkChain{world: p.w}, Domain: p.w.domain, Genesis: networkGenesis(),
	}
	return &evidence.Prover{
		App: p.app, Heights: signed, Chain: signed, Domain: p.domain(),
		Database: &evidence.Database{ID: p.db.ID, Network: network, Epoch: signed.Epoch},
	}
}

// verify checks a file with nothing but the network's genesis.
func (s *simulation) verify(file []byte) *verdict.Verdict {
	g := must(comet.ParseGenesis(networkGenesis()))
	g.Hash = s.domain.GenesisHash
	v, err := verdict.VerifyWithRoot(file, comet.Root{Genesis: g}, verify.Options{Database: "db"})
	if err != nil {
		s.t.Fatal(err)
	}
	if want := s.epoch().Orgs(); !slices.Equal(v.Database.Members, want) {
		s.t.Fatalf("a proof names the members %s, and not %s", v.Database.Members, want)
	}
	return v
}

// checkProofs lets any honest node prove the bills, and the statement of a closed day.
func (s *simulation) checkProofs() {
	const text = "SELECT day, org, eur FROM clearing.bills"
	p := s.honest[s.r.IntN(len(s.honest))]
	snap := p.app.Snapshot()
	file := must(p.prover().Prove(s.t.Context(), snap, bind(snap, text), text))
	s.compare("the proof of the bills", s.verify(file).Answer.Rows, s.totals()["bills"])
	s.counts["proofs"]++
	days := slices.Sorted(maps.Keys(s.closed))
	if len(days) == 0 {
		return
	}
	r := statement.Request{
		Schema: "clearing", View: "bills", Column: "day", Period: days[s.r.IntN(len(days))],
		Amounts: []string{"eur"},
	}
	var result tx.Result
	s.submit(s.honest[0], tx.AttestationMarker+r.SQL(), func(r tx.Result) { result = r })
	if s.settle(s.honest...); result.Attested == nil {
		s.t.Fatalf("the statement of %s is not attested: %v", r.Period, result.Rejected)
	}
	file = must(p.prover().Attested(s.t.Context(), result.Attested, result.Ops[0].Height))
	tables := s.verify(must(verdict.NewStatement(r, file))).Statement.Tables
	s.compare("the statement of "+r.Period, tables[0].Rows, s.closed[r.Period])
	var adjustments [][]*string
	for _, row := range tables[1].Rows {
		adjustments = append(adjustments, row[1:]) // without row_change
	}
	s.compare("the adjustments of "+r.Period, adjustments, s.settled[r.Period])
	s.counts["statements"]++
	s.counts["adjustments in statements"] += len(adjustments)
}

// All members have signed the headers that a recovery abandons, so one of them could present these
// with a certificate of the successor.
func TestSuccessorCertifiesNoLostHeader(t *testing.T) {
	newest := func(p *peer) comet.Chain {
		p.w.block(0)
		return must(p.prover().Way(t.Context(), p.at.Newest, 0)).Chain
	}
	w, alpha, beta := newPair(t)
	w.foundSuccessor()
	w.block(time.Hour)
	w.settle(alpha, beta)
	before := newest(alpha)
	alpha.must("INSERT INTO alpha.t VALUES (1)", beta)
	g := must(comet.ParseGenesis(networkGenesis()))
	g.ChainID, g.Hash = w.domain.ChainID, w.domain.GenesisHash

	_, lostAlpha, lostBeta := newPair(t) // the same network, up to the recovery
	before.Final = newest(lostAlpha).Final
	for _, pause := range []time.Duration{0, time.Minute} {
		lostAlpha.w.now = lostAlpha.w.now.Add(pause)
		lostAlpha.must("INSERT INTO alpha.t VALUES (2)", lostBeta)
		lost := newest(lostAlpha).Final
		for _, c := range []comet.Chain{before, newest(alpha)} {
			if _, err := c.VerifyDatabase(&comet.Root{Genesis: g}); err != nil {
				t.Fatal(err)
			}
			c.Final = lost
			if _, err := c.VerifyDatabase(&comet.Root{Genesis: g}); err == nil {
				t.Errorf("after %v, epoch %d covers a lost header", pause, c.Certificate.Database.Epoch)
			}
		}
	}
}
