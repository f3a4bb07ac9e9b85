package ledger

import (
	"errors"
	"fmt"
	"slices"
	"sync"
	"sync/atomic"

	"weir/internal/invariant"
	"weir/internal/stages"
	"weir/ledger/layout"
	"weir/ledger/pages"
	"weir/ledger/store"
	"weir/ledger/tree"
)

// VersionsDefault is the number of versions that stay readable in memory.
const VersionsDefault = 64

// Options of a ledger. The zero value is for production.
type Options struct {
	// Below, when set, makes Open pass over checkpoints at this height or above, and forget
	// them.
	Below uint64
	// Versions is the number of latest versions that stay in memory; 0 means VersionsDefault.
	// Fewer stay if their superseded pages exceed half of CacheBytes.
	Versions int
	// Window is the number of heights below the last checkpoint that At can still read. The
	// checkpoints and changes for it stay in the store, at least two checkpoints in any case.
	Window uint64
	// Shorter, when set, names trees of which only so many heights below the last checkpoint are to
	// be kept, if that is less than Window. It is called beside the blocks.
	Shorter func() map[Unit]uint64
	// CacheBytes is how much memory stored pages may take, an eighth of it those of operator
	// state; 0 means layout.CacheBytesDefault.
	CacheBytes int
	// Go, when set, runs the writing of a checkpoint beside the blocks that follow; nil: Commit
	// writes it. One checkpoint is written at a time.
	Go func(func())
	// Each, when set, runs f for 0 to n-1, perhaps in parallel, and returns when all are done.
	// It spreads the work of blocks and checkpoints over processors, and must allow f to call it.
	Each func(n int, f func(i int))
	// Clock, when set, returns monotonic nanoseconds for the times of Block.Task.
	Clock func() int64
	// ReadOnly opens a ledger whose store is not to be written to. It takes no blocks.
	ReadOnly bool
	// CrashPoint, when set, is called at each named step of writing a checkpoint, the Point
	// constants. Tests use it to stop there; nil in production.
	CrashPoint func(point string)
}

// Ledger is the authenticated state of one node. Begin, and the Block that it returns, belong
// to one writer; all other methods are safe for concurrent use, except as they say.
type Ledger struct {
	kv       store.KV
	opts     Options
	versions atomic.Pointer[[]*Version] // ascending by height, never empty
	commits  atomic.Pointer[[]commit]   // the last Options.Versions, ascending
	writing  bool                       // a block is open

	batchSize int // of batches of deletions, in bytes

	cache      *layout.Cache
	stateCache *layout.StateCache
	// recent has the changes of the blocks above the last durable checkpoint, ascending.
	recent atomic.Pointer[[]*layout.Changes] // nothing when there is no window
	pasts  pastCache

	durable atomic.Pointer[durable] // the last checkpoint; set by who writes the next
	trimmed uint64                  // the durable height up to which memory was given back
	damage  error
	logs    *layout.LogCache
	pins    pins
	floors  atomic.Pointer[layout.Floors]
	erased  atomic.Uint64 // see LastErasure
	horizon atomic.Uint64 // heights below it are pruned; raised before anything is deleted

	//weir:goroutine set and awaited by the writer alone
	job     chan error // of the checkpoint that is being written, nil when there is none
	journal *journal   // since the last checkpoint

	packed   atomic.Pointer[packed] // made by the job; see packs
	unpacked error                  // why that failed; the job's until Wait
}

// durable is what a checkpoint holds.
type durable struct {
	version *Version              // without records of logs in memory
	states  map[Unit]*pages.State // of operators as of the checkpoint before, and the journal since

	mu  sync.Mutex
	net map[Unit]*layout.OpNet // what the journal comes to; see nets
}

// nets is what the journal comes to for each operator. It is kept: who restores operators asks for
// one after the other.
func (d *durable) nets(l *Ledger) (map[Unit]*layout.OpNet, error) {
	d.mu.Lock()
	defer d.mu.Unlock()
	if d.net != nil {
		return d.net, nil
	}
	net, err := layout.ReadJournal(d.states[layout.JournalUnit], &layout.StateKeeper{KV: l.kv})
	if errors.Is(err, pages.ErrInvalid) {
		err = fmt.Errorf("%w: journal: %w", layout.ErrCorrupt, err)
	}
	if err == nil {
		d.net = net
	}
	return net, err
}

// Latest returns the newest version; before the first block it is empty, at height 0.
func (l *Ledger) Latest() *Version {
	versions := *l.versions.Load()
	return versions[len(versions)-1]
}

// Height is the height of the newest version, 0 when there is none.
func (l *Ledger) Height() uint64 { return l.Latest().height }

// AppHash is the app hash of the newest version.
func (l *Ledger) AppHash() Hash { return l.Latest().AppHash() }

// Durable is the height of the last durable checkpoint, 0 when there is none. Blocks above it
// must stay available for re-execution.
func (l *Ledger) Durable() uint64 { return l.durable.Load().version.height }

// Damage tells why Open passed over the newest checkpoint, nil when it did not.
func (l *Ledger) Damage() error { return l.damage }

// Begin opens the next block. There is one at a time: it ends with Commit or Discard.
func (l *Ledger) Begin() *Block {
	invariant.Check(!l.writing && !l.opts.ReadOnly, "a block is open already, or none may be")
	l.writing = true
	l.trim()
	return &Block{
		ledger: l, base: l.Latest(), touched: map[Unit]*layout.Content{}, done: map[Unit][]byte{},
		task: stages.Start(l.opts.Each, l.opts.Clock),
	}
}

// trim gives back what a finished checkpoint made superfluous in memory: changes of its blocks,
// and records of logs that are in the store now.
func (l *Ledger) trim() {
	stored := l.durable.Load().version
	if stored.height <= l.trimmed {
		return
	}
	l.pasts.evict(l.trimmed)
	l.trimmed = stored.height
	recent := *l.recent.Load()
	for len(recent) > 0 && recent[0].Height <= stored.height {
		recent = recent[1:]
	}
	recent = slices.Clone(recent)
	l.recent.Store(&recent)
	versions := slices.Clone(*l.versions.Load())
	latest := *versions[len(versions)-1]
	latest.contents = slices.Clone(latest.contents)
	for i := range latest.contents {
		c := &latest.contents[i]
		if c.Log == nil {
			continue
		}
		if old := stored.find(c.Unit); old != nil {
			c.Log = c.Log.TrimTo(old.Log)
		}
	}
	versions[len(versions)-1] = &latest
	l.versions.Store(&versions)
}

// Wait returns when no checkpoint is being written, with what stopped the last one. The writer
// calls it before it closes the store.
func (l *Ledger) Wait() error {
	if l.job == nil {
		return nil
	}
	//weir:goroutine the writer waits for the one job that may run
	err := <-l.job
	l.job = nil
	if err != nil {
		return fmt.Errorf("checkpoint: %w", err)
	}
	return nil
}

// ResizeCache changes the budget of the page cache. The cache of operator state keeps its own.
func (l *Ledger) ResizeCache(bytes int) { l.cache.Resize(bytes) }

// Cache tells how the page cache stands.
func (l *Ledger) Cache() layout.CacheStats { return l.cache.Stats() }

// each runs f for 0 to n-1.
func (l *Ledger) each(n int, f func(i int)) {
	if l.opts.Each != nil && n > 1 {
		l.opts.Each(n, f)
		return
	}
	for i := range n {
		f(i)
	}
}

func newVersion() *Version { return &Version{top: tree.NewTop()} }
