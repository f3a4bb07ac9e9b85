package verify

import (
	"encoding/binary"
	"errors"
	"fmt"
	"math"
	"slices"

	"weir/app/leaf"
	names "weir/app/units"
	"weir/client/verify/refusal"
	"weir/ledger/proof"
	"weir/ledger/wire"
)

// Retention proves which batches of streams have expired or been erased. Neither changes the root
// of a log, so a node that has kept such a batch could otherwise still prove it.
type Retention struct {
	Units   []byte            // proves the root of the retention unit
	Streams []StreamRetention // ascending by id
}

// StreamRetention carries the retention entries of one stream.
type StreamRetention struct {
	ID       uint32
	Oldest   []byte // range proof over SegmentRange, up to and including its first entry
	Erasures []byte // range proof over ErasureRange
}

// RetentionUnit returns the name of the unit that lists log segments and erasures.
func RetentionUnit() proof.Unit { return names.System(names.KindRetention) }

// SegmentRange returns the key range of the log segments of a stream that have not expired.
func SegmentRange(id uint32) (lo, hi []byte) {
	return names.SegmentKey(id, 0), names.SegmentKey(id, math.MaxUint64)
}

// ErasureRange returns the key range of the erasures of a stream.
func ErasureRange(id uint32) (lo, hi []byte) {
	return names.ErasureKey(id, 0), names.ErasureKey(id, math.MaxUint64)
}

func (p *Retention) append(b []byte) []byte {
	if p == nil {
		return b
	}
	b = binary.BigEndian.AppendUint16(wire.AppendBlob(b, p.Units), uint16(len(p.Streams)))
	for _, s := range p.Streams {
		b = wire.AppendBlob(wire.AppendBlob(binary.BigEndian.AppendUint32(b, s.ID), s.Oldest), s.Erasures)
	}
	return b
}

func decodeRetention(r *wire.Reader) *Retention {
	blob := func() []byte { return r.Blob(MaxFile, "a proof of retention") }
	p := &Retention{Units: blob()}
	p.Streams = make([]StreamRetention, r.Count(MaxRelations, minRelation, "streams"))
	for i := range p.Streams {
		p.Streams[i] = StreamRetention{r.U32(), blob(), blob()}
		if i > 0 && p.Streams[i].ID <= p.Streams[i-1].ID {
			r.Fail(refusal.Malformed, "the proofs of retention are not in order")
		}
	}
	if len(p.Streams) == 0 {
		r.Fail(refusal.Malformed, "the format requires proofs of retention, but the file has none")
	}
	return p
}

// FirstOffsets returns, for each stream of which the file has payloads, an offset below which it
// has none. It verifies nothing, and tells a prover which streams need a StreamRetention.
func (e *Evidence) FirstOffsets() (map[uint32]uint64, error) {
	var runs [][]byte
	for _, l := range e.Logs {
		if len(l.Payloads) > 0 {
			runs = append(runs, l.Leaves)
		}
	}
	if e.Lineage != nil {
		for _, r := range e.Lineage.Relations {
			if len(r.Batches) > 0 {
				runs = append(runs, r.Batches[0].Leaf)
			}
		}
	}
	out := map[uint32]uint64{}
	for _, b := range runs {
		run, err := proof.DecodeLeaves(b)
		if err != nil || len(run.Run) == 0 {
			return nil, errors.Join(err, errors.New("a payload has no leaf"))
		}
		first, err := leaf.Decode(run.Run[0])
		if err != nil {
			return nil, err
		}
		if least, ok := out[first.Relation]; !ok || first.FirstOffset < least {
			out[first.Relation] = first.FirstOffset
		}
	}
	return out, nil
}

// usedBatch is a batch whose rows a file uses.
type usedBatch struct {
	leaf       uint64
	first, end uint64 // offsets; end is exclusive
}

// usedLog lists the batches that a file uses of a stream that has lost rows.
type usedLog struct {
	id   uint32
	name string
	// completeFrom is the end of the last rows that were lost. Earlier rows may precede an erasure,
	// and still exist.
	completeFrom uint64
	batches      []usedBatch
}

