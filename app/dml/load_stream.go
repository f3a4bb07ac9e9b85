package dml

import (
	"bytes"
	"cmp"
	"encoding/binary"
	"fmt"
	"math"
	"slices"

	"weir/app/auth"
	"weir/app/logrows"
	"weir/app/replicated"
	"weir/app/table"
	"weir/app/tx"
	"weir/app/units"
	"weir/app/writeset"
	"weir/internal/canon"
	"weir/internal/invariant"
	"weir/internal/txt"
	"weir/protocol/feature"
	"weir/stream/batch"
	"weir/stream/catalog"
	"weir/stream/sql"
	"weir/stream/value"
)

// StreamLoad is the state of a load whose parts name a stream. Such a load can be larger than a
// block.
//
// Each part is validated like an atomic batch, and stored as the payload that the log will keep.
// Attaching the load is its commit point: from then on it cannot fail, expire or be dropped, and
// each block appends some of its parts (see app/execute/stream_loads.go).
type StreamLoad struct {
	// Earliest is the least event time of the rows, for each watermark.
	Earliest []int64
	// Turn is 0 until the load is attached. Attached loads are appended in ascending order of it.
	Turn uint64
	// Writer is that of the rows, as in writeset.SideEffect.
	Writer string
	// Appended is the number of the first row of the last part that has been appended.
	Appended uint64
}

func (s *StreamLoad) append(b []byte) []byte {
	b = canon.AppendUvarint(b, uint64(len(s.Earliest)))
	for _, t := range s.Earliest {
		b = canon.AppendVarint(b, t)
	}
	b = canon.AppendString(canon.AppendUvarint(b, s.Turn), s.Writer)
	return canon.AppendUvarint(b, s.Appended)
}

func readStreamLoad(rd *canon.Reader) *StreamLoad {
	s := &StreamLoad{}
	for range rd.Count() {
		s.Earliest = append(s.Earliest, rd.Varint())
	}
	s.Turn, s.Writer, s.Appended = rd.Uvarint(), rd.String(), rd.Uvarint()
	return s
}

func newStreamLoad(def *catalog.Relation) *StreamLoad {
	return &StreamLoad{Earliest: slices.Repeat([]int64{math.MaxInt64}, len(def.Watermarks))}
}

// Limits of one part for a stream.
const (
	MaxStreamPartRows    = 8192
	MaxStreamPartPayload = 1280 << 10 // as transmitted; it must fit into an entry of a tree
	MaxStreamPartWeight  = 8 << 20
)

// The weight of a part is what it counts towards load_bytes, and towards the block that appends it.
// That is the size of its decoded rows, since a payload of a few bytes can have thousands.
const rowWeight, minPartWeight = 32, 32 << 10

// PartWeight returns the weight of a part with n rows, given all columns of their stream.
func PartWeight(cols []*value.Vec, n int) int64 {
	return max(minPartWeight, int64(n)*rowWeight+(&batch.Batch{Cols: cols, Len: n}).MeteredBytes())
}

// StreamPartRows returns how many rows of a stream leave half of a part's weight for long values.
func StreamPartRows(def *catalog.Relation) int {
	fixed := rowWeight + batch.FixedBytes(columnTypes(def))
	return int(min(MaxStreamPartRows, MaxStreamPartWeight/2/fixed))
}

func checkStreamPart(rows, payload int, weight int64) *tx.Reject {
	if rows <= MaxStreamPartRows && payload <= MaxStreamPartPayload && weight <= MaxStreamPartWeight {
		return nil
	}
	return tx.RejectSQL("54000", fmt.Sprintf(
		"a part for a stream can have at most %d rows, %d bytes of payload and %d bytes of values",
		MaxStreamPartRows, MaxStreamPartPayload, MaxStreamPartWeight))
}

// StreamPart is a part that a load holds for a stream.
type StreamPart struct {
	Header  [32]byte // the hash of the header of the transaction that has staged it
	Signer  auth.Key
	Rows    int
	Payload []byte // as transmitted
}

func partKey(first uint64) []byte { return binary.BigEndian.AppendUint64([]byte{units.Tag}, first) }

// sameRules reports whether two definitions of a stream accept and store the same rows.
func sameRules(a, b *catalog.Relation) bool {
	return a.Version == b.Version && bytes.Equal(shape(a), shape(b))
}

// stream returns the stream of a load, if the signer may insert into it and it still has the
// definition under which the load began.
func (l *Load) stream(s *writeset.State) (*replicated.Relation, *tx.Reject) {
	rel, rej := s.TargetUnderPolicies(l.Def.ID, sql.PrivInsert)
	switch {
	case rej != nil:
		return nil, rej
	case rel != s.X.Relations[l.Def.ID]:
		return nil, StreamRedefined(rel.Def)
	case !sameRules(l.Def, rel.Def) || !l.Generates(rel.Def):
		return nil, DefinitionChanged(rel.Def.Name)
	}
	return rel, nil
}

// decodeForStream decodes the payload, which has the columns of a batch.
func (p *Part) decodeForStream(s *writeset.State, raw []byte) *tx.Reject {
	rel, rej := p.load.stream(s)
	if rej != nil {
		return rej
	}
	n := int(p.op.GetRows())
	s.Budget.Charge(rel.OpenWork+int64(len(rel.Types)), int64(n)*batch.FixedBytes(rel.Types))
	cols, decoded, err := rel.Log.DecodeUnpacked(rel.Def.Version, raw, n, nil)
	if err != nil || decoded != n || len(p.op.GetColumns()) > 0 || Unsupported(s.X.Rules, cols) {
		return tx.Rejectf(tx.CodeBadPayload,
			"the payload cannot be decoded as %d rows of %q", n, rel.Def.Name)
	}
	p.Cols = cols
	return nil
}

