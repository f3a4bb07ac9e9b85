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

var (
	largeDomain = tx.Domain{ChainID: "largebench", GenesisHash: sha256.Sum256([]byte("largebench"))}
	largeKey    = ed25519.NewKeyFromSeed(make([]byte, ed25519.SeedSize))
)

// largeCacheBytes is the size of a node's page cache. It is small, so that it does not hide reads
// of operator state.
const largeCacheBytes = 16 << 20

// largeNode is one application of the large-state benchmark.
type largeNode struct {
	app *app.App
	cfg app.Config
	dir string
	kv  *store.Pebble

	took []time.Duration // duration of each block since the last reset
	used time.Duration   // CPU time of the process during those blocks
	peak int             // peak memory of operator state after those blocks
}

func (n *largeNode) open() error {
	kv, err := store.OpenPebble("state", n.dir)
	if err != nil {
		return err
	}
	n.cfg.Domain, n.cfg.Store, n.cfg.CacheBytes = largeDomain, kv, largeCacheBytes
	n.kv, n.cfg.Beside = kv, func(f func()) { go f() }
	if n.app, err = app.New(n.cfg); err != nil {
		n.app = nil
		return errors.Join(err, kv.Close())
	}
	return nil
}

func (n *largeNode) close() error {
	a := n.app
	if n.app = nil; a == nil {
		return nil
	}
	return a.Close()
}

// evictFiles evicts the files of a closed node from the operating system's cache.
func (n *largeNode) evictFiles() error {
	return filepath.WalkDir(n.dir, func(path string, d fs.DirEntry, err error) error {
		if err != nil || d.IsDir() {
			return err
		}
		return uncached.Forget(path)
	})
}

// initChain initialises a new node with the genesis state.
func (n *largeNode) initChain(checkpointBlocks int) error {
	params := auth.DefaultParameters()
	params.CheckpointBlocks = uint64(checkpointBlocks)
	params.ViewEntries = 2 * (maxMiB << 20) / rowMemory // the default allows only 22 GiB
	genesis, err := json.Marshal(auth.Genesis{
		ProtocolVersion: auth.ProtocolVersion, Parameters: params,
		Gateways: []auth.Gateway{}, Roles: []auth.Role{{
			Name: "weir", Rights: []string{"CREATE", "GOVERN"}, Gateways: []string{},
			Keys: []auth.RoleKey{{
				Key: auth.Key(largeKey.Public().(ed25519.PublicKey)), Writers: []string{auth.AnyWriter},
			}},
		}},
	})
	if err == nil {
		_, err = n.app.InitChain(context.Background(), &abci.RequestInitChain{
			ChainId: largeDomain.ChainID, AppStateBytes: genesis, Time: genesisTime, InitialHeight: 1,
		})
	}
	return err
}

// execute executes a block and returns its app hash.
func (n *largeNode) execute(ctx context.Context, b *abci.RequestFinalizeBlock) ([]byte, error) {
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

// largeChain builds the blocks of one client, and executes them on its nodes.
type largeChain struct {
	nodes  []*largeNode
	height int64
	nonce  uint64
	lanes  map[string]lane // by stream
	txs    [][]byte        // transactions of the next block
	// since holds the blocks after the first node's last durable checkpoint.
	since []*abci.RequestFinalizeBlock
}

// send adds a transaction with one operation to the next block.
func (c *largeChain) send(op *weirv1.Operation, payloads ...[]byte) error {
	c.nonce++
	raw, err := tx.Sign(largeKey, largeDomain, &weirv1.Header{
		Role: "weir", ValidUntil: uint64(c.height) + 100, Nonce: c.nonce,
		Operations: []*weirv1.Operation{op},
	}, payloads)
	c.txs = append(c.txs, raw)
	return err
}

// insert sends rows to a stream.
func (c *largeChain) insert(stream string, n int, cols ...*value.Vec) error {
	at, payload := c.lanes[stream], row.EncodePayload(cols, n)
	c.lanes[stream] = lane{at.rows + uint64(n), sha256.Sum256(payload)}
	return c.send(tx.AppendOp(tx.Spec{
		Relation: c.nodes[0].app.Snapshot().Catalog.Lookup(stream).ID, SchemaVersion: 1, Writer: "w",
		FirstSeq: at.rows + 1, Rows: uint32(n), Previous: at.last, Payload: payload,
	}), payload)
}

// block executes the pending transactions on all nodes, and rotates which node goes first.
func (c *largeChain) block(ctx context.Context) error {
	c.height++
	hash := sha256.Sum256(fmt.Append(nil, c.height))
	b := &abci.RequestFinalizeBlock{
		Txs: c.txs, Height: c.height, Time: genesisTime.Add(time.Duration(c.height) * blockTime),
		Hash: hash[:],
	}
	c.txs = nil
	var first []byte
	for i := range c.nodes {
		got, err := c.nodes[(i+int(c.height))%len(c.nodes)].execute(ctx, b)
		if err != nil {
			return err
		}
		if first != nil && !bytes.Equal(first, got) {
			return fmt.Errorf("the nodes have different app hashes at height %d", c.height)
		}
		first = got
	}
	c.since = append(c.since, b)
	for len(c.since) > 0 && c.since[0].Height <= c.nodes[0].app.Durable() {
		c.since[0], c.since = nil, c.since[1:]
	}
	return nil
}
