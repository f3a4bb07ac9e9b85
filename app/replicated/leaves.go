package replicated

import (
	"encoding/binary"
	"errors"
	"fmt"

	"weir/app/headertree"
	"weir/app/leaf"
	"weir/app/units"
	"weir/ledger"
	"weir/ledger/eventlog"
	"weir/ledger/proof"
	"weir/ledger/snapshot"
)

// Leaves tells what the leaves of this application's logs bind, and what of them a snapshot may
// lack: what its own agreed state says was forgotten or erased. It serves one restore.
type Leaves struct {
	trees snapshot.Trees
	kept  *State // with the segments of all streams; nil until the first log
	err   error
}

var _ snapshot.Leaves = (*Leaves)(nil)

// Errors of snapshots that lack what they should have.
var (
	errMissing = errors.New("a payload is missing")
	errKept    = errors.New("other leaves are kept than was agreed")
)

// Begin implements snapshot.Leaves.
func (l *Leaves) Begin(trees snapshot.Trees) { l.trees = trees }

// Bound implements snapshot.Leaves.
func (l *Leaves) Bound(_ ledger.Unit, raw []byte) (snapshot.Bound, error) {
	lf, err := leaf.Decode(raw)
	if err != nil {
		return snapshot.Bound{}, err
	}
	return snapshot.Bound{First: lf.FirstOffset, Rows: lf.Rows, Payload: lf.PayloadHash}, nil
}

// segments reads what is agreed of a stream's log, which its unit names.
func (l *Leaves) segments(u ledger.Unit) (*Segments, error) {
	if l.kept == nil && l.err == nil {
		x := &State{Segments: map[uint32]*Segments{}}
		l.err = x.loadSegments(scanned{l.trees, units.System(units.KindRetention)})
		l.kept = x
	}
	if l.err != nil {
		return nil, l.err
	}
	return l.kept.Segments[uint32(binary.BigEndian.Uint64(u[1:]))], nil
}

// Erased implements snapshot.Leaves.
func (l *Leaves) Erased(u ledger.Unit, index uint64, _ []byte) error {
	s, err := l.segments(u)
	if err != nil || s == nil {
		return errors.Join(errMissing, err)
	}
	for _, e := range s.Erased {
		if e.State == EraseDone && e.First <= index && index < e.End {
			return nil
		}
	}
	return errMissing
}

// Kept implements snapshot.Leaves.
func (l *Leaves) Kept(u ledger.Unit, log proof.LogState, k eventlog.Kept) error {
	s, err := l.segments(u)
	if err != nil {
		return err
	}
	want := eventlog.Kept{}
	switch {
	case s != nil && len(s.List) > 0:
		want = eventlog.Kept{From: s.List[0].First, Offset: s.List[0].Offset}
	case log.Size > 0:
		want = eventlog.Kept{From: log.Size, Offset: log.Next}
	}
	if k != want {
		return errKept
	}
	return nil
}

// CheckHeight checks the height of a snapshot whose trees are all restored. The app hash does not
// determine it, since empty blocks leave that unchanged.
//
// Errors: snapshot.ErrManifest.
func (l *Leaves) CheckHeight(height uint64) error {
	leaf := NewOverlay(scanned{l.trees, units.System(units.KindMeta)}).Get(units.MetaHeaders)
	if leaf == nil { // then nothing counts the empty blocks
		return nil
	}
	headers, err := headertree.Decode(leaf)
	if err == nil && headers.First+headers.Size-1 != height {
		return fmt.Errorf("%w: its state is not that of height %d", snapshot.ErrManifest, height)
	}
	return err
}

// scanned reads one restored tree.
type scanned struct {
	trees snapshot.Trees
	unit  ledger.Unit
}

// ProbeSorted implements ledger.Reader.
func (s scanned) ProbeSorted(keys [][]byte, visit func(i int, value []byte)) {
	for i, key := range keys {
		var found []byte
		s.trees(s.unit, key, append(key[:len(key):len(key)], 0), func(_, value []byte) bool {
			found = value
			return false
		})
		visit(i, found)
	}
}

// Scan implements ledger.Reader.
func (s scanned) Scan(lo, hi []byte, visit func(key, value []byte) bool) {
	s.trees(s.unit, lo, hi, visit)
}
