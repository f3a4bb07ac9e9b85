package link

import (
	"bytes"
	"crypto/sha256"
	"encoding/binary"
	"errors"
	"fmt"
	"slices"

	"weir/app/leaf"
	"weir/app/logrows"
	"weir/app/sysunits"
	"weir/app/units"
	"weir/app/zstd"
	"weir/ledger/proof"
	"weir/protocol/feature"
	"weir/stream/batch"
	"weir/stream/catalog"
	"weir/stream/cost"
	"weir/stream/expr"
	"weir/stream/plan"
	"weir/stream/row"
	"weir/stream/value"
	"weir/stream/window"
)

const (
	errDiverged  obstacle = "the source no longer has the last imported row"
	errUnordered obstacle = "the source does not append in key order: link a table instead"
)

var (
	errGap         = errors.New("the rows do not continue from the last import")
	errNoWatermark = errors.New(
		"the view's watermark is not proven: it is recorded when the view runs")
)

// Windowed reports whether a view is imported up to the watermark of its first key column, below
// which its rows are final.
func Windowed(def *catalog.Relation) bool {
	return def.EmitOnClose && len(def.Key) > 0
}

// noWindow is the recorded watermark of a view that has none yet. window.None instead means that it
// has one, but not on the first key column.
const noWindow = window.None + 1

// ViewWatermark returns the entry that records the watermarks of a Windowed view's columns.
func ViewWatermark(def *catalog.Relation, marks []int64) []byte {
	watermark := int64(noWindow)
	if marks != nil {
		watermark = marks[def.Key[0]]
	}
	return binary.BigEndian.AppendUint64(nil, uint64(watermark))
}

// finalBelow decodes a ViewWatermark, and returns the key below which the view's rows are final.
func finalBelow(def *catalog.Relation, entry []byte) (key []byte, watermark int64, err error) {
	if len(entry) != 8 {
		return nil, 0, errNoWatermark
	}
	watermark = int64(binary.BigEndian.Uint64(entry))
	kind := def.Columns[def.Key[0]].Type.Kind
	switch {
	case watermark == noWindow:
		return lowestKey, window.None, nil
	case watermark == window.None,
		kind != value.Timestamp && kind != value.TimestampTZ && kind != value.Date:
		return nil, 0, errUnordered
	}
	return row.AppendKeyDatums(nil, []value.Datum{value.NewInt(kind, watermark)}), watermark, nil
}

// orderedByOffset reports whether a view's key starts with the offset of a stream whose rows it
// transforms one by one. Being append-only is not enough: a join inserts anywhere.
func (i *Import) orderedByOffset(def *catalog.Relation, encodedPlan []byte) bool {
	var root plan.Node
	var err error
	meter := cost.New(i.Budget.Within(cost.MaxWork) + 1)
	over := meter.Run(func() {
		if root, err = plan.DecodeIf(encodedPlan, meter.PayCheck); err == nil {
			meter.PayDerive(root)
		}
	})
	if i.Budget.Charge(meter.Used(), 0); over != nil || err != nil || len(def.Key) == 0 {
		return false
	}
	for n := root; ; n = n.Children()[0] {
		switch n := n.(type) {
		case *plan.Filter, *plan.Project, *plan.Window:
		case *plan.Scan:
			key := plan.Derive(root).Key
			return !n.Stored && len(key) > 0 && key[0] == def.Key[0]
		case *plan.UnionAll: // the queries of FROM WINDOW or FROM HEIGHT
			return i.Rules.Supports(feature.WidenedSources) && offsetsIn(root, def.Key[0]) != 0
		default:
			return false
		}
	}
}

// offsetsIn returns the log whose offsets a column has in every branch of a plan that transforms
// rows one by one, or else 0.
func offsetsIn(n plan.Node, col int) (log uint32) {
	switch n := n.(type) {
	case *plan.Scan:
		if !n.Stored && len(n.Key) > 0 && n.Key[0] == col {
			return n.Relation
		}
	case *plan.Project:
		if col >= 0 && col < len(n.Exprs) { // a window has more columns than its input
			if c, ok := n.Exprs[col].(expr.Column); ok {
				return offsetsIn(n.Input, c.Index)
			}
		}
	case *plan.Filter, *plan.Window, *plan.UnionAll:
		for k, in := range n.Children() {
			of := offsetsIn(in, col)
			if k > 0 && of != log {
				return 0
			}
			log = of
		}
	}
	return log
}

// finalEntries returns the key below which the source's entries will not change, and its watermark.
// The first message about a definition must prove its plan.
func (i *Import) finalEntries(s *source, m *Message, first bool) (
	end []byte, watermark int64, err error,
) {
	var entry []byte
	switch {
	case s.def.Kind != catalog.View:
		return nil, 0, errUnordered
	case !Windowed(s.def) && first:
		i.Budget.Charge(int64(len(m.Plan)), 0)
		if s.def.AppendOnly && sha256.Sum256(m.Plan) != s.def.PlanHash {
			return nil, 0, errors.New("the plan does not match the definition")
		}
		if !s.def.AppendOnly || !i.orderedByOffset(s.def, m.Plan) {
			return nil, 0, errUnordered
		}
		fallthrough
	case !Windowed(s.def):
		return endKey, window.None, nil
	case m.Chain.Final.Header.VersionApp < 3:
		return nil, 0, obstacle("the source needs protocol version 3 to prove that a window is closed")
	case len(m.Watermark) > 0:
		entry, err = s.get(units.KindProducers, units.ViewMarkKey(s.def.ID), m.Watermark)
		if err != nil {
			return nil, 0, err
		}
	}
	return finalBelow(s.def, entry)
}

