package store

import (
	"errors"
	"fmt"
	"slices"

	"github.com/cockroachdb/pebble/sstable"
)

// Verify checks every block of every table against its checksum. A scan is not enough: it skips
// the blocks that a range deletion covers, but a compaction reads them and then fails the store.
// Verify calls proceed before each table, and returns its error. The store must be read-only. It
// does nothing on a backend other than Pebble.
func (s *Store) Verify(proceed func() error) error {
	if v, ok := s.db.(verifier); ok {
		return v.Verify(proceed)
	}
	return s.Failure()
}

// Verify implements verifier.
func (p *pebbleDB) Verify(proceed func() error) error {
	levels, err := p.db.SSTables()
	if err != nil {
		return fmt.Errorf("verify store: %w", err)
	}
	for _, t := range slices.Concat(levels...) {
		if err := proceed(); err != nil {
			return err
		}
		path := p.fs.PathJoin(p.path, t.BackingSSTNum.String()+".sst")
		if err := p.verifyTable(path); err != nil {
			return fmt.Errorf("%w: %s: %w", ErrDamaged, path, err)
		}
	}
	return nil
}

func (p *pebbleDB) verifyTable(path string) error {
	f, err := p.fs.Open(path)
	if err != nil {
		return err
	}
	readable, err := sstable.NewSimpleReadable(f)
	if err != nil {
		return errors.Join(err, f.Close())
	}
	r, err := sstable.NewReader(readable, sstable.ReaderOptions{}) // closes the file if it fails
	if err != nil {
		return err
	}
	return errors.Join(r.ValidateBlockChecksums(), r.Close())
}
