package store

import (
	"bytes"
	"errors"
	"fmt"
	"path/filepath"

	"github.com/cockroachdb/pebble/vfs"
	dbm "github.com/cosmos/cosmos-db"
	levelerrors "github.com/syndtr/goleveldb/leveldb/errors"
	"github.com/syndtr/goleveldb/leveldb/filter"
	"github.com/syndtr/goleveldb/leveldb/opt"
	"github.com/syndtr/goleveldb/leveldb/util"
)

// levelMarker is an empty file in the directory of every goleveldb store. Pebble and goleveldb use
// the same names for their manifests and logs, so those do not identify the backend.
const levelMarker = "GOLEVELDB"

// levelDB is cosmos-db's GoLevelDB with every write synced. goleveldb does not sync a journal when
// it switches to the next one, so a power failure could otherwise lose a batch and keep a later,
// synced one.
type levelDB struct{ *dbm.GoLevelDB }

// openLevelDB opens or creates the goleveldb store in the directory dir/name.db.
func openLevelDB(name, dir string, o Options) (dbm.DB, error) {
	if o.FS != vfs.Default {
		return nil, fmt.Errorf("goleveldb on a custom file system: %w", errors.ErrUnsupported)
	}
	if !o.ReadOnly {
		if err := markLevelDB(filepath.Join(dir, name+dbm.DBFileSuffix)); err != nil {
			return nil, err
		}
	}
	db, err := dbm.NewGoLevelDBWithOpts(name, dir, &opt.Options{
		Filter:                 filter.NewBloomFilter(10), // cosmos-db's default
		BlockCacheCapacity:     int(or(o.CacheSize, CacheSizeDefault)),
		WriteBuffer:            int(or(o.MemTableSize, MemTableSizeDefault)),
		OpenFilesCacheCapacity: int(or(int64(o.OpenFiles), OpenFilesDefault)),
		ReadOnly:               o.ReadOnly,
		// Large batches go through the journal too, so that recovery replays all batches in order.
		DisableLargeBatchTransaction: true,
	})
	if levelerrors.IsCorrupted(err) {
		err = fmt.Errorf("%w: %w", ErrDamaged, err)
	}
	if err != nil {
		return nil, err
	}
	return levelDB{db}, nil
}

// markLevelDB durably creates a store's directory and marker, before goleveldb writes any file.
func markLevelDB(path string) error {
	if err := vfs.Default.MkdirAll(path, 0o755); err != nil {
		return err
	}
	marker := filepath.Join(path, levelMarker)
	if _, err := vfs.Default.Stat(marker); err == nil {
		return nil
	}
	f, err := vfs.Default.Create(marker)
	if err != nil {
		return err
	}
	return errors.Join(f.Close(), syncFolders(vfs.Default, path),
		syncFolders(vfs.Default, filepath.Dir(path)))
}

// Set implements dbm.DB.
func (l levelDB) Set(key, value []byte) error { return l.SetSync(key, value) }

// Delete implements dbm.DB.
func (l levelDB) Delete(key []byte) error { return l.DeleteSync(key) }

// NewBatch implements dbm.DB.
func (l levelDB) NewBatch() dbm.Batch { return syncedBatch{l.GoLevelDB.NewBatch()} }

// NewBatchWithSize implements dbm.DB.
func (l levelDB) NewBatchWithSize(size int) dbm.Batch {
	return syncedBatch{l.GoLevelDB.NewBatchWithSize(size)}
}

// syncedBatch is a batch that is always written with a sync.
type syncedBatch struct{ dbm.Batch }

func (b syncedBatch) Write() error { return b.WriteSync() }

// Compact implements compacter.
func (l levelDB) Compact(lo, hi []byte) error {
	if hi != nil && bytes.Compare(lo, hi) >= 0 {
		return nil
	}
	if err := l.ForceCompact(lo, hi); err != nil {
		return fmt.Errorf("compact store: %w", err)
	}
	return nil
}

// DiskSize implements compacter.
func (l levelDB) DiskSize(lo, hi []byte) (uint64, error) {
	if hi == nil { // SizeOf would treat nil as the smallest key
		it := l.DB().NewIterator(nil, nil)
		defer it.Release()
		if !it.Last() {
			return 0, it.Error()
		}
		hi = append(bytes.Clone(it.Key()), 0)
	}
	sizes, err := l.DB().SizeOf([]util.Range{{Start: lo, Limit: hi}})
	if err != nil {
		return 0, fmt.Errorf("disk usage of the store: %w", err)
	}
	return uint64(sizes.Sum()), nil
}
