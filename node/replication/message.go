package replication

import (
	"cmp"
	"encoding/binary"
	"slices"

	"weir/node/pgcatalog"
	"weir/node/pgwire"
	"weir/node/pgwire/format"
	"weir/stream/batch"
	"weir/stream/catalog"
)

// This file encodes the messages of version 1 of the pgoutput protocol (see "Logical Replication
// Message Formats" in PostgreSQL's manual). Weir publishes no user-defined types, so it sends no
// Type messages. pgx covers only the enclosing wire protocol, and pglogrepl can only decode these
// messages.

// epoch is the protocol's time origin, 2000-01-01, in microseconds since 1970.
const epoch = 946_684_800_000_000

// envelope appends the XLogData header for a message at pos.
func envelope(dst []byte, pos LSN, now int64) []byte {
	dst = binary.BigEndian.AppendUint64(append(dst, 'w'), uint64(pos))
	dst = binary.BigEndian.AppendUint64(dst, uint64(pos))
	return binary.BigEndian.AppendUint64(dst, uint64(now-epoch))
}

// keepalive appends a keepalive message, which reports that everything up to pos has been sent, and
// optionally requests a reply.
func keepalive(dst []byte, pos LSN, now int64, wantsReply bool) []byte {
	dst = binary.BigEndian.AppendUint64(append(dst, 'k'), uint64(pos))
	dst = binary.BigEndian.AppendUint64(dst, uint64(now-epoch))
	if wantsReply {
		return append(dst, 1)
	}
	return append(dst, 0)
}

// status parses a standby status update, in which the client confirms the position up to which it
// has flushed all changes.
func status(data []byte) (confirmed LSN, wantsReply, ok bool) {
	if len(data) != 34 || data[0] != 'r' {
		return 0, false, false
	}
	return LSN(binary.BigEndian.Uint64(data[9:])), data[33] == 1, true
}

func begin(dst []byte, height, micros int64) []byte {
	dst = binary.BigEndian.AppendUint64(append(dst, 'B'), uint64(at(height, commitNumber)))
	dst = binary.BigEndian.AppendUint64(dst, uint64(micros-epoch))
	return binary.BigEndian.AppendUint32(dst, uint32(height))
}

func commit(dst []byte, height, micros int64) []byte {
	dst = binary.BigEndian.AppendUint64(append(dst, 'C', 0), uint64(at(height, commitNumber)))
	dst = binary.BigEndian.AppendUint64(dst, uint64(End(height)))
	return binary.BigEndian.AppendUint64(dst, uint64(micros-epoch))
}

func truncate(dst []byte, id uint32) []byte {
	dst = binary.BigEndian.AppendUint32(append(dst, 'T'), 1)
	return binary.BigEndian.AppendUint32(append(dst, 0), id)
}

// textEncoder converts names and values to the client's encoding. It keeps the first error, after
// which no message may be sent.
type textEncoder struct {
	peer pgwire.Peer
	err  error
}

// encode converts the text at dst[start:].
func (e *textEncoder) encode(dst []byte, start int) []byte {
	out, err := e.peer.Encode(dst, start)
	if err != nil {
		e.err = cmp.Or(e.err, err)
		return dst[:start]
	}
	return out
}

// appendName appends a string with its terminator.
func (e *textEncoder) appendName(dst []byte, name string) []byte {
	return append(e.encode(append(dst, name...), len(dst)), 0)
}

// relationInfo describes a relation as replication clients see it.
type relationInfo struct {
	*catalog.Relation
	text    *textEncoder
	schema  string
	columns []int  // the columns that SELECT * returns
	key     []bool // for each of columns, whether it is part of the replica identity
	full    bool   // REPLICA IDENTITY FULL: with no visible key, all columns identify a row
}

func relationInfoOf(cat *catalog.Catalog, r *catalog.Relation) *relationInfo {
	s := &relationInfo{
		Relation: r, schema: cat.SchemaName(r.Schema),
		full: pgcatalog.ReplicaIdentity(r) == pgcatalog.IdentityFull,
	}
	isKey := make([]bool, len(r.Columns))
	for _, c := range r.ShownKey() {
		isKey[c] = true
	}
	for i, c := range r.Columns {
		if !c.Hidden {
			s.columns, s.key = append(s.columns, i), append(s.key, s.full || isKey[i])
		}
	}
	return s
}

// equal reports whether s and o look the same to clients.
func (s *relationInfo) equal(o *relationInfo) bool {
	return s.schema == o.schema && s.Name == o.Name && s.full == o.full &&
		slices.Equal(s.key, o.key) && slices.EqualFunc(s.columns, o.columns, func(a, b int) bool {
		x, y := s.Columns[a], o.Columns[b]
		return x.Name == y.Name && x.Type == y.Type
	})
}

// describe appends the Relation message, which must precede the changes of the relation.
func (s *relationInfo) describe(dst []byte) []byte {
	dst = binary.BigEndian.AppendUint32(append(dst, 'R'), s.ID)
	dst = s.text.appendName(s.text.appendName(dst, s.schema), s.Name)
	dst = append(dst, pgcatalog.ReplicaIdentity(s.Relation)[0])
	dst = binary.BigEndian.AppendUint16(dst, uint16(len(s.columns)))
	for i, c := range s.columns {
		flags := byte(0)
		if s.key[i] {
			flags = 1
		}
		col := s.Columns[c]
		dst = s.text.appendName(append(dst, flags), col.Name)
		dst = binary.BigEndian.AppendUint32(dst, pgwire.OID(col.Type))
		dst = binary.BigEndian.AppendUint32(dst, uint32(pgwire.TypeModifier(col.Type)))
	}
	return dst
}

func (s *relationInfo) insert(dst []byte, b *batch.Batch, row int) []byte {
	return s.row(binary.BigEndian.AppendUint32(append(dst, 'I'), s.ID), 'N', b, row)
}

// update appends an Update message. The key is unchanged, so the old row is not included.
func (s *relationInfo) update(dst []byte, b *batch.Batch, row int) []byte {
	return s.row(binary.BigEndian.AppendUint32(append(dst, 'U'), s.ID), 'N', b, row)
}

func (s *relationInfo) delete(dst []byte, b *batch.Batch, row int) []byte {
	kind := byte('K')
	if s.full {
		kind = 'O'
	}
	return s.row(binary.BigEndian.AppendUint32(append(dst, 'D'), s.ID), kind, b, row)
}

// row appends the TupleData of a row, or of its key only if kind is 'K'.
func (s *relationInfo) row(dst []byte, kind byte, b *batch.Batch, row int) []byte {
	dst = binary.BigEndian.AppendUint16(append(dst, kind), uint16(len(s.columns)))
	for i, c := range b.Cols {
		if kind == 'K' && !s.key[i] || c.IsNull(row) {
			dst = append(dst, 'n')
			continue
		}
		dst = append(dst, 't', 0, 0, 0, 0)
		start := len(dst)
		dst = s.text.encode(format.AppendVec(dst, c, row, format.Text), start)
		binary.BigEndian.PutUint32(dst[start-4:], uint32(len(dst)-start))
	}
	return dst
}

// sameKey reports whether two rows have the same replica identity key.
func (s *relationInfo) sameKey(a *batch.Batch, i int, b *batch.Batch, j int) bool {
	if s.full {
		return false
	}
	for c, is := range s.key {
		if is && !a.Cols[c].Identical(i, b.Cols[c], j) {
			return false
		}
	}
	return true
}
