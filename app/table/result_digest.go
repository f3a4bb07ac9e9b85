package table

import (
	"crypto/sha256"
	"encoding/binary"
	"hash"

	"weir/app/tx"
	"weir/stream/row"
	"weir/stream/value"
)

// ResultDigest computes the result digest of a statement, on which conflict detection is based. It
// hashes the rows and the row count that the client sees, and optionally the rows that UPDATE and
// DELETE found. If two executions have equal digests, no concurrent write made a difference that
// the client could observe. Only values are hashed, not heights or hidden columns.
// docs/spec/header.md specifies the format.
type ResultDigest struct {
	h          hash.Hash
	repeatable bool
	buf        []byte
}

// NewResultDigest starts the digest of a statement. With repeatable, it also covers the rows that
// UPDATE and DELETE find.
func NewResultDigest(repeatable bool) *ResultDigest {
	return &ResultDigest{h: sha256.New(), repeatable: repeatable}
}

// The tags of the records in a digest.
const (
	tagReturned = 1 // a row returned to the client
	tagFound    = 2 // a row that was updated or deleted
	tagCount    = 3
	tagAssigned = 4 // a setting that a routine has changed
)

func (d *ResultDigest) add(tag byte, vals []value.Datum) {
	d.buf = row.AppendRowDatums(append(d.buf[:0], tag, 0, 0, 0, 0), vals)
	binary.BigEndian.PutUint32(d.buf[1:], uint32(len(d.buf)-5))
	d.h.Write(d.buf)
}

// Row adds a row that the statement returns. It does nothing on a nil digest.
func (d *ResultDigest) Row(vals []value.Datum) {
	if d != nil {
		d.add(tagReturned, vals)
	}
}

// Assignment adds the name, the value and the scope of a setting.
func (d *ResultDigest) Assignment(vals ...value.Datum) { d.add(tagAssigned, vals) }

// CoverFoundRows makes the digest cover the rows that the statement finds, at any isolation level.
// It does nothing on a nil digest.
func (d *ResultDigest) CoverFoundRows() {
	if d != nil {
		d.repeatable = true
	}
}

// CoversFoundRows reports whether the digest covers the rows that the statement finds.
func (d *ResultDigest) CoversFoundRows() bool { return d != nil && d.repeatable }

// foundRow adds the previous values of a row that the statement updates or deletes.
func (d *ResultDigest) foundRow(vals []value.Datum) {
	if d.CoversFoundRows() {
		d.add(tagFound, vals)
	}
}

// Sum adds the row count of the statement's command tag, and returns the digest.
func (d *ResultDigest) Sum(rows int64) []byte {
	d.h.Write(binary.BigEndian.AppendUint64([]byte{tagCount}, uint64(rows)))
	return d.h.Sum(nil)[:tx.ShownSize]
}
