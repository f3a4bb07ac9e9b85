package layout

import (
	"bytes"
	"encoding/binary"
	"fmt"

	"weir/internal/invariant"
	"weir/ledger/pages"
	"weir/ledger/proof"
)

// KindJournal is the unit kind of the journal. It counts as operator state.
const KindJournal = 0x51

// JournalUnit is the unit of the journal, which holds the changes to operator state that are not
// yet packed into pages.
var JournalUnit = proof.NewUnit(KindJournal, 0, 0)

// OpChanges holds a block's changes to the state of one operator.
type OpChanges struct {
	Unit Unit // must be a unit of operator state
	// Gone means that the operator's entire state was dropped, so Changes apply to an empty state.
	Gone bool
	// Changes are the net changes, sorted by key. Rewriting an existing value or deleting a missing
	// key is allowed.
	Changes []pages.Change
	// Separators selects the inner pages of pages.State.ApplyAs, for the journal and the operator.
	Separators bool
}

// Tags of journal entries. In an entry's key, the tag follows the part number and the unit.
const (
	journalGone  = 0 // the state was dropped; the value is empty
	journalEntry = 1 // followed by the operator's key; the value is 01 and the new value, or 00
	// journalSeparated is journalEntry with OpChanges.Separators. The journal must record that option,
	// because pages are packed from a checkpoint alone.
	journalSeparated = 2
)

// journalHead is the length of the prefix that precedes the operator's key in a journal key.
const journalHead = 4 + proof.UnitSize + 1

// The first byte of a journal entry's value.
var deletedMark, writtenMark = []byte{0}, []byte{1}

// AppendJournal returns the journal with a block's changes, and their size in bytes of keys and
// values. number is the part's sequence number since the last checkpoint, and ops must be sorted by
// unit. Without any change it returns the journal itself.
//
// Errors: those of pages.State.Append.
func AppendJournal(
	journal *pages.State, number uint32, ops []OpChanges, k pages.Keeper,
) (next *pages.State, size int, err error) {
	changes, separators := false, false
	for i := range ops {
		op := &ops[i]
		invariant.Check(op.Unit.IsState() && op.Unit != JournalUnit && (i == 0 ||
			ops[i-1].Unit.Compare(op.Unit) < 0), "operator state %x", op.Unit[:])
		changes, separators = changes || op.Gone || len(op.Changes) > 0, separators || op.Separators
	}
	if !changes {
		return journal, 0, nil
	}
	floor := binary.BigEndian.AppendUint32(nil, number)
	next, err = journal.Append(separators, floor, func(add pages.AddFunc) {
		for i := range ops {
			size += ops[i].Encode(number, add)
		}
	}, k)
	return next, size, err
}

// Encode passes the journal entries of the changes to add in ascending order, and returns their
// size in bytes of keys and values. number is that of the part.
func (op *OpChanges) Encode(number uint32, add pages.AddFunc) (size int) {
	head := binary.BigEndian.AppendUint32(make([]byte, 0, journalHead), number)
	head = append(append(head, op.Unit[:]...), journalGone)
	if op.Gone {
		add(head, nil, nil, nil)
		size = journalHead
	}
	if head[journalHead-1] = journalEntry; op.Separators {
		head[journalHead-1] = journalSeparated
	}
	for i := range op.Changes {
		c, mark := &op.Changes[i], writtenMark
		if c.Value == nil {
			mark = deletedMark
		}
		add(head, c.Key, mark, c.Value)
		size += journalHead + len(c.Key) + len(mark) + len(c.Value)
		if i > 0 && bytes.Compare(op.Changes[i-1].Key, c.Key) >= 0 {
			invariant.Fail("operator state is not sorted")
		}
	}
	return size
}

// appendChange appends a change field by field, because copying a freshly built struct literal
// stalls the processor.
func appendChange(changes []pages.Change, key, value []byte) []pages.Change {
	changes = append(changes, pages.Change{})
	c := &changes[len(changes)-1]
	c.Key, c.Value = key, value
	return changes
}

// JournalEntry decodes a journal entry into its operator and the key and value written to that
// operator's state. opKey is nil if the entry drops the operator's entire state, and opValue is nil
// for a deletion.
//
// Errors: ErrCorrupt.
func JournalEntry(key, value []byte) (op Unit, opKey, opValue []byte, err error) {
	bad := len(key) < journalHead
	if !bad {
		copy(op[:], key[4:])
		switch tag := key[journalHead-1]; {
		case tag == journalGone && len(key) == journalHead && len(value) == 0:
			return op, nil, nil, nil
		case tag != journalEntry && tag != journalSeparated:
		case len(value) == 1 && value[0] == 0:
			return op, key[journalHead:], nil, nil
		case len(value) > 0 && value[0] == 1:
			return op, key[journalHead:], value[1:], nil
		}
	}
	return op, nil, nil, fmt.Errorf("%w: entry of the journal", ErrCorrupt)
}
