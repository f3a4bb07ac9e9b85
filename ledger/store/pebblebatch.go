package store

import (
	"errors"

	"github.com/cockroachdb/pebble"
	dbm "github.com/cosmos/cosmos-db"
)

// Violations of the contract of dbm.DB. cosmos-db does not export its own errors for them.
var (
	errEmptyKey    = errors.New("store: the key is empty")
	errNilValue    = errors.New("store: the value is nil")
	errBatchClosed = errors.New("store: the batch has been written or closed")
)

// pebbleBatch is an atomic batch of a pebbleDB.
type pebbleBatch struct {
	p *pebbleDB
	w *pebble.Batch // nil once written or closed
}

// NewBatch implements dbm.DB.
func (p *pebbleDB) NewBatch() dbm.Batch { return &pebbleBatch{p, p.db.NewBatch()} }

// NewBatchWithSize implements dbm.DB.
func (p *pebbleDB) NewBatchWithSize(size int) dbm.Batch {
	return &pebbleBatch{p, p.db.NewBatchWithSize(size)}
}

// Set implements dbm.DB.
func (p *pebbleDB) Set(key, value []byte) error {
	b := p.NewBatch()
	return writeOne(b, b.Set(key, value), b.Write)
}

// SetSync implements dbm.DB.
func (p *pebbleDB) SetSync(key, value []byte) error {
	b := p.NewBatch()
	return writeOne(b, b.Set(key, value), b.WriteSync)
}

// Delete implements dbm.DB.
func (p *pebbleDB) Delete(key []byte) error {
	b := p.NewBatch()
	return writeOne(b, b.Delete(key), b.Write)
}

// DeleteSync implements dbm.DB.
func (p *pebbleDB) DeleteSync(key []byte) error {
	b := p.NewBatch()
	return writeOne(b, b.Delete(key), b.WriteSync)
}

// writeOne writes a batch unless adding its only operation failed with err, and closes it.
func writeOne(b dbm.Batch, err error, write func() error) error {
	if err == nil {
		err = write()
	}
	return errors.Join(err, b.Close())
}

// check returns an error if an operation on key cannot be added.
func (b *pebbleBatch) check(key []byte) error {
	if b.w == nil {
		return errBatchClosed
	}
	if len(key) == 0 {
		return errEmptyKey
	}
	return nil
}

// Set implements dbm.Batch.
func (b *pebbleBatch) Set(key, value []byte) error {
	if err := b.check(key); err != nil {
		return err
	}
	if value == nil {
		return errNilValue
	}
	return b.w.Set(key, value, nil)
}

// Delete implements dbm.Batch.
func (b *pebbleBatch) Delete(key []byte) error {
	if err := b.check(key); err != nil {
		return err
	}
	return b.w.Delete(key, nil)
}

// DeleteRange implements rangeBatch.
func (b *pebbleBatch) DeleteRange(lo, hi []byte) error {
	if err := b.check(hi); err != nil {
		return err
	}
	return b.w.DeleteRange(lo, hi, nil)
}

// Write implements dbm.Batch.
func (b *pebbleBatch) Write() error { return b.commit(pebble.NoSync) }

// WriteSync implements dbm.Batch. It also makes all earlier batches durable.
func (b *pebbleBatch) WriteSync() error {
	if b.w != nil && b.w.Empty() { // Pebble skips an empty batch, and with it the sync
		if err := b.w.LogData(nil, nil); err != nil {
			return err
		}
	}
	return b.commit(pebble.Sync)
}

func (b *pebbleBatch) commit(how *pebble.WriteOptions) error {
	p, w := b.p, b.w
	if w == nil {
		return errBatchClosed
	}
	if err := p.Failure(); err != nil {
		return err
	}
	b.w = nil // after a failure Pebble may still be using w, so Close must not recycle it
	p.writes.RLock()
	err := p.do(func() error { return w.Commit(how) })
	p.writes.RUnlock()
	if err == nil {
		return w.Close()
	}
	p.fail(err)
	return p.Failure()
}

// Close implements dbm.Batch.
func (b *pebbleBatch) Close() error {
	w := b.w
	if b.w = nil; w == nil {
		return nil
	}
	return w.Close()
}

// GetByteSize implements dbm.Batch.
func (b *pebbleBatch) GetByteSize() (int, error) {
	if b.w == nil {
		return 0, errBatchClosed
	}
	return b.w.Len(), nil
}
