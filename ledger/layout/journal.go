package layout

import (
	"encoding/binary"
	"fmt"
	"slices"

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

// JournalPart holds the journal entries of one block. The zero value is empty.
type JournalPart struct {
	number  uint32
	Changes []pages.Change
	memory  []byte
	arena   []byte // the part of memory from the current entry on
	Bytes   int
}

// Encode replaces the entries by a block's changes, reusing their memory, and returns p. number is
// the part's sequence number since the last checkpoint, and ops must be sorted by unit.
func (p *JournalPart) Encode(number uint32, ops []OpChanges) *JournalPart {
	n, size := 0, 0
	for i := range ops {
		op := &ops[i]
		invariant.Check(op.Unit.IsState() && op.Unit != JournalUnit && (i == 0 ||
			ops[i-1].Unit.Compare(op.Unit) < 0), "operator state %x", op.Unit[:])
		n += 1 + len(op.Changes)
		for k := range op.Changes {
			size += len(op.Changes[k].Key) + len(op.Changes[k].Value)
		}
	}
	p.memory = slices.Grow(p.memory, size+n*(journalHead+1))
	p.number, p.Changes, p.arena, p.Bytes = number, slices.Grow(p.Changes[:0], n), p.memory, 0
	for i := range ops {
		op := &ops[i]
		if op.Gone {
			p.head(op.Unit, journalGone)
			p.end(len(p.arena))
		}
		tag := byte(journalEntry)
		if op.Separators {
			tag = journalSeparated
		}
		for k := range op.Changes {
			p.entry(op.Unit, tag, &op.Changes[k])
		}
	}
	return p
}

func (p *JournalPart) entry(u Unit, tag byte, c *pages.Change) {
	p.head(u, tag)
	p.arena = append(p.arena, c.Key...)
	at := len(p.arena)
	if c.Value == nil {
		p.arena = append(p.arena, 0)
	} else {
		p.arena = append(append(p.arena, 1), c.Value...)
	}
	p.end(at)
}

// head starts an entry by writing the prefix of its key.
func (p *JournalPart) head(u Unit, tag byte) {
	p.arena = p.arena[len(p.arena):]
	p.arena = binary.BigEndian.AppendUint32(p.arena, p.number)
	p.arena = append(append(p.arena, u[:]...), tag)
}

// end completes the entry whose value starts at offset at of the arena.
func (p *JournalPart) end(at int) {
	to := len(p.arena)
	p.Changes = appendChange(p.Changes, p.arena[:at:at], p.arena[at:to:to])
	p.Bytes += to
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
