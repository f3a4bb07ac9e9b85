package store

import (
	"bytes"
	"errors"
	"fmt"
	"io"
	"path/filepath"
	"sync"
	"sync/atomic"

	"github.com/cockroachdb/pebble"
	"github.com/cockroachdb/pebble/vfs"
	dbm "github.com/cosmos/cosmos-db"

	"weir/internal/txt"
)

// pebbleDB is the default backend: Pebble behind cosmos-db's DB, hardened against full and damaged
// disks. It implements every optional interface of capabilities.go.
type pebbleDB struct {
	db     *pebble.DB
	path   string
	opts   *pebble.Options
	fs     vfs.FS        // below what watches pebble's files
	bulks  atomic.Uint64 // numbers the tables of bulks
	writes sync.RWMutex  // held by writers together, or by Hold alone
	closed sync.Once
	lock   io.Closer // of the folder
	// failed is the first failure of a write, also of those that pebble makes by itself.
	failed    atomic.Pointer[error]
	onFailure func(error) // may be nil
	//weir:goroutine waits for the disk; no answer depends on it
	dead chan struct{} // closed at the first failure
}

// compactions is the number of compactions that may run at once.
const compactions = 2

// blockFill is the percentage of its usual size from which a block of a table ends before an entry
// that does not fit. With Pebble's 90, the header of a block's changes would share one with a value
// of many megabytes, all of which a lookup would read.
const blockFill = 1

// shardTables is the least size of a shard of the table cache, unless there is only one.
const shardTables = 16

// openPebble opens or creates the store in the folder dir/name.db.
//
// Errors: ErrDamaged when its table of contents has changed; those of pebble.
func openPebble(name, dir string, o Options) (dbm.DB, error) {
	path := filepath.Join(dir, name+".db")
	//weir:goroutine waits for the disk; no answer depends on it
	p := &pebbleDB{path: path, onFailure: o.OnFailure, dead: make(chan struct{})}
	po := p.options(o)
	p.opts, p.fs = po, o.FS
	defer po.Cache.Unref()
	defer func() { _ = po.TableCache.Unref() }() // the last reference only if no table was opened
	err := checkManifests(o.FS, path)
	if err == nil {
		err = p.do(func() (err error) {
			p.db, err = pebble.Open(path, po)
			return err
		})
	}
	if err == nil && !o.ReadOnly {
		err = syncFolders(o.FS, dir)
	}
	if err == nil {
		err = removeBulks(o.FS, path)
	}
	if err != nil {
		return nil, err
	}
	return p, nil
}

// syncFolders makes the entry of the store's folder durable, and that of the folder it is in.
// Pebble does so with what is in its own folder only.
func syncFolders(fs vfs.FS, dir string) error {
	for _, d := range []string{dir, filepath.Dir(filepath.Clean(dir))} {
		f, err := fs.OpenDir(d)
		if err != nil {
			return err
		}
		if err := errors.Join(f.Sync(), f.Close()); err != nil {
			return err
		}
	}
	return nil
}

// options are pebble's own.
func (p *pebbleDB) options(o Options) *pebble.Options {
	po := &pebble.Options{
		Cache:                    pebble.NewCache(or(o.CacheSize, CacheSizeDefault)),
		MemTableSize:             uint64(or(o.MemTableSize, MemTableSizeDefault)),
		MaxConcurrentCompactions: func() int { return compactions },
		Logger:                   failing{p},
		FS:                       p.disk(o.FS),
		ReadOnly:                 o.ReadOnly,
		Levels:                   []pebble.LevelOptions{{BlockSizeThreshold: blockFill}},
		EventListener: &pebble.EventListener{BackgroundError: func(err error) {
			if !errors.Is(err, pebble.ErrCancelledCompaction) {
				p.fail(err)
			}
		}},
	}
	// Pebble's own table cache has at least 64 entries, whatever MaxOpenFiles says.
	tables := int(or(int64(o.OpenFiles), OpenFilesDefault))
	shards := max(1, min(po.EnsureDefaults().Experimental.TableCacheShards, tables/shardTables))
	po.TableCache = pebble.NewTableCache(po.Cache, shards, tables)
	return po
}

func or(n, standard int64) int64 {
	if n <= 0 {
		return standard
	}
	return n
}

// failing takes what pebble cannot go on after. Pebble means to end the process then; instead
// the store answers nothing any more, and its owner ends.
type failing struct{ p *pebbleDB }

func (failing) Infof(string, ...any)  {}
func (failing) Errorf(string, ...any) {}
func (f failing) Fatalf(format string, args ...any) {
	for _, a := range args {
		if err, ok := a.(error); ok {
			f.p.fail(err)
		}
	}
	f.p.fail(txt.Errorf(format, args...))
	//weir:goroutine waits for the disk; no answer depends on it
	select {} // pebble is not made for going on here
}

// fail notes the first failure.
func (p *pebbleDB) fail(err error) {
	if p.failed.CompareAndSwap(nil, &err) {
		//weir:goroutine waits for the disk; no answer depends on it
		close(p.dead)
		if p.onFailure != nil {
			p.onFailure(p.Failure())
		}
	}
}

// Failure is the error of every call after a failure.
func (p *pebbleDB) Failure() error {
	if err := p.failed.Load(); err != nil {
		return fmt.Errorf("%w: %w", ErrFailed, *err)
	}
	return nil
}