// appendEntries imports the entries of a view after the last imported one.
func (i *Import) appendEntries(s *source, m *Message) (complete bool, err error) {
	p, sums := &i.Position, i.Rules.Supports(feature.WidenedSources)
	if sums && s.def.Kind == catalog.View && i.mustCompare(s) {
		return false, i.compare(s, m)
	}
	end, watermark, err := i.finalEntries(s, m, i.old.link.Source == 0)
	if err != nil {
		return false, err
	}
	list, err := i.entriesAfter(s, m)
	if err != nil {
		return false, err
	}
	complete = bytes.Compare(m.Hi, end) >= 0
	if sums {
		p.Imported.Build, p.Order = i.build(s), order(s.def, m.Chain.Final.Header.ChainID)
		sums = len(p.Key) == 0 || p.Imported.Sum != proof.Hash{}
	}
	d := i.newEntryDecoder(s)
	for _, e := range list {
		if final := bytes.Compare(e.Key, end) < 0; !final || len(d.sel) >= int(m.Limit) {
			complete = !final
			break
		}
		weight, err := d.decode(e.Value)
		if err != nil {
			return false, err
		}
		if sums {
			i.Budget.Charge(hashWork, 0)
			p.Imported.add(e.Key, d.lastHash(weight))
		}
	}
	if d.rows > 0 {
		last := list[d.rows-1]
		p.Key = last.Key
		if p.Hash, err = i.rowHash(s, last.Value); err != nil {
			return false, err
		}
	}
	i.add(s, d.cols, d.sel)
	if Windowed(s.def) && i.timeColumn(s) == s.def.Key[0] && complete {
		i.raiseWatermark(watermark)
	} else if !Windowed(s.def) || complete || i.timeColumn(s) == s.def.Key[0] {
		i.watermarkFromRows()
	}
	return complete, nil
}

// entriesFrom verifies a range that includes the key last, or the first key if that is empty, and
// returns the entries from there on.
func (s *source) entriesFrom(last []byte, m *Message) ([]proof.Entry, error) {
	if len(last) == 0 && !bytes.Equal(m.Lo, lowestKey) ||
		len(last) > 0 && (bytes.Compare(m.Lo, last) > 0 || bytes.Compare(m.Hi, last) <= 0) {
		return nil, errGap
	}
	root, err := s.root(units.RowsOf(s.def))
	if err != nil {
		return nil, err
	}
	list, err := verifyRange(root, m)
	for len(list) > 0 && bytes.Compare(list[0].Key, last) < 0 {
		list = list[1:]
	}
	return list, err
}

// entriesAfter verifies a range that includes the last imported entry, and returns the later ones.
func (i *Import) entriesAfter(s *source, m *Message) ([]proof.Entry, error) {
	last := i.Position.Key
	list, err := s.entriesFrom(last, m)
	if err != nil || len(last) == 0 {
		return list, err
	}
	if len(list) == 0 || !bytes.Equal(list[0].Key, last) {
		if i.Position.Hash == (proof.Hash{}) {
			return list, nil
		}
		return nil, errDiverged
	}
	hash := sha256.Sum256(list[0].Value) // the position may be from before feature.WidenedSources
	if hash != i.Position.Hash {
		hash, err = i.rowHash(s, list[0].Value)
	}
	if err == nil && hash != i.Position.Hash {
		err = errDiverged
	}
	return list[1:], err
}

// rowHash returns the hash by which a position recognises an entry of a view.
func (i *Import) rowHash(s *source, entry []byte) ([32]byte, error) {
	if !i.Rules.Supports(feature.WidenedSources) {
		return sha256.Sum256(entry), nil
	}
	d := i.newEntryDecoder(s)
	weight, err := d.decode(entry)
	if err != nil {
		return [32]byte{}, err
	}
	return d.lastHash(weight), nil
}

// logPosition is Position.Key for a source that is a stream.
type logPosition struct{ leaves, offset uint64 }

func decodeLogPosition(key []byte) (p logPosition, ok bool) {
	if len(key) != 17 || key[0] != 0x01 { // the keys of rows start with row.KeyTag
		return p, len(key) == 0
	}
	return logPosition{binary.BigEndian.Uint64(key[1:]), binary.BigEndian.Uint64(key[9:])}, true
}

func (p logPosition) encode() []byte {
	b := binary.BigEndian.AppendUint64([]byte{0x01}, p.leaves)
	return binary.BigEndian.AppendUint64(b, p.offset)
}

// gone reports whether rows after the position have expired or been erased.
func (p logPosition) gone(st *catalog.Status) bool {
	return len(st.CompleteFrom) > 0 && st.CompleteFrom[0] > p.offset
}

