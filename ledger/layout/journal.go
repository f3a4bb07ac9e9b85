package layout

import (
	"bytes"
	"encoding/binary"
	"fmt"
	"maps"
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
}

// Tags of journal entries. In an entry's key, the tag follows the part number and the unit.
const (
	journalGone  = 0 // the state was dropped; the value is empty
	journalEntry = 1 // followed by the operator's key; the value is 01 and the new value, or 00
)

// journalHead is the length of the prefix that precedes the operator's key in a journal key.
const journalHead = 4 + proof.UnitSize + 1

// JournalPart holds the journal entries of one block.
type JournalPart struct {
	number  uint32
	Changes []pages.Change
	arena   []byte
	Bytes   int
}

// NewJournalPart encodes a block's changes as journal entries. number is the part's sequence number
// since the last checkpoint, and ops must be sorted by unit.
func NewJournalPart(number uint32, ops []OpChanges) *JournalPart {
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
	p := &JournalPart{
		number: number, Changes: make([]pages.Change, 0, n),
		arena: make([]byte, 0, size+n*(journalHead+1)),
	}
	for i := range ops {
		op := &ops[i]
		if op.Gone {
			p.head(op.Unit, journalGone)
			p.end(len(p.arena))
		}
		for k := range op.Changes {
			p.entry(op.Unit, &op.Changes[k])
		}
	}
	return p
}

func (p *JournalPart) entry(u Unit, c *pages.Change) {
	p.head(u, journalEntry)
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
		case tag == journalEntry && len(value) == 1 && value[0] == 0:
			return op, key[journalHead:], nil, nil
		case tag == journalEntry && len(value) > 0 && value[0] == 1:
			return op, key[journalHead:], value[1:], nil
		}
	}
	return op, nil, nil, fmt.Errorf("%w: entry of the journal", ErrCorrupt)
}

// OpNet is the net effect of a journal on one operator's state.
type OpNet struct {
	Gone    bool           // the operator's existing pages are obsolete
	Changes []pages.Change // sorted by key

	runs [][]pages.Change // sorted runs, of which later ones win; see merge
}

// ReadJournal reads a checkpoint's journal, verifying its pages, and returns the net changes by
// operator.
//
// Errors: ErrCorrupt, pages.ErrInvalid, errors of the store.
func ReadJournal(s *pages.State, k pages.Keeper) (map[Unit]*OpNet, error) {
	var parts [][]pages.Change
	var arena []byte
	intern := func(b []byte) []byte {
		if len(b) > cap(arena)-len(arena) {
			arena = make([]byte, 0, max(1<<20, len(b)))
		}
		n := len(arena)
		arena = append(arena, b...)
		return arena[n:len(arena):len(arena)]
	}
	if s == nil {
		s = pages.EmptyState()
	}
	err := s.Scan(k, func(key, value []byte) bool {
		if n := len(parts); n == 0 || !bytes.HasPrefix(key, parts[n-1][0].Key[:min(4, len(key))]) {
			parts = append(parts, nil)
		}
		last := &parts[len(parts)-1]
		*last = append(*last, pages.Change{Key: intern(key), Value: intern(value)})
		return true
	})
	if err != nil {
		return nil, err
	}
	return NetJournal(parts)
}

// NetJournal computes the net changes by operator from the parts of a journal, each of which is
// sorted.
//
// Errors: ErrCorrupt.
func NetJournal(parts [][]pages.Change) (map[Unit]*OpNet, error) {
	nets := map[Unit]*OpNet{}
	for _, part := range parts {
		var u Unit // the operator of the current run
		var net *OpNet
		run := make([]pages.Change, 0, len(part))
		for i := range part {
			op, key, value, err := JournalEntry(part[i].Key, part[i].Value)
			if err != nil {
				return nil, err
			}
			if net == nil || op != u {
				net.add(run)
				if u, run, net = op, run[len(run):], nets[op]; net == nil {
					net = &OpNet{}
					nets[u] = net
				}
			}
			if key == nil {
				*net = OpNet{Gone: true}
				continue
			}
			run = appendChange(run, key, value)
		}
		net.add(run)
	}
	for _, u := range slices.SortedFunc(maps.Keys(nets), Unit.Compare) {
		nets[u].merge()
	}
	return nets, nil
}

func (n *OpNet) add(run []pages.Change) {
	if len(run) > 0 {
		n.runs = append(n.runs, slices.Clip(run))
	}
}

// merge merges adjacent runs pairwise, as in a bottom-up merge sort, and leaves the result in
// Changes.
func (n *OpNet) merge() {
	n.concatDisjoint()
	for len(n.runs) > 1 {
		half := n.runs[:0]
		for i := 0; i < len(n.runs); i += 2 {
			if i+1 == len(n.runs) {
				half = append(half, n.runs[i])
			} else {
				half = append(half, mergeRuns(n.runs[i], n.runs[i+1]))
			}
		}
		n.runs = half
	}
	if len(n.runs) == 1 {
		n.Changes, n.runs = n.runs[0], nil
	}
}

// concatDisjoint concatenates consecutive runs in which each starts after the previous one ends, as
// is typical when keys increase with time. Merging them would copy each entry once per pass.
func (n *OpNet) concatDisjoint() {
	rest, out := n.runs, n.runs[:0]
	for len(rest) > 0 {
		to := 1
		for ; to < len(rest); to++ {
			if last := rest[to-1]; bytes.Compare(last[len(last)-1].Key, rest[to][0].Key) >= 0 {
				break
			}
		}
		run := rest[0]
		if to > 1 {
			run = slices.Concat(rest[:to]...)
		}
		rest, out = rest[to:], append(out, run)
	}
	n.runs = out
}

// mergeRuns merges two sorted runs. For equal keys, the entry from late wins.
func mergeRuns(early, late []pages.Change) []pages.Change {
	out := make([]pages.Change, 0, len(early)+len(late))
	for len(early) > 0 && len(late) > 0 {
		c := bytes.Compare(early[0].Key, late[0].Key)
		if c < 0 {
			out = append(out, early[0])
		} else {
			out = append(out, late[0])
			late = late[1:]
		}
		if c <= 0 {
			early = early[1:]
		}
	}
	return append(append(out, early...), late...)
}