// writeForStream validates the rows, and stores the payload of the transaction t.
func (p *Part) writeForStream(s *writeset.State, t *tx.Tx) *tx.Reject {
	l, n, payload := p.load, int(p.op.GetRows()), t.Payloads[0]
	rel, weight := s.Relation(l.Def.ID), PartWeight(p.Cols, n)
	p.bytes = max(p.bytes, uint64(weight))
	rej := cmp.Or(checkStreamPart(n, len(payload), weight), checkLoadLimits(s, l.Org, 0, p.bytes))
	if rej != nil {
		return rej
	}
	policies := s.Policies(l.Def.ID, false)
	for i := 0; policies != nil && i < n && rej == nil; i++ {
		rej = policies.CheckNew(catalog.ForInsert, logrows.Values(p.Cols, i))
	}
	if rej == nil {
		rej = validateStreamRows(s, rel, p.Cols, n)
	}
	if rej != nil {
		return s.Conceal(rel.Def, rej)
	}
	parts, key := s.Overlay(units.RowsOf(l.Def)), partKey(p.op.GetFirst())
	if parts.Get(key) != nil {
		return tx.RejectSQL("55000", "the load already has a part that begins with this row")
	}
	if !s.Budget.Charge(0, batch.StoredByteWeight*int64(len(payload))) {
		return table.BudgetExceeded()
	}
	entry := canon.AppendUvarint(slices.Concat(t.Body[:], s.Signer[:]), uint64(n))
	parts.Set(key, append(entry, payload...))
	for k, wm := range l.Def.Watermarks {
		l.Stream.Earliest[k] = min(l.Stream.Earliest[k], slices.Min(p.Cols[wm.Column].Ints[:n]))
	}
	return nil
}

// attachToStream commits a load whose parts name its stream.
func (l *Load) attachToStream(s *writeset.State) *tx.Reject {
	rel, rej := l.stream(s)
	if rej != nil {
		return rej
	}
	e := signersRows(s, rel)
	e.Load, e.Earliest = true, l.Stream.Earliest
	s.AddSideEffect(e, 0)
	l.Stream.Turn, l.Stream.Writer = 1, e.Writer
	for _, before := range chargedAttached(s) {
		l.Stream.Turn = before.Stream.Turn + 1
	}
	l.save(s)
	return nil
}

// Attached reports whether the load is committed, and is being appended to its stream.
func (l *Load) Attached() bool { return l.Stream != nil && l.Stream.Turn > 0 }

// AttachedLoads returns the loads that are being appended to streams, in the order of their turns.
func AttachedLoads(meta *replicated.Overlay) (out []*Load) {
	meta.Scan(units.LoadKey(0), nil, func(key, leaf []byte) bool {
		if !bytes.HasPrefix(key, units.LoadKeys) {
			return false
		}
		if isForStream(leaf) {
			out = append(out, decodeLoad(units.LoadOf(key), bytes.Clone(leaf)))
		}
		return true
	})
	out = slices.DeleteFunc(out, func(l *Load) bool { return !l.Attached() })
	slices.SortFunc(out, func(a, b *Load) int { return cmp.Compare(a.Stream.Turn, b.Stream.Turn) })
	return out
}

// chargedAttached is AttachedLoads for a transaction.
func chargedAttached(s *writeset.State) []*Load {
	list := AttachedLoads(s.System(units.KindMeta))
	for _, l := range list {
		s.ChargeDefinition(len(l.append(nil)))
	}
	return list
}

// CheckNotLoading rejects a change to the columns or constraints of a stream that still has to
// receive rows which were validated under the old ones.
func CheckNotLoading(s *writeset.State, next *catalog.Relation) *tx.Reject {
	changed := func(l *Load) bool { return l.Def.ID == next.ID && !sameRules(l.Def, next) }
	if next.Kind != catalog.Stream || !s.X.Rules.Supports(feature.StreamLoads) ||
		!slices.ContainsFunc(chargedAttached(s), changed) {
		return nil
	}
	rej := tx.RejectSQL("55006",
		txt.Sprintf("cannot alter stream %q while it is receiving the rows of a COPY", next.Name))
	rej.Hint = "Try again when that has ended."
	return rej
}

// TakePart returns the next part of an attached load, and records that it is appended. last reports
// whether the load has no other.
func (l *Load) TakePart(s *writeset.State) (p StreamPart, last bool) {
	entries, more := readAfter(s.Overlay(units.RowsOf(l.Def)), partKey(l.Stream.Appended), 1)
	invariant.Check(len(entries) == 1, "load %d has no part left", l.ID)
	rd := canon.NewReader(entries[0].entry)
	copy(p.Header[:], rd.Take(len(p.Header)))
	copy(p.Signer[:], rd.Take(len(p.Signer)))
	p.Rows = int(rd.Uvarint())
	p.Payload = rd.Take(rd.Len())
	l.Stream.Appended = binary.BigEndian.Uint64(entries[0].key[1:])
	l.save(s)
	return p, !more
}
