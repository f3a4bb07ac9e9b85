package bench

import (
	"context"
	"crypto/ed25519"
	"crypto/sha256"
	"encoding/json"
	"errors"
	"fmt"
	"os"
	"time"

	abci "github.com/cometbft/cometbft/abci/types"

	"weir/app"
	"weir/app/auth"
	"weir/app/tx"
	"weir/ledger/store"
	"weir/node/changefeed"
	"weir/node/submit"
	weirv1 "weir/proto/weir/v1"
	"weir/stream/row"
	"weir/stream/value"
)

// changefeedChain is an application that executes the blocks of one client.
type changefeedChain struct {
	app    *app.App
	kv     *store.Pebble
	dir    string
	hub    *submit.Hub
	source *changefeed.Source
	domain tx.Domain
	key    ed25519.PrivateKey
	height int64
	nonce  uint64
	lanes  map[uint32]lane // by stream id
}

// lane is the client's position in its lane of a stream.
type lane struct {
	rows uint64
	last [32]byte // hash of the previous batch's payload
}

// genesisTime is the genesis time of the chains that run without consensus.
var genesisTime = time.Date(2026, 1, 1, 0, 0, 0, 0, time.UTC)

func newChangefeedChain(dir string) (c *changefeedChain, err error) {
	c = &changefeedChain{
		hub: submit.NewHub(), key: ed25519.NewKeyFromSeed(make([]byte, ed25519.SeedSize)),
		lanes:  map[uint32]lane{},
		domain: tx.Domain{ChainID: "feedbench", GenesisHash: sha256.Sum256([]byte("feedbench"))},
	}
	if c.dir, err = os.MkdirTemp(dir, "weir-feed-"); err != nil {
		return nil, err
	}
	defer func() {
		if err != nil {
			err = errors.Join(err, os.RemoveAll(c.dir))
		}
	}()
	if c.kv, err = store.OpenPebble("state", c.dir); err != nil {
		return nil, err
	}
	c.app, err = app.New(app.Config{
		Domain: c.domain, Store: c.kv, OnCommit: c.hub.Committed, Window: 100_000, CacheBytes: 256 << 20,
		Beside: func(f func()) { go f() },
	})
	if err != nil {
		return nil, errors.Join(err, c.kv.Close())
	}
	c.source = changefeed.New(c.app, c.hub)
	genesis, err := json.Marshal(auth.Genesis{
		ProtocolVersion: auth.ProtocolVersion, Parameters: auth.DefaultParameters(),
		Gateways: []auth.Gateway{}, Roles: []auth.Role{{
			Name: "weir", Rights: []string{"CREATE", "GOVERN"}, Gateways: []string{},
			Keys: []auth.RoleKey{{
				Key: auth.Key(c.key.Public().(ed25519.PublicKey)), Writers: []string{auth.AnyWriter},
			}},
		}},
	})
	if err == nil {
		_, err = c.app.InitChain(context.Background(), &abci.RequestInitChain{
			ChainId: c.domain.ChainID, AppStateBytes: genesis, Time: genesisTime, InitialHeight: 1,
		})
	}
	if err != nil {
		return nil, errors.Join(err, c.app.Close())
	}
	return c, nil
}

func (c *changefeedChain) close() error { return errors.Join(c.app.Close(), os.RemoveAll(c.dir)) }

// sign returns a signed transaction with one operation.
func (c *changefeedChain) sign(op *weirv1.Operation, payloads ...[]byte) ([]byte, error) {
	c.nonce++
	return tx.Sign(c.key, c.domain, &weirv1.Header{
		Role: "weir", ValidUntil: uint64(c.height) + 100, Nonce: c.nonce,
		Operations: []*weirv1.Operation{op},
	}, payloads)
}

// exec runs a statement in a block of its own.
func (c *changefeedChain) exec(sql string) error {
	raw, err := c.sign(tx.StatementOp(sql))
	if err != nil {
		return err
	}
	_, err = c.block(raw)
	return err
}

// block executes and commits a block, and returns how long that took.
func (c *changefeedChain) block(txs ...[]byte) (time.Duration, error) {
	c.height++
	start := time.Now()
	r, err := c.app.FinalizeBlock(context.Background(), &abci.RequestFinalizeBlock{
		Txs: txs, Height: c.height, Time: genesisTime.Add(time.Duration(c.height) * time.Second),
		Hash: hashOf(c.height),
	})
	if err == nil {
		_, err = c.app.Commit(context.Background(), &abci.RequestCommit{})
	}
	took := time.Since(start)
	if err != nil {
		return took, err
	}
	for _, t := range r.TxResults {
		if t.Code != 0 {
			return took, fmt.Errorf("block %d refused a transaction: %s", c.height, t.Log)
		}
	}
	return took, nil
}

func hashOf(height int64) []byte {
	sum := sha256.Sum256(fmt.Append(nil, height))
	return sum[:]
}

// insert appends n rows (key, amount) to a stream in a block of their own. It calls next for each
// key.
func (c *changefeedChain) insert(stream uint32, n int, next func() int64) (time.Duration, error) {
	var txs [][]byte
	for n > 0 {
		part := min(n, 8000)
		n -= part
		key, amount := value.NewVec(value.Of(value.Int8), part), value.NewVec(value.Of(value.Int8), part)
		for range part {
			key.AppendInt(next())
			amount.AppendInt(1)
		}
		at, payload := c.lanes[stream], row.EncodePayload([]*value.Vec{key, amount}, part)
		raw, err := c.sign(tx.AppendOp(tx.Spec{
			Relation: stream, SchemaVersion: 1, Writer: "w", FirstSeq: at.rows + 1,
			Rows: uint32(part), Previous: at.last, Payload: payload,
		}), payload)
		if err != nil {
			return 0, err
		}
		c.lanes[stream] = lane{at.rows + uint64(part), sha256.Sum256(payload)}
		txs = append(txs, raw)
	}
	return c.block(txs...)
}
