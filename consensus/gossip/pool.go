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

// id names a transaction among nodes: the SHA-256 of its bytes.
type id [sha256.Size]byte

func (i id) short() uint64 { return binary.LittleEndian.Uint64(i[:]) }

// entry is a transaction in the pool. It does not change.
type entry struct {
	raw    []byte
	id     id
	print  uint64 // finds equal bytes at a thirtieth of the cost of the id
	number uint64 // in the order of arrival, from 1
	from   p2p.ID // empty: it has entered the network here
	since  int64  // blocks that the pool had seen when it came
}

// Pool holds what the application has accepted, in the order of arrival. It stands between
// CometBFT and the application.
type Pool struct {
	abci.Application
	conf *cfg.MempoolConfig
	seed maphash.Seed // secret, so that nobody can make two transactions with one print
	bell mempool.Mempool

	// door is held while the application checks a transaction and while it commits a block, so the
	// pool has nothing that was checked against an older state. It is taken before mu.
	door    sync.Mutex
	decided []decision // of the block that is being committed
	refused refusals

	mu      sync.Mutex
	order   []*entry
	byID    map[id]*entry
	byPrint map[uint64]*entry
	bytes   int64
	last    uint64 // number of the newest entry
	blocks  int64
	gone    recent // prints and short ids of what blocks have applied
	asked   recent // short ids for which a peer was asked within the last two blocks
	rung    bool   // CometBFT's pool has the bell
	links   map[p2p.ID]*link
}

// NewPool returns an empty pool with the limits of config.toml, and sets CometBFT's own pool up for
// the bell. Attach must be called before the node starts.
func NewPool(app abci.Application, c *cfg.MempoolConfig) *Pool {
	c.Type, c.Recheck, c.CacheSize = cfg.MempoolTypeFlood, true, 0
	return &Pool{
		Application: app, conf: c, seed: maphash.MakeSeed(),
		byID: map[id]*entry{}, byPrint: map[uint64]*entry{}, links: map[p2p.ID]*link{},
		gone: recent{limit: 4 * c.Size}, asked: recent{limit: c.Size},
	}
}

// Submit takes a transaction that enters the network here, and returns the application's verdict.
//
// Errors: mempool.ErrTxInCache if it waits already or was applied, mempool.ErrMempoolIsFull,
// mempool.ErrTxTooLarge.
func (p *Pool) Submit(ctx context.Context, raw []byte) (*abci.ResponseCheckTx, error) {
	res, err := p.enter(ctx, raw, "")
	p.ring()
	return res, err
}

// enter is admit with the door. What a peer has sent in vain is tried again later.
func (p *Pool) enter(ctx context.Context, raw []byte, from p2p.ID) (*abci.ResponseCheckTx, error) {
	if len(raw) > p.conf.MaxTxBytes {
		return nil, mempool.ErrTxTooLarge{Max: p.conf.MaxTxBytes, Actual: len(raw)}
	}
	e := &entry{raw: raw, print: maphash.Bytes(p.seed, raw), from: from}
	p.door.Lock()
	defer p.door.Unlock()
	res, err := p.admit(ctx, e)
	if from != "" && mayPassLater(res, err) {
		p.refused.add(refusal{e, retries})
	}
	return res, err
}

// admit asks the application, and keeps what it accepts. The door is held.
func (p *Pool) admit(ctx context.Context, e *entry) (*abci.ResponseCheckTx, error) {
	if err := p.room(e); err != nil {
		return nil, err
	}
	res, err := p.Application.CheckTx(ctx, &abci.RequestCheckTx{Tx: e.raw})
	if err != nil || res.Code != abci.CodeTypeOK {
		return res, err
	}
	if len(res.Data) == len(e.id) { // the application has hashed it anyway
		e.id = id(res.Data)
	} else {
		e.id = sha256.Sum256(e.raw)
	}
	p.mu.Lock()
	defer p.mu.Unlock()
	p.last++
	e.number, e.since = p.last, p.blocks
	p.order, p.bytes = append(p.order, e), p.bytes+int64(len(e.raw))
	p.byID[e.id], p.byPrint[e.print] = e, e
	for _, l := range p.links {
		l.wake()
	}
	return res, nil
}

// room refuses what the pool knows, or has no room for.
func (p *Pool) room(e *entry) error {
	p.mu.Lock()
	defer p.mu.Unlock()
	if p.byPrint[e.print] != nil || p.gone.has(e.print) {
		return mempool.ErrTxInCache
	}
	if len(p.order) >= p.conf.Size || p.bytes+int64(len(e.raw)) > p.conf.MaxTxsBytes {
		return mempool.ErrMempoolIsFull{
			NumTxs: len(p.order), MaxTxs: p.conf.Size, TxsBytes: p.bytes, MaxTxsBytes: p.conf.MaxTxsBytes,
		}
	}
	return nil
}

// find returns the print of some bytes, and the entry that has them, if there is one.
func (p *Pool) find(raw []byte) (uint64, *entry) {
	mark := maphash.Bytes(p.seed, raw)
	p.mu.Lock()
	e := p.byPrint[mark]
	p.mu.Unlock()
	if e == nil || !bytes.Equal(e.raw, raw) {
		return mark, nil
	}
	return mark, e
}

// after returns the entries that came after a number; mu is held.
func (p *Pool) after(number uint64) []*entry {
	i, _ := slices.BinarySearchFunc(p.order, number+1, func(e *entry, n uint64) int {
		return cmp.Compare(e.number, n)
	})
	return p.order[i:]
}

// content returns all entries.
func (p *Pool) content() []*entry {
	p.mu.Lock()
	defer p.mu.Unlock()
	return slices.Clone(p.order)
}
