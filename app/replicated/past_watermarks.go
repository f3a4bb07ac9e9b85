package replicated

import (
	"bytes"
	"encoding/binary"
	"slices"

	"weir/app/units"
	"weir/stream/plan"
	"weir/stream/state"
	"weir/stream/window"
)

// A view that closes results by several streams admits a late change to one of them by the
// watermarks of all, and a backfill must come to the same decision. The unit KindProducers
// therefore has the watermarks of a stream before each transaction in which such a change arrived,
// unless they are those of the previous record. A record is the block time, followed by the
// watermarks.

// pastWatermarksPrefix returns the prefix of the records of a stream, given its late relation.
func pastWatermarksPrefix(late uint32) []byte { return append(units.RelationPrefix(late), 0x21) }

func pastWatermarksKey(late uint32, height int64, tx uint32) []byte {
	key := binary.BigEndian.AppendUint64(pastWatermarksPrefix(late), uint64(height))
	return binary.BigEndian.AppendUint32(key, tx)
}

// comparedKey is the key of the peers that have a record for every late change of a stream. Its
// value is a zero byte, followed by their late relations in ascending order. There is no entry
// before the first late change.
func comparedKey(late uint32) []byte { return append(units.RelationPrefix(late), 0x22) }

// mergedKey is the key of the block time up to which a stream's records have been merged.
func mergedKey(late uint32) []byte { return append(units.RelationPrefix(late), 0x23) }

// compared returns the peers under comparedKey, and whether there is such an entry.
func compared(o *Overlay, late uint32) (peers []uint32, ok bool) {
	entry := o.Get(comparedKey(late))
	for at := 1; at < len(entry); at += 4 {
		peers = append(peers, binary.BigEndian.Uint32(entry[at:]))
	}
	return peers, entry != nil
}

// NoteLateChange notes that a stream has a late change for which only some peers have a record.
func NoteLateChange(o *Overlay, late uint32, peers []uint32) {
	peers = slices.Compact(slices.Sorted(slices.Values(peers)))
	if before, ok := compared(o, late); ok {
		peers = slices.DeleteFunc(peers, func(p uint32) bool {
			_, found := slices.BinarySearch(before, p)
			return !found
		})
		if len(peers) == len(before) {
			return
		}
	}
	entry := []byte{0}
	for _, p := range peers {
		entry = binary.BigEndian.AppendUint32(entry, p)
	}
	o.Set(comparedKey(late), entry)
}

// KnowsPastWatermarks reports whether the peer has a record for every late change of the stream,
// given the block time of that stream's oldest batch.
func KnowsPastWatermarks(o *Overlay, c plan.Comparison, since int64) bool {
	peers, hasLate := compared(o, c.Late)
	merged := o.Get(mergedKey(c.Peer))
	return !hasLate || slices.Contains(peers, c.Peer) &&
		(merged == nil || int64(binary.BigEndian.Uint64(merged)) < since)
}

// pastWatermarks returns the encoded watermarks of the last record up to a transaction, or nil.
func pastWatermarks(r state.Reader, late uint32, height int64, tx uint32) (marks []byte) {
	end := append(pastWatermarksKey(late, height, tx), 0)
	state.ScanBackward(r, pastWatermarksPrefix(late), end, func(_, record []byte) bool {
		marks = bytes.Clone(record[8:])
		return false
	})
	return marks
}

// PastWatermark implements operator.PastWatermarks over the unit KindProducers.
func PastWatermark(r state.Reader, late uint32, k int, height int64, tx uint32) int64 {
	marks := pastWatermarks(r, late, height, tx)
	if len(marks) < 8*(k+1) {
		return window.None
	}
	return int64(binary.BigEndian.Uint64(marks[8*k:]))
}

// PastWatermarks is the state of a stream before a transaction.
type PastWatermarks struct {
	Late       uint32 // the stream's late relation
	Height     int64
	Tx         uint32
	Now        int64 // block time
	Watermarks []int64
	NotesLoss  bool // merging records writes mergedKey
	// Horizon returns the block time of the oldest late change that may yet need a record of the
	// stream. That change can belong to any other stream.
	Horizon func() int64
}

// Record writes the watermarks to the unit KindProducers, unless they have not changed. It also
// merges the two oldest records, up to twice, if both precede the horizon.
func (p PastWatermarks) Record(o *Overlay) {
	record := binary.BigEndian.AppendUint64(nil, uint64(p.Now))
	for _, w := range p.Watermarks {
		record = binary.BigEndian.AppendUint64(record, uint64(w))
	}
	if bytes.Equal(pastWatermarks(o, p.Late, p.Height, p.Tx), record[8:]) {
		return
	}
	o.Set(pastWatermarksKey(p.Late, p.Height, p.Tx), record)
	var expired []state.Change
	prefix, horizon := pastWatermarksPrefix(p.Late), p.Horizon()
	o.Scan(prefix, state.Successor(prefix), func(key, record []byte) bool {
		if int64(binary.BigEndian.Uint64(record)) >= horizon {
			return false
		}
		expired = append(expired, state.Change{Key: bytes.Clone(key), Value: bytes.Clone(record)})
		return len(expired) < 3
	})
	// The oldest key gets the newest value, so that a backfill never sees a watermark fall.
	for i := 1; i < len(expired); i++ {
		o.Set(expired[0].Key, expired[i].Value)
		o.Delete(expired[i].Key)
		if p.NotesLoss {
			o.Set(mergedKey(p.Late), expired[i].Value[:8])
		}
	}
}
