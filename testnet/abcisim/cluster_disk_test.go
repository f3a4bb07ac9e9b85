package abcisim

import (
	"bytes"
	"errors"
	"maps"
	"math/rand/v2"
	"os"
	"path/filepath"
	"slices"

	cmtdb "github.com/cometbft/cometbft-db"

	"weir/ledger/store"
)

// disk is what a replica keeps across a loss of power.
type disk struct {
	home   string // has the configuration, the signing state and the WAL
	stores map[string]*store.Memory
	// previous has the stores as they were when the power came back the time before.
	previous, booted map[string]*store.Memory
}

func (d *disk) store(name string) *store.Memory {
	if d.stores[name] == nil {
		d.stores[name] = store.NewMemory()
	}
	return d.stores[name]
}

// afterPowerLoss returns a copy in which each store has lost some of its unsynced writes. The WAL
// lacks its buffer, and may end in a torn record.
func (d *disk) afterPowerLoss(r *rand.Rand) (next *disk, err error) {
	next = &disk{
		stores: map[string]*store.Memory{}, previous: d.booted, booted: map[string]*store.Memory{},
	}
	for _, name := range slices.Sorted(maps.Keys(d.stores)) {
		next.stores[name] = d.stores[name].Crash(r.IntN(d.stores[name].Unsynced() + 1))
		next.booted[name] = next.stores[name].Crash(0)
	}
	if next.home, err = os.MkdirTemp("", "home"); err != nil {
		return nil, err
	}
	if err := os.CopyFS(next.home, os.DirFS(d.home)); err != nil || r.IntN(3) > 0 {
		return next, err
	}
	wal := filepath.Join(next.home, "data", "cs.wal", "wal")
	records, _ := os.ReadFile(wal) // a joining node has none
	if len(records) < 12 {
		return next, nil
	}
	return next, os.WriteFile(wal, append(records, records[:1+r.IntN(12)]...), 0o600)
}

// poweredStore lets the power fail before any write.
type poweredStore struct {
	*store.Memory
	process *process
}

func (s poweredStore) Write(b *store.Batch, sync bool) error {
	s.process.step()
	return s.Memory.Write(b, sync && !s.process.dropsSyncs)
}

// mirroredDB is one of CometBFT's stores in memory, whose writes also go to a simulated disk.
type mirroredDB struct {
	cmtdb.DB
	disk store.KV
}

func mirror(db cmtdb.DB, disk store.KV) (cmtdb.DB, error) {
	return mirroredDB{db, disk}, disk.Scan(nil, nil, func(k, v []byte) error {
		return db.Set(k, append([]byte{}, v...))
	})
}

func (d mirroredDB) Set(k, v []byte) error     { return d.put(k, v, false) }
func (d mirroredDB) SetSync(k, v []byte) error { return d.put(k, v, true) }
func (d mirroredDB) Delete(k []byte) error     { return d.put(k, nil, false) }
func (d mirroredDB) DeleteSync(k []byte) error { return d.put(k, nil, true) }
func (d mirroredDB) NewBatch() cmtdb.Batch     { return d.newBatch() }

func (d mirroredDB) newBatch() *mirroredBatch {
	return &mirroredBatch{Batch: d.DB.NewBatch(), disk: d.disk}
}

func (d mirroredDB) put(k, v []byte, sync bool) error {
	b := d.newBatch()
	if v == nil {
		return errors.Join(b.Delete(k), b.write(sync))
	}
	return errors.Join(b.Set(k, v), b.write(sync))
}

type mirroredBatch struct {
	cmtdb.Batch
	disk   store.KV
	writes store.Batch
}

func (b *mirroredBatch) Set(k, v []byte) error {
	b.writes.Set(bytes.Clone(k), bytes.Clone(v))
	return b.Batch.Set(k, v)
}

func (b *mirroredBatch) Delete(k []byte) error {
	b.writes.Delete(bytes.Clone(k))
	return b.Batch.Delete(k)
}

func (b *mirroredBatch) Write() error     { return b.write(false) }
func (b *mirroredBatch) WriteSync() error { return b.write(true) }

func (b *mirroredBatch) write(sync bool) error {
	return errors.Join(b.disk.Write(&b.writes, sync), b.Batch.Write())
}
