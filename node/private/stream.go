package private

import (
	"fmt"
	"slices"

	"weir/app"
	"weir/app/leaf"
	"weir/app/logrows"
	"weir/app/registry"
	"weir/app/units"
	"weir/ledger/eventlog"
	"weir/node/session"
	"weir/stream/value"
)

// entryKind is the column kind of a database's stream.
type entryKind int16

const (
	kindKey         entryKind = 1 // the wraps of an epoch's key
	kindTransaction entryKind = 2 // encrypted
	kindSignatures  entryKind = 3 // encrypted
	kindTick        entryKind = 4 // empty; it asks for a block
	kindHandover    entryKind = 5 // the keys of earlier epochs, for a newcomer
	kindPart        entryKind = 6 // of a snapshot; encrypted
	kindSnapshot    entryKind = 7 // the head of one; encrypted
)

// The columns of the stream, as package execute declares them.
const (
	columnKind = iota
	columnEpoch
	columnMore // the entry continues in the next row
	columnData
)

// partSize is the most of an entry that one row has. It is well below the limit on rows.
const partSize = 512 << 10

// entry is one or more rows that a member has appended.
type entry struct {
	kind  entryKind
	epoch uint32
	org   string
	data  []byte
}

// rows returns the entry as rows of a stream.
func (e *entry) rows(stream uint32) session.Rows {
	r := session.Rows{Relation: stream, Version: 1}
	for _, kind := range []value.Kind{value.Int2, value.Int4, value.Bool, value.Bytea} {
		r.Cols = append(r.Cols, value.NewVec(value.Of(kind), 0))
	}
	for rest, more := e.data, true; more; r.N++ {
		part := rest[:min(len(rest), partSize)]
		rest = rest[len(part):]
		more = len(rest) > 0
		r.Cols[columnKind].AppendInt(int64(e.kind))
		r.Cols[columnEpoch].AppendInt(int64(e.epoch))
		r.Cols[columnMore].AppendDatum(value.NewBool(more))
		r.Cols[columnData].AppendBytes(part)
	}
	return r
}

// cursor is the place of an entry: a batch of the stream, and the number of entries before it
// there.
type cursor struct {
	Leaf  uint64
	Entry int
}

// source reads the stream and the registry in one state of the network. It is for one goroutine.
type source struct {
	registry.Registry
	log    *eventlog.Log
	stream *logrows.Stream
	// decoded has the batches that were read last. Most are needed twice: on arrival, and for a block.
	decoded map[uint64][]entry
}

func newSource(network *app.Snapshot, stream uint32) (*source, error) {
	def := network.Catalog.ByID(stream)
	if def == nil {
		return nil, ErrDropped
	}
	rows, err := logrows.New(def)
	return &source{
		Registry: registry.Registry{Overlay: network.Reader(units.KindAuth)},
		log:      network.Version.Log(units.Log(stream)), stream: rows, decoded: map[uint64][]entry{},
	}, err
}

func (s *source) leaf(index uint64) (*leaf.Leaf, error) {
	b, err := s.log.Leaf(index)
	if err != nil {
		return nil, fmt.Errorf("batch %d of the database's stream: %w", index, err)
	}
	return leaf.Decode(b)
}

// has reports whether the stream has the last batch that a position has taken in.
func (s *source) has(at *Position) bool {
	if at.Leaves > s.log.Size() {
		return false
	}
	lf, err := s.leaf(at.Leaves - 1)
	return err == nil && lf.Height == at.Network && lf.TimeMicros == at.Time
}

// entries returns the entries of a batch. Rejected rows and an unfinished entry are left out.
func (s *source) entries(index uint64) ([]entry, error) {
	if list, ok := s.decoded[index]; ok {
		return list, nil
	}
	lf, err := s.leaf(index)
	if err != nil {
		return nil, err
	}
	payload, err := s.log.Payload(index)
	if err != nil {
		return nil, err
	}
	cols, n, err := s.stream.Decode(lf.Schema, payload, int(lf.Rows))
	if err != nil {
		return nil, err
	}
	var list []entry
	var data []byte
	for i := range n {
		if lf.Rejected.Get(i) {
			continue
		}
		if data = append(data, cols[columnData].Datum(i).S...); !cols[columnMore].Datum(i).Bool() {
			list = append(list, entry{
				kind: entryKind(cols[columnKind].Datum(i).I), epoch: uint32(cols[columnEpoch].Datum(i).I),
				org: lf.Role, data: slices.Clip(data),
			})
			data = nil
		}
	}
	s.decoded[index] = list
	return list, nil
}

// entry returns an entry that exists.
func (s *source) entry(at cursor) (*entry, error) {
	list, err := s.entries(at.Leaf)
	if err != nil {
		return nil, err
	}
	return &list[at.Entry], nil
}
