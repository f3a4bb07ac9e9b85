package app

import (
	"errors"
	"fmt"
	"log/slog"
	"sync"
	"sync/atomic"

	abci "github.com/cometbft/cometbft/abci/types"

	"weir/app/auth"
	"weir/app/columns"
	"weir/app/execute"
	"weir/app/members"
	"weir/app/pool"
	"weir/app/registry"
	"weir/app/replicated"
	"weir/app/tx"
	"weir/internal/stages"
	"weir/ledger"
	"weir/ledger/proof"
	"weir/ledger/store"
	"weir/stream/catalog"
	"weir/stream/engine"
)

// Config is what an App is made with. Nothing in it is agreed state except Domain, which must be
// that of the genesis file; InitChain refuses another.
type Config struct {
	// Domain is the chain id and the hash of genesis.json: what signatures are bound to.
	Domain tx.Domain
	// Founders are the validators of the genesis file.
	Founders []members.Founder
	// Derived is set for a private database, whose blocks come through FinalizeDerived.
	Derived bool
	// Store is where checkpoints go.
	Store store.KV
	// OnCommit, if set, is called after every Commit with what the block did. It must not block.
	// Blocks that are re-executed at a restart are reported too.
	OnCommit func(*tx.Committed)
	// Executing, if set, is called with each transaction of a block before it is executed, and with
	// nil afterwards, so that the node can name one that does not end.
	Executing func(raw []byte)
	// Delivered, if set, is called with each signed transaction of a block after it was executed, and
	// again if the block is. It must not modify the transaction.
	Delivered func(*tx.Tx)
	// Wants, if set, tells whether a client of this node waits for a transaction: then the rows of
	// its RETURNING are kept for OnCommit. It must not block.
	Wants func(hash [32]byte) bool
	// Now, if set, is this node's clock, in microseconds since 1970 UTC, by which it foretells whether
	// a quota has room, enforces the deadlines of erasures for readers, and times blocks in order
	// to pace its proposals. No block reads it.
	Now func() int64
	// CrashPoint, if set, is called at each named step of writing a checkpoint; tests die there.
	CrashPoint func(name string)
	// Failpoint, if set, is called in each phase of a transaction (execute.PhaseValidate and others);
	// tests panic there.
	Failpoint func(phase string, hash [32]byte)
	// AdmitOnOldVersions admits all transactions on protocol versions that are not writable, without
	// any of the protection that earlier releases had. Only tests set it, to produce the blocks and
	// states of such networks.
	AdmitOnOldVersions bool
	// Executor, if set, runs ad hoc queries. Otherwise they use one core and do not spill.
	Executor engine.VectorizedExecutor
	// Log gets what an operator should know; never anything agreed.
	Log *slog.Logger
	// Retain, if set, tells the lowest block that CometBFT must keep when the application needs
	// those from a height on; 0 keeps all. Nil: all are kept.
	Retain func(needed int64) int64
	// Below, if set, passes over checkpoints at this height or above, and forgets them.
	Below uint64
	// Versions is how many committed versions stay in memory; 0: the ledger's default.
	Versions int
	// Window is how many heights below the last checkpoint readers can go back to.
	Window uint64
	// Windows has it for single stored relations, by name, of which less is to be kept.
	Windows map[string]uint64
	// CacheBytes is how much memory stored pages may take; 0: the ledger's default.
	CacheBytes int
	// Columns configures the cache and the files of columns that queries scan.
	Columns columns.Options
	// StateBytes is how much memory the states of views may take before parts of them are left to the
	// store; 0: no limit; below 0: after every block all leaves that can.
	StateBytes int
	// Beside, if set, runs the writing of a checkpoint beside the blocks that follow.
	Beside func(func())
	// SnapshotBlocks is how many heights lie between two snapshots that are offered to joining
	// nodes, rounded up to checkpoints; 0: none is offered. Nodes with the same number offer the
	// same snapshots.
	SnapshotBlocks uint64
	// Each, if set, runs f for 0 to n-1 on several processors and returns when all are done. It must
	// allow f to call it.
	Each func(n int, f func(i int))
	// Clock, if set, returns monotonic nanoseconds, by which the stages of blocks are timed. OnTimed,
	// if set, is called with the times at the end of every Commit.
	Clock   func() int64
	OnTimed func(*stages.Times)
}

// App is the state machine behind CometBFT. FinalizeBlock, Commit and InitChain come one at a
// time; CheckTx, queries and readers run beside them and see only published snapshots.
type App struct {
	abci.BaseApplication
	cfg    Config
	stands atomic.Pointer[ledger.Ledger]
	seen   atomic.Pointer[tx.Verifier] // remembers what it has verified
	pool   atomic.Pointer[pool.Pool]   // nil before the first block

	columns  *columns.Cache // of the queries over published snapshots
	erasures replicated.ErasureLog

	definitions definitionMemory // of the newest snapshot, for admission

	recovery uint64 // the height of the recovery block at which New found the ledger, or 0

	genesis   *auth.Genesis                 // between InitChain and the first Commit
	state     *replicated.State             // in memory; owned by FinalizeBlock
	resident  *residency                    // of state's operators; under running
	unsettled struct{ blocks, work uint64 } // since evict ran; under running
	usage     atomic.Pointer[residencyUsage]
	pending   *execute.Block // executed, not yet committed
	published atomic.Pointer[replicated.Snapshot]
	running   sync.Mutex     // held while FinalizeBlock or InitChain changes state
	pressure  backpressure   // owned by the consensus connection
	pacing    pacing         // likewise
	news      *registry.News // of the derived block that is being executed
	pasts     pasts
	snaps     snapshots
	joining   *joining     // the snapshot that is being restored; under running
	drained   bool         // under running
	executed  bool         // state has changes of a block that is not published yet; under running
	next      uint64       // version of the rules after the last block, 0 if none came; under running
	retained  uint64       // the checkpoint at which Retain was asked last; owned by Commit
	low       atomic.Int64 // what it said
}