// do waits for something that pebble does or for a failure: on a full disk pebble waits for ever
// for room.
func (p *pebbleDB) do(f func() error) error {
	//weir:goroutine waits for the disk; no answer depends on it
	done := make(chan error, 1)
	//weir:goroutine waits for the disk; no answer depends on it
	go func() { done <- guard(f) }()
	//weir:goroutine waits for the disk; no answer depends on it
	select {
	//weir:goroutine waits for the disk; no answer depends on it
	case err := <-done:
		if p.Failure() == nil { // pebble may return nil after a failure
			return err
		}
	//weir:goroutine waits for the disk; no answer depends on it
	case <-p.dead:
	}
	return p.Failure()
}

// guard returns the errors that pebble throws: it panics when its log cannot be written.
func guard(f func() error) (err error) {
	defer func() {
		switch e := recover().(type) {
		case nil:
		case error:
			err = e
		default:
			panic(e)
		}
	}()
	return f()
}

// Get implements dbm.DB.
func (p *pebbleDB) Get(key []byte) ([]byte, error) {
	v, _, err := p.AppendValue([]byte{}, key)
	return v, err
}

// Has implements dbm.DB.
func (p *pebbleDB) Has(key []byte) (bool, error) {
	_, ok, err := p.AppendValue(nil, key)
	return ok, err
}

// AppendValue implements valueAppender.
func (p *pebbleDB) AppendValue(b, key []byte) ([]byte, bool, error) {
	if err := p.Failure(); err != nil {
		return nil, false, err
	}
	if len(key) == 0 {
		return nil, false, errEmptyKey
	}
	v, done, err := p.db.Get(key)
	if errors.Is(err, pebble.ErrNotFound) {
		return nil, false, nil
	}
	if err != nil {
		return nil, false, fmt.Errorf("read store: %w", err)
	}
	v = append(b, v...)
	if err := done.Close(); err != nil {
		return nil, false, fmt.Errorf("read store: %w", err)
	}
	return v, true, nil
}

// Flush implements flusher. It does not wait.
func (p *pebbleDB) Flush() error {
	if err := p.Failure(); err != nil {
		return err
	}
	return p.do(func() error { _, err := p.db.AsyncFlush(); return err })
}

// Close implements dbm.DB. A failed store is abandoned, because Pebble may hold its own locks;
// that of its folder is let go, so that others can look at what is there.
func (p *pebbleDB) Close() (err error) {
	p.closed.Do(func() {
		if p.Failure() == nil {
			err = p.do(p.db.Close)
		} else if p.lock != nil {
			err = p.lock.Close()
		}
	})
	return err
}

// Compact rewrites what lies in lo <= key < hi, so that what was deleted there leaves the
// disk; a nil hi means to the end.
func (p *pebbleDB) Compact(lo, hi []byte) error {
	hi, err := p.end(hi)
	if err != nil || bytes.Compare(lo, hi) >= 0 {
		return err
	}
	if err := p.do(func() error { return p.db.Compact(lo, hi, false) }); err != nil {
		return fmt.Errorf("compact store: %w", err)
	}
	return nil
}

// end returns a key behind all others for a nil hi.
func (p *pebbleDB) end(hi []byte) ([]byte, error) {
	if err := p.Failure(); err != nil || hi != nil {
		return hi, err
	}
	it, err := p.db.NewIter(nil)
	if err != nil {
		return nil, fmt.Errorf("scan store: %w", err)
	}
	if it.Last() {
		hi = append(bytes.Clone(it.Key()), 0)
	}
	if err := errors.Join(it.Error(), it.Close()); err != nil {
		return nil, fmt.Errorf("scan store: %w", err)
	}
	return hi, nil
}

// DiskSize estimates the bytes on disk of what lies in lo <= key < hi; a nil hi means to the
// end. What is still in memory, or was deleted and not compacted yet, shows later.
func (p *pebbleDB) DiskSize(lo, hi []byte) (uint64, error) {
	hi, err := p.end(hi)
	if err != nil || bytes.Compare(lo, hi) >= 0 {
		return 0, err
	}
	var n uint64
	err = p.do(func() (err error) {
		n, err = p.db.EstimateDiskUsage(lo, hi)
		return err
	})
	if err != nil {
		return 0, fmt.Errorf("disk usage of the store: %w", err)
	}
	return n, nil
}

// Totals describe a store as a whole, in bytes.
type Totals struct {
	Disk    uint64 // all files
	Tables  uint64 // sorted tables in use
	Written uint64 // since the store was opened: log, tables, compactions
}

// Totals describes the store as a whole.
//
// Errors: ErrFailed.
func (p *pebbleDB) Totals() (t Totals, err error) {
	var m *pebble.Metrics
	if err := p.do(func() error { m = p.db.Metrics(); return nil }); err != nil {
		return t, err
	}
	return Totals{
		Disk:    m.DiskSpaceUsage(),
		Tables:  uint64(m.Total().Size),
		Written: m.WAL.BytesWritten + m.Total().BytesFlushed + m.Total().BytesCompacted,
	}, nil
}

// Print implements dbm.DB. It prints nothing.
func (p *pebbleDB) Print() error { return nil }

// Stats implements dbm.DB. It is empty: Totals returns the statistics with their types.
func (p *pebbleDB) Stats() map[string]string { return nil }