// usedLogs returns the streams of the answer and of its lineage that have lost rows.
func (r *Report) usedLogs() (out []usedLog) {
	for _, p := range r.Partial {
		if len(p.Inputs) == 0 {
			out = append(out, usedLog{p.ID, p.Name, p.From[0], r.batches[p.ID]})
		}
	}
	if r.Lineage == nil {
		return out
	}
	for _, in := range r.Lineage.Inputs {
		log := usedLog{id: in.Def.ID, name: in.Def.Name, completeFrom: in.KeptFrom}
		for _, b := range in.batches {
			log.batches = append(log.batches, usedBatch{b.index, b.leaf.FirstOffset, uint64(b.end())})
		}
		if in.KeptFrom > 0 {
			out = append(out, log)
		}
	}
	return out
}

// retention refuses a file that uses a batch which had expired or been erased at its height. Files
// of release 0.2.0 and earlier do not prove the erasures, which leaves some of them ambiguous.
func (e *Evidence) retention(appHash proof.Hash, rep *Report) error {
	logs := rep.usedLogs()
	proven, err := e.Retention.verify(appHash, logs)
	if err != nil {
		return refusal.New(refusal.Proof, "the erasures are not proven: %v", err)
	}
	for _, log := range logs {
		lost, known := proven[log.id]
		early := false
		for _, b := range log.batches {
			if b.first < log.completeFrom && log.completeFrom <= b.end || known && lost.has(b.leaf) {
				return refusal.New(refusal.State,
					"offsets %d to %d of %s had expired or been erased at height %d", b.first, b.end-1,
					QuoteName(log.name), e.Height)
			}
			early = early || b.first < log.completeFrom
		}
		if early && !known {
			rep.Ambiguities = append(rep.Ambiguities, fmt.Sprintf("the file uses rows of %s below offset "+
				"%d, and does not prove that they had not expired or been erased", QuoteName(log.name),
				log.completeFrom))
		}
		if i := slices.IndexFunc(rep.Partial, func(p Partial) bool { return p.ID == log.id }); i >= 0 {
			rep.Partial[i].usesEarlier = early
		}
	}
	return nil
}

// lostLeaves are intervals of the leaves of a log. Their ends are exclusive.
type lostLeaves [][2]uint64

func (l lostLeaves) has(index uint64) bool {
	return slices.ContainsFunc(l, func(in [2]uint64) bool { return in[0] <= index && index < in[1] })
}

func (p *Retention) verify(appHash proof.Hash, logs []usedLog) (map[uint32]lostLeaves, error) {
	if p == nil {
		return nil, nil
	}
	units, err := proof.DecodeUnits(p.Units)
	if err != nil {
		return nil, err
	}
	root, err := units.TreeRoot(appHash, RetentionUnit())
	if err != nil {
		return nil, err
	}
	out := map[uint32]lostLeaves{}
	for _, s := range p.Streams {
		if !slices.ContainsFunc(logs, func(l usedLog) bool { return l.id == s.ID }) {
			return nil, fmt.Errorf("the query does not need those of relation %d", s.ID)
		}
		if out[s.ID], err = s.verify(root); err != nil {
			return nil, err
		}
	}
	return out, nil
}

// verify reads the first leaf of a segment or an erasure from the end of its key, and the end of an
// erasure from the start of its value.
func (s *StreamRetention) verify(root proof.Hash) (lostLeaves, error) {
	oldest, err := proof.DecodeRange(s.Oldest)
	if err != nil {
		return nil, err
	}
	lo, hi := SegmentRange(s.ID)
	if claimed := oldest.Unproven(); len(claimed) > 0 {
		hi = slices.MinFunc([][]byte{hi, append(slices.Clone(claimed[0].Key), 0)}, slices.Compare)
	}
	segments, err := oldest.Verify(root, lo, hi)
	if err != nil {
		return nil, err
	}
	firstLeaf := func(en proof.Entry) uint64 { return binary.BigEndian.Uint64(en.Key[len(lo)-8:]) }
	lost := lostLeaves{{0, math.MaxUint64}}
	if len(segments) > 0 {
		lost[0][1] = firstLeaf(segments[0])
	}
	lo, hi = ErasureRange(s.ID)
	erasures, err := proveRange(s.Erasures, root, lo, hi)
	for _, en := range erasures {
		if len(en.Value) < 8 {
			return nil, errors.New("an erasure does not decode")
		}
		lost = append(lost, [2]uint64{firstLeaf(en), binary.BigEndian.Uint64(en.Value)})
	}
	return lost, err
}
