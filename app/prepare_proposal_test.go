package app

import (
	"crypto/ed25519"
	"encoding/json"
	"slices"
	"testing"
	"time"

	abci "github.com/cometbft/cometbft/abci/types"

	"weir/app/auth"
	"weir/app/tx"
	"weir/ledger/store"
	weirv1 "weir/proto/weir/v1"
)

// TestProposalsArePacedByTheClock gives each bulk transaction 100 ms on the injected clock.
func TestProposalsArePacedByTheClock(t *testing.T) {
	check := func(err error) {
		if t.Helper(); err != nil {
			t.Fatal(err)
		}
	}
	key := ed25519.NewKeyFromSeed(make([]byte, ed25519.SeedSize))
	genesis, err := json.Marshal(auth.Genesis{
		ProtocolVersion: auth.ProtocolVersion, Parameters: auth.DefaultParameters(),
		Gateways: []auth.Gateway{}, Roles: []auth.Role{{
			Name: "weir", Rights: []string{"CREATE"}, Gateways: []string{}, Keys: []auth.RoleKey{{
				Key: auth.Key(key.Public().(ed25519.PublicKey)), Writers: []string{auth.AnyWriter},
			}},
		}},
	})
	check(err)
	var now, height int64
	domain, ctx, nonce := tx.Domain{ChainID: "paced"}, t.Context(), uint64(0)
	a, err := New(Config{
		Domain: domain, Store: store.NewMemory(), Now: func() int64 { return now },
		Delivered: func(t *tx.Tx) { now += int64(t.Declared / 2) },
	})
	check(err)
	_, err = a.InitChain(ctx, &abci.RequestInitChain{
		ChainId: domain.ChainID, AppStateBytes: genesis, InitialHeight: 1, Time: time.Unix(1, 0),
	})
	check(err)
	// block offers transactions that declare the given work, and returns how many were proposed.
	block := func(works ...uint64) int {
		var txs [][]byte
		for _, work := range works {
			nonce++
			raw, err := tx.Sign(key, domain, &weirv1.Header{
				Role: "weir", ValidUntil: 500, Nonce: nonce, Quota: work,
				Operations: []*weirv1.Operation{tx.StatementOp("DROP TABLE IF EXISTS t")},
			}, nil)
			check(err)
			txs = append(txs, raw)
		}
		height, now = height+1, now+20_000
		p, err := a.PrepareProposal(ctx,
			&abci.RequestPrepareProposal{Height: height, Txs: txs, MaxTxBytes: 1 << 20})
		check(err)
		_, err = a.FinalizeBlock(ctx, &abci.RequestFinalizeBlock{
			Height: height, Time: time.Unix(1+height, 0), Txs: p.Txs, Hash: make([]byte, 32),
		})
		check(err)
		_, err = a.Commit(ctx, nil)
		check(err)
		return len(p.Txs)
	}
	bulk := slices.Repeat([]uint64{200_000}, 9)
	block()
	for range 4 {
		if n := block(bulk...); n != len(bulk) {
			t.Fatalf("a load that is alone gets %d transactions into a block", n)
		}
	}
	if n := block(append(bulk, 1000, 1000, 1000)...); n != 1+3 {
		t.Errorf("beside three small transactions, the block has %d", n)
	}
}
