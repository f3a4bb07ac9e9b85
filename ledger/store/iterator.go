package store

import (
	"bytes"
	"errors"

	"github.com/cockroachdb/pebble"
	dbm "github.com/cosmos/cosmos-db"
)

// pebbleIterator iterates over a snapshot of the database. It must be closed before the database.
type pebbleIterator struct {
	p          *pebbleDB
	it         *pebble.Iterator
	start, end []byte
	back       bool
	value      []byte
	err        error // ends it
}

// Iterator implements dbm.DB.
func (p *pebbleDB) Iterator(start, end []byte) (dbm.Iterator, error) {
	return p.iterate(start, end, false)
}

// ReverseIterator implements dbm.DB.
func (p *pebbleDB) ReverseIterator(start, end []byte) (dbm.Iterator, error) {
	return p.iterate(start, end, true)
}

func (p *pebbleDB) iterate(start, end []byte, back bool) (dbm.Iterator, error) {
	if start != nil && len(start) == 0 || end != nil && len(end) == 0 {
		return nil, errEmptyKey
	}
	if err := p.Failure(); err != nil {
		return nil, err
	}
	it, err := p.db.NewIter(&pebble.IterOptions{LowerBound: start, UpperBound: end})
	if err != nil {
		return nil, err
	}
	i := &pebbleIterator{p: p, it: it, start: start, end: end, back: back}
	if back {
		i.stand(it.Last())
	} else {
		i.stand(it.First())
	}
	return i, nil
}

// Domain returns the bounds of the iterator.
func (i *pebbleIterator) Domain() (start, end []byte) { return i.start, i.end }

// Borrow implements borrower.
func (i *pebbleIterator) Borrow() (key, value []byte) { return i.it.Key(), i.value }

// stand reads the entry that the iterator has come to.
func (i *pebbleIterator) stand(valid bool) {
	i.value = nil
	if valid {
		i.value, i.err = i.it.ValueAndErr()
	}
	i.err = errors.Join(i.err, i.it.Error())
	if i.err == nil {
		i.err = i.p.Failure() // a block that was damaged may have been passed over
	}
}

// Valid tells whether there is an entry. After the last one, Error tells whether it was that.
func (i *pebbleIterator) Valid() bool { return i.err == nil && i.it.Valid() }

// Next goes to the next entry. There has to be one now.
func (i *pebbleIterator) Next() {
	if i.back {
		i.stand(i.it.Prev())
	} else {
		i.stand(i.it.Next())
	}
}

// Key returns a copy of the key.
func (i *pebbleIterator) Key() []byte { return bytes.Clone(i.it.Key()) }

// Value returns a copy of the value, which is not nil.
func (i *pebbleIterator) Value() []byte { return append([]byte{}, i.value...) }

// Error is why there are no more entries, nil when there are or the last one was visited.
func (i *pebbleIterator) Error() error { return i.err }

// Close releases the iterator.
func (i *pebbleIterator) Close() error { return errors.Join(i.err, i.it.Close()) }