// appendLeaves imports the batches of a stream after the last imported one.
func (i *Import) appendLeaves(s *source, m *Message) (complete bool, err error) {
	at, ok := decodeLogPosition(i.Position.Key)
	if !ok {
		return false, errDiverged
	} else if at.gone(s.status) {
		return false, obstacle("rows of the source expired or were erased before they were imported")
	}
	root, err := s.root(units.Log(s.def.ID))
	if err != nil {
		return false, err
	}
	p, err := proof.DecodeLeaves(m.Leaves)
	if err == nil {
		err = p.Verify(root)
	}
	if err != nil {
		return false, err
	}
	end := p.First + uint64(len(p.Run))
	switch { // The log of a pinned source only grows. Any other must show the last imported leaf.
	case p.Size < at.leaves:
		return false, errDiverged
	case p.First > at.leaves || end < at.leaves || uint64(len(m.Payloads)) < end-at.leaves,
		i.old.link.Source == 0 && at.leaves > 0 && p.First == at.leaves:
		return false, errGap
	case p.First < at.leaves && sha256.Sum256(p.Run[at.leaves-1-p.First]) != i.Position.Hash:
		return false, errDiverged
	}
	run := p.Run[at.leaves-p.First:]
	for k, payload := range m.Payloads[len(m.Payloads)-len(run):] {
		if at.offset, err = i.appendLeaf(s, run[k], payload); err != nil {
			return false, fmt.Errorf("batch %d: %w", at.leaves, err)
		}
		at.leaves++
		i.Position.Key, i.Position.Hash = at.encode(), sha256.Sum256(run[k])
	}
	return end == p.Size, i.streamWatermark(s, m, end == p.Size)
}

// appendLeaf imports one batch, and returns the offset after it.
func (i *Import) appendLeaf(s *source, encoded, payload []byte) (uint64, error) {
	lf, err := leaf.Decode(encoded)
	if err != nil || sha256.Sum256(payload) != lf.PayloadHash {
		return 0, errors.New("the payload does not match its leaf")
	}
	i.Budget.Charge(int64(leafWork+len(s.def.Columns)), 0)
	i.chargeRows(s, int(lf.Rows), max(len(payload), zstd.Length(payload)))
	if lf.Rows > 0 {
		stream := logrows.Stream{Def: s.def, Shape: s.shape}
		cols, n, err := stream.Decode(lf.Schema, payload, int(lf.Rows))
		if err != nil || n != int(lf.Rows) {
			return 0, errors.New("the payload does not decode")
		}
		// The target validates the documents and arrays a second time.
		i.Budget.Charge(2*batch.New(cols).Elements()/batch.ReadElements, 0)
		i.add(s, cols, logrows.Select(lf, s.def.Shown(), -1, n))
	}
	if k := i.sourceWatermark(s); k >= 0 && k <= len(lf.More) {
		i.raiseWatermark(min(lf.Mark(k).Stream, lf.TimeMicros))
	}
	return lf.FirstOffset + uint64(lf.Rows), nil
}

// leafWork is the work of decoding a batch, beside its rows and columns.
const leafWork = 32

// streamWatermark adopts the source's own watermark, once all rows before it have been imported.
func (i *Import) streamWatermark(s *source, m *Message, complete bool) error {
	k := i.sourceWatermark(s)
	if k < 0 {
		i.watermarkFromRows()
	}
	if k < 0 || !complete || len(m.Watermark) == 0 {
		return nil
	}
	entry, err := s.get(units.KindProducers, units.StreamMarkKey(s.def.ID, k), m.Watermark)
	if err != nil {
		return err
	}
	producers := window.New(sysunits.WatermarkConfig(s.def, k))
	if err := producers.LoadStream(entry); err != nil {
		return err
	}
	i.raiseWatermark(producers.Used(m.Chain.Final.Header.Time.Micros())) // as its block begins
	return nil
}

// timeColumn returns the source's column for the target's watermark, or -1.
func (i *Import) timeColumn(s *source) int {
	if len(i.Target.Watermarks) == 0 {
		return -1
	}
	return s.columns[i.Target.Watermarks[0].Column-1]
}

// sourceWatermark returns the index of the source's watermark on timeColumn, or -1.
func (i *Import) sourceWatermark(s *source) int {
	return slices.IndexFunc(s.def.Watermarks, func(w catalog.Watermark) bool {
		return w.Column == i.timeColumn(s)
	})
}

// watermarkFromRows advances the watermark as a producer's rows would.
func (i *Import) watermarkFromRows() {
	for _, w := range i.Target.Watermarks {
		times := i.Columns[w.Column]
		for k, t := range times.Ints {
			if t > i.Now+window.MaxSkewMicros {
				t = i.Now
			}
			if !times.IsNull(k) {
				i.raiseWatermark(t)
			}
		}
	}
}

func (i *Import) raiseWatermark(to int64) {
	if to >= value.MinTimestamp {
		to = window.Before(min(to, value.MaxTimestamp), i.Target.Watermarks[0].DelayMicros)
		i.Link.Watermark = max(i.Link.Watermark, to)
	}
}
