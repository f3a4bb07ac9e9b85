package store

import (
	"bytes"

	dbm "github.com/cosmos/cosmos-db"
)

// memDB is cosmos-db's MemDB with snapshot iterators. MemDB's own iterators hold a read lock until
// they are exhausted, so a caller deadlocks if it writes during an iteration, as CometBFT's
// evidence pool does, or reads during one while another goroutine waits to write.
type memDB struct{ *dbm.MemDB }

// Iterator implements dbm.DB.
func (m memDB) Iterator(start, end []byte) (dbm.Iterator, error) {
	return drain(m.MemDB.Iterator(start, end))
}

// ReverseIterator implements dbm.DB.
func (m memDB) ReverseIterator(start, end []byte) (dbm.Iterator, error) {
	return drain(m.MemDB.ReverseIterator(start, end))
}

// drain collects the entries of a MemDB iterator. MemDB never modifies them, so none is copied.
func drain(it dbm.Iterator, err error) (dbm.Iterator, error) {
	if err != nil {
		return nil, err
	}
	s := &sliceIterator{}
	for s.start, s.end = it.Domain(); it.Valid(); it.Next() {
		s.entries = append(s.entries, entry{it.Key(), it.Value()})
	}
	return s, it.Close()
}

// sliceIterator is a dbm.Iterator over a list of entries.
type sliceIterator struct {
	start, end []byte
	entries    []entry
}

func (s *sliceIterator) Domain() (start, end []byte) { return s.start, s.end }
func (s *sliceIterator) Valid() bool                 { return len(s.entries) > 0 }
func (s *sliceIterator) Next()                       { s.entries = s.entries[1:] }
func (s *sliceIterator) Key() []byte                 { return bytes.Clone(s.entries[0].key) }
func (s *sliceIterator) Value() []byte               { return bytes.Clone(s.entries[0].value) }
func (s *sliceIterator) Error() error                { return nil }
func (s *sliceIterator) Close() error                { return nil }
