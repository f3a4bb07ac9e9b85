package bench

import (
	"bytes"
	"context"
	"crypto/ed25519"
	"crypto/sha256"
	"encoding/json"
	"errors"
	"fmt"
	"io/fs"
	"path/filepath"
	"time"

	abci "github.com/cometbft/cometbft/abci/types"

	"weir/app"
	"weir/app/auth"
	"weir/app/tx"
	"weir/internal/cputime"
	"weir/internal/uncached"
	"weir/ledger/store"
	weirv1 "weir/proto/weir/v1"
	"weir/stream/row"
	"weir/stream/value"
)

// chainKey and genesisTime are those of the chains that run without consensus.
var (
	chainKey    = ed25519.NewKeyFromSeed(make([]byte, ed25519.SeedSize))
	genesisTime = time.Date(2026, 1, 1, 0, 0, 0, 0, time.UTC)
)

func domainOf(chainID string) tx.Domain {
	return tx.Domain{ChainID: chainID, GenesisHash: sha256.Sum256([]byte(chainID))}
}

// appNode is an application on disk, without consensus.
type appNode struct {
	app *app.App
	cfg app.Config
	dir string
	kv  *store.Pebble

	took []time.Duration // duration of each block since the last reset
	used time.Duration   // CPU time of the process during those blocks
	peak int             // peak memory of operator state after those blocks
}

func (n *appNode) open() error {
	kv, err := store.OpenPebble("state", n.dir)
	if err != nil {
		return err
	}
	n.kv, n.cfg.Store, n.cfg.Beside = kv, kv, func(f func()) { go f() }
	if n.app, err = app.New(n.cfg); err != nil {
		n.app = nil
		return errors.Join(err, kv.Close())
	}
	return nil
}

func (n *appNode) close() error {
	a := n.app
	if n.app = nil; a == nil {
		return nil
	}
	return a.Close()
}

// evictFiles evicts the files of a closed node from the operating system's cache.
func (n *appNode) evictFiles() error {
	return filepath.WalkDir(n.dir, func(path string, d fs.DirEntry, err error) error {
		if err != nil || d.IsDir() {
			return err
		}
		return uncached.Forget(path)
	})
}

// initChain initialises a new node with the genesis state.
func (n *appNode) initChain(params auth.Parameters) error {
	genesis, err := json.Marshal(auth.Genesis{
		ProtocolVersion: auth.ProtocolVersion, Parameters: params,
		Gateways: []auth.Gateway{}, Roles: []auth.Role{{
			Name: "weir", Rights: []string{"CREATE", "GOVERN"}, Gateways: []string{},
			Keys: []auth.RoleKey{{
				Key: auth.Key(chainKey.Public().(ed25519.PublicKey)), Writers: []string{auth.AnyWriter},
			}},
		}},
	})
	if err == nil {
		_, err = n.app.InitChain(context.Background(), &abci.RequestInitChain{
			ChainId: n.cfg.Domain.ChainID, AppStateBytes: genesis, Time: genesisTime, InitialHeight: 1,
		})
	}
	return err
}

// execute executes a block and returns its app hash.
func (n *appNode) execute(ctx context.Context, b *abci.RequestFinalizeBlock) ([]byte, error) {
	start, used := time.Now(), cputime.Now()
	r, err := n.app.FinalizeBlock(ctx, b)
	if err == nil {
		_, err = n.app.Commit(ctx, &abci.RequestCommit{})
	}
	if err != nil {
		return nil, err
	}
	n.took, n.used = append(n.took, time.Since(start)), n.used+cputime.Now()-used
	n.peak = max(n.peak, n.app.StateUsage().Memory)
	for _, t := range r.TxResults {
		if t.Code != 0 {
			return nil, fmt.Errorf("block %d refused a transaction: %s", b.Height, t.Log)
		}
	}
	return r.AppHash, ctx.Err()
}

// chain builds the blocks of one client, and executes them on its nodes.
type chain struct {
	nodes    []*appNode
	height   int64
	nonce    uint64
	lanes    map[string]lane // by stream
	txs      [][]byte        // transactions of the next block
	interval time.Duration   // between the times of two blocks
}

// lane is the client's position in its lane of a stream.
type lane struct {
	rows uint64
	last [32]byte // hash of the previous batch's payload
}

// statementWork is the work that a statement declares.
const statementWork = 1_000_000

// send adds a transaction with one operation to the next block.
func (c *chain) send(op *weirv1.Operation, payloads ...[]byte) error {
	c.nonce++
	h := &weirv1.Header{
		Role: "weir", ValidUntil: uint64(c.height) + 100, Nonce: c.nonce,
		Operations: []*weirv1.Operation{op},
	}
	if op.GetStatement() != nil {
		h.Quota = statementWork
	}
	raw, err := tx.Sign(chainKey, c.nodes[0].cfg.Domain, h, payloads)
	c.txs = append(c.txs, raw)
	return err
}

// insert sends rows to a stream.
func (c *chain) insert(stream string, n int, cols ...*value.Vec) error {
	return c.sendBatch(tx.AppendOp, stream, n, tx.Spec{Payload: row.EncodePayload(cols, n)})
}

// sendBatch sends the payload of s, which has n rows, as the next batch of a relation's lane.
func (c *chain) sendBatch(op func(tx.Spec) *weirv1.Operation, to string, n int, s tx.Spec) error {
	at := c.lanes[to]
	c.lanes[to] = lane{at.rows + uint64(n), sha256.Sum256(s.Payload)}
	s.Relation, s.SchemaVersion, s.Writer = c.nodes[0].app.Snapshot().Catalog.Lookup(to).ID, 1, "w"
	s.FirstSeq, s.Rows, s.Previous = at.rows+1, uint32(n), at.last
	return c.send(op(s), s.Payload)
}

// next returns the block of the pending transactions.
func (c *chain) next() *abci.RequestFinalizeBlock {
	c.height++
	hash := sha256.Sum256(fmt.Append(nil, c.height))
	b := &abci.RequestFinalizeBlock{
		Txs: c.txs, Height: c.height, Time: genesisTime.Add(time.Duration(c.height) * c.interval),
		Hash: hash[:],
	}
	c.txs = nil
	return b
}

// advance executes the pending transactions on all nodes, and rotates which node goes first.
func (c *chain) advance(ctx context.Context) (*abci.RequestFinalizeBlock, error) {
	b := c.next()
	var first []byte
	for i := range c.nodes {
		got, err := c.nodes[(i+int(c.height))%len(c.nodes)].execute(ctx, b)
		if err != nil {
			return nil, err
		}
		if first != nil && !bytes.Equal(first, got) {
			return nil, fmt.Errorf("the nodes have different app hashes at height %d", c.height)
		}
		first = got
	}
	return b, nil
}