// pasts are snapshots of past heights that were asked for last.
type pasts struct {
	mu   sync.Mutex
	kept []*replicated.Snapshot
	last map[uint32]int64 // the last heights of dropped relations; see lastHeight

	// catalog is the last result of catalogOf that had to be decoded, and root that of its unit.
	catalog *catalog.Catalog
	root    proof.Hash
}

var _ abci.Application = (*App)(nil)

// New opens the ledger and restores the state of its last durable checkpoint. The height it
// stands at is Info's; CometBFT re-executes the blocks above.
func New(cfg Config) (a *App, err error) {
	defer replicated.Recover(&err)
	if cfg.Log == nil {
		cfg.Log = slog.New(slog.DiscardHandler)
	}
	if cfg.Executing == nil {
		cfg.Executing = func([]byte) {}
	}
	a = &App{cfg: cfg}
	if a.columns, err = columns.Open(cfg.Columns); err != nil {
		return a, err
	}
	a.erasures.Clock = cfg.Now
	if err := a.open(); err != nil {
		return a, err
	}
	if err := a.loadDroppedErasures(); err != nil || a.state == nil {
		return a, err // without a checkpoint, InitChain makes the state
	}
	a.noteRecovery()
	s := a.state.Snapshot(a.ledger().Latest())
	a.publish(s)
	return a, a.advancePool(s, nil)
}

// open restores the newest checkpoint that is whole. CometBFT executes the blocks above it again.
func (a *App) open() error {
	led, x, r, err := a.openState()
	if err != nil {
		return err
	}
	a.stands.Store(led)
	a.state, a.resident = x, r
	a.evict()
	return nil
}

// openState opens the ledger at the newest checkpoint from which the agreed state in memory can
// be restored; without any there is no such state.
func (a *App) openState() (led *ledger.Ledger, x *replicated.State, r *residency, err error) {
	cfg := a.cfg
	opts := ledger.Options{
		CrashPoint: cfg.CrashPoint, Versions: cfg.Versions, Window: cfg.Window, Shorter: a.shorter,
		CacheBytes: cfg.CacheBytes, Go: cfg.Beside, Each: cfg.Each, Below: cfg.Below, Clock: cfg.Clock,
	}
	for {
		if led, err = ledger.Open(cfg.Store, opts); err != nil {
			return nil, nil, nil, fmt.Errorf("opening the ledger: %w", err)
		}
		if err := led.Damage(); err != nil {
			cfg.Log.Error("skipped a damaged checkpoint", "err", err)
		}
		if led.Height() == 0 {
			return led, nil, nil, nil
		}
		if x, err = replicated.Restore(cfg.Domain, led); err == nil {
			x.Founders, r = cfg.Founders, a.newResident(x, led)
			err = r.Open(cfg.Each)
		}
		err = errors.Join(err, led.Wait()) // the packer writes to the store
		if err == nil || !errors.Is(err, ledger.ErrCorrupt) {
			break
		}
		cfg.Log.Error("skipped a damaged checkpoint", "height", led.Height(), "err", err)
		opts.Below = led.Height()
	}
	if err != nil {
		return nil, nil, nil, fmt.Errorf("restoring height %d: %w", led.Height(), err)
	}
	return led, x, r, nil
}

// ledger is the ledger as it stands; state sync puts another one in its place.
func (a *App) ledger() *ledger.Ledger { return a.stands.Load() }

// Drain waits for the checkpoint that is being written. No block may come any more. CometBFT's
// state sync does not end with its node: chunks that it still brings do not reach the store.
func (a *App) Drain() error {
	a.running.Lock()
	a.drained, a.joining = true, nil
	a.running.Unlock()
	return a.ledger().Wait()
}

// Close waits for the checkpoint that is being written and releases the store. Nothing is lost by
// not calling it.
func (a *App) Close() error { return errors.Join(a.ledger().Wait(), a.cfg.Store.Close()) }

// Ledger is the state under the app hash, for tools that compare it with another's.
func (a *App) Ledger() *ledger.Ledger { return a.ledger() }

// Snapshot is the last committed state, nil before the first block.
func (a *App) Snapshot() *replicated.Snapshot { return a.published.Load() }

// ReadClock implements fn.Clock with the time of the newest block.
func (a *App) ReadClock() int64 { return a.Snapshot().TimeMicros }

func (a *App) publish(s *replicated.Snapshot) {
	s.UseClock(a)
	s.UseCache(a.columns)
	s.UseExecutor(a.cfg.Executor)
	s.Observe(&a.erasures)
	s.UseLastState(a.lastState)
	a.erasures.Commit(s)
	a.published.Store(s)
}

// Durable is the height of the last durable checkpoint, 0 if there is none.
func (a *App) Durable() int64 { return int64(a.ledger().Durable()) }

// HashAt is the app hash of a height that is still kept.
func (a *App) HashAt(height int64) (hash [32]byte, ok bool) {
	if height < 1 {
		return hash, false
	}
	v, err := a.ledger().At(uint64(height))
	if err != nil {
		return hash, false
	}
	return v.AppHash(), true
}

// PoolLen is the number and the bytes of the transactions in this node's pool.
func (a *App) PoolLen() (txs, bytes int) {
	if p := a.pool.Load(); p != nil {
		return p.Len()
	}
	return 0, 0
}
