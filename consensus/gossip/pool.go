package gossip

import (
	"bytes"
	"cmp"
	"context"
	"crypto/sha256"
	"encoding/binary"
	"hash/maphash"
	"slices"
	"sync"

	abci "github.com/cometbft/cometbft/abci/types"
	cfg "github.com/cometbft/cometbft/config"
	"github.com/cometbft/cometbft/mempool"
	"github.com/cometbft/cometbft/p2p"
)

// id identifies a transaction between nodes. It is the SHA-256 of the transaction's bytes.
type id [sha256.Size]byte

func (i id) short() uint64 { return binary.LittleEndian.Uint64(i[:]) }

// entry is a transaction in the pool. It is immutable once admitted.
type entry struct {
	raw         []byte
	id          id
	fingerprint uint64 // a hash for local lookups, 30 times cheaper than id
	seq         uint64 // sequence number in order of arrival, from 1
	from        p2p.ID // the sending peer; empty if submitted to this node
	since       int64  // the value of Pool.blocks on arrival
	bulk        bool   // CheckTx reported a GasUsed above 0; otherwise the transaction is small
}

// Pool is the mempool: the transactions that the application has accepted, in order of arrival. It
// wraps the application and intercepts CometBFT's ABCI calls.
type Pool struct {
	abci.Application
	conf      *cfg.MempoolConfig
	seed      maphash.Seed // secret, so fingerprint collisions cannot be crafted
	cometPool mempool.Mempool

	// admitMu is held while the application checks a transaction or commits a block, so the pool never
	// holds a transaction that was checked only against an older state. It is acquired before mu.
	admitMu sync.Mutex
	decided []decision // the transactions of the block being committed
	toRetry retryQueue

	mu            sync.Mutex
	order         []*entry
	byID          map[id]*entry
	byFingerprint map[uint64]*entry
	bytes         int64
	last          uint64 // sequence number of the newest entry
	blocks        int64
	applied       recentSet // fingerprints and short ids of applied transactions
	requested     recentSet // short ids requested from a peer within the last two blocks
	hasSentinel   bool      // whether the sentinel is in cometPool
	links         map[p2p.ID]*link
	arrival       chan struct{} // see Arrival; nil if it has not been requested
	smallArrival  chan struct{} // the same for small transactions
	mixed         bool          // the last block had both small and bulk transactions
}

// NewPool returns an empty pool with the limits in c, and modifies c so that CometBFT's mempool can
// hold the sentinel. Attach must be called before the node starts.
func NewPool(app abci.Application, c *cfg.MempoolConfig) *Pool {
	c.Type, c.Recheck, c.CacheSize = cfg.MempoolTypeFlood, true, 0
	return &Pool{
		Application: app, conf: c, seed: maphash.MakeSeed(),
		byID: map[id]*entry{}, byFingerprint: map[uint64]*entry{}, links: map[p2p.ID]*link{},
		applied: recentSet{limit: 4 * c.Size}, requested: recentSet{limit: c.Size},
	}
}

// Submit checks a transaction from a local client, adds it to the pool if the application accepts
// it, and returns the application's response.
//
// Errors: mempool.ErrTxInCache if it is already pending or was applied, mempool.ErrMempoolIsFull,
// mempool.ErrTxTooLarge.
func (p *Pool) Submit(ctx context.Context, raw []byte) (*abci.ResponseCheckTx, error) {
	res, err := p.enter(ctx, raw, "")
	p.wake()
	return res, err
}

// Precheck returns mempool.ErrTxInCache or mempool.ErrMempoolIsFull if Submit would, at a small
// fraction of the cost of verifying the transaction.
func (p *Pool) Precheck(raw []byte) error {
	return p.precheck(&entry{raw: raw, fingerprint: maphash.Bytes(p.seed, raw)})
}

// enter calls admit under admitMu. A rejected transaction from a peer is queued for retry.
func (p *Pool) enter(ctx context.Context, raw []byte, from p2p.ID) (*abci.ResponseCheckTx, error) {
	if len(raw) > p.conf.MaxTxBytes {
		return nil, mempool.ErrTxTooLarge{Max: p.conf.MaxTxBytes, Actual: len(raw)}
	}
	e := &entry{raw: raw, fingerprint: maphash.Bytes(p.seed, raw), from: from}
	if from != "" && p.precheck(e) == nil {
		// A recheck admits nothing, but makes the application verify the transaction and cache it.
		// Doing that first keeps the hashing and the signature from delaying commits and other peers.
		_, _ = p.Application.CheckTx(ctx, &abci.RequestCheckTx{Tx: raw, Type: abci.CheckTxType_Recheck})
	}
	p.admitMu.Lock()
	defer p.admitMu.Unlock()
	res, err := p.admit(ctx, e)
	if from != "" && mayPassLater(res, err) {
		e.id = sha256.Sum256(raw)
		p.toRetry.add(retryEntry{e, retries + min(len(raw)/bytesPerRetry, maxExtraRetries)})
	}
	return res, err
}

// admit runs CheckTx and adds the entry if the application accepts it. p.admitMu must be held.
func (p *Pool) admit(ctx context.Context, e *entry) (*abci.ResponseCheckTx, error) {
	if err := p.precheck(e); err != nil {
		return nil, err
	}
	res, err := p.Application.CheckTx(ctx, &abci.RequestCheckTx{Tx: e.raw})
	if err != nil || res.Code != abci.CodeTypeOK {
		return res, err
	}
	if len(res.Data) == len(e.id) { // reuse the hash that the application computed
		e.id = id(res.Data)
	} else {
		e.id = sha256.Sum256(e.raw)
	}
	p.mu.Lock()
	defer p.mu.Unlock()
	p.last++
	e.seq, e.since, e.bulk = p.last, p.blocks, res.GasUsed > 0
	p.order, p.bytes = append(p.order, e), p.bytes+int64(len(e.raw))
	p.byID[e.id], p.byFingerprint[e.fingerprint] = e, e
	for _, l := range p.links {
		l.wake()
	}
	if p.arrival != nil {
		close(p.arrival)
		p.arrival = nil
	}
	if p.smallArrival != nil && !e.bulk {
		close(p.smallArrival)
		p.smallArrival = nil
	}
	return res, nil
}

// peerReserve is the fraction of the pool that only peers can fill. Pools hold about the same
// transactions, so all nodes stop accepting from clients while they can still accept what the
// others have. A node that lacks a transaction cannot rebuild a compact block.
const peerReserve = 4

// precheck rejects a duplicate, and any entry that would exceed the pool's limits.
func (p *Pool) precheck(e *entry) error {
	p.mu.Lock()
	defer p.mu.Unlock()
	if p.byFingerprint[e.fingerprint] != nil || p.applied.has(e.fingerprint) {
		return mempool.ErrTxInCache
	}
	count, size := p.conf.Size, p.conf.MaxTxsBytes
	if e.from == "" {
		count, size = count-count/peerReserve, size-size/peerReserve
	}
	if len(p.order) >= count || p.bytes+int64(len(e.raw)) > size {
		return mempool.ErrMempoolIsFull{
			NumTxs: len(p.order), MaxTxs: count, TxsBytes: p.bytes, MaxTxsBytes: size,
		}
	}
	return nil
}

// find returns the fingerprint of raw and the entry with those bytes, or nil.
func (p *Pool) find(raw []byte) (uint64, *entry) {
	fingerprint := maphash.Bytes(p.seed, raw)
	p.mu.Lock()
	e := p.byFingerprint[fingerprint]
	p.mu.Unlock()
	if e == nil || !bytes.Equal(e.raw, raw) {
		return fingerprint, nil
	}
	return fingerprint, e
}

// after returns the entries with a sequence number above number. p.mu must be held.
func (p *Pool) after(number uint64) []*entry {
	i, _ := slices.BinarySearchFunc(p.order, number+1, func(e *entry, n uint64) int {
		return cmp.Compare(e.seq, n)
	})
	return p.order[i:]
}

// entries returns a copy of the list of entries.
func (p *Pool) entries() []*entry {
	p.mu.Lock()
	defer p.mu.Unlock()
	return slices.Clone(p.order)
}
