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

// KindJournal is the kind of the journal's unit, a state kind.
const KindJournal = 0x51

// JournalUnit names the journal.
var JournalUnit = proof.NewUnit(KindJournal, 0, 0)

// OpChanges are what a block changed in the state of one operator.
type OpChanges struct {
	Unit Unit // of a state kind
	// Gone says that the operator has lost all its state; what follows begins with nothing.
	Gone bool
	// Changes are net, ascending by key. Writing what is there, or deleting what is not, is no error.
	Changes []pages.Change
}

// Tags of journal entries, behind slice and unit in their keys.
const (
	journalGone  = 0 // the value is empty
	journalEntry = 1 // the key follows; the value is a byte, 1, and the entry's, or a 0 alone
)

// journalHead is the length of a journal entry's key up to that of the operator's.
const journalHead = 4 + proof.UnitSize + 1

// JournalPart makes the journal entries of one block.
type JournalPart struct {
	number  uint32
	Changes []pages.Change
	arena   []byte
	Bytes   int
}

// NewJournalPart makes the entries of a block, which is the number-th since the checkpoint.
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

// head begins an entry: its key up to that of the operator's.
func (p *JournalPart) head(u Unit, tag byte) {
	p.arena = p.arena[len(p.arena):]
	p.arena = binary.BigEndian.AppendUint32(p.arena, p.number)
	p.arena = append(append(p.arena, u[:]...), tag)
}

// end ends an entry whose value begins at a place of the arena.
func (p *JournalPart) end(at int) {
	to := len(p.arena)
	p.Changes = appendChange(p.Changes, p.arena[:at:at], p.arena[at:to:to])
	p.Bytes += to
}

// appendChange appends field by field: a processor waits long for the copy of a new literal.
func appendChange(changes []pages.Change, key, value []byte) []pages.Change {
	changes = append(changes, pages.Change{})
	c := &changes[len(changes)-1]
	c.Key, c.Value = key, value
	return changes
}

// JournalEntry tells which operator an entry of the journal is of, and which entry of its state it
// writes; key is nil for one that says that the operator's state is gone, value nil for a deletion.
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

// OpNet is what a journal comes to for one operator.
type OpNet struct {
	Gone    bool           // its pages count no more
	Changes []pages.Change // net, ascending by key

	runs [][]pages.Change // each ascending, later ones win; see settle
}

// ReadJournal nets the journal of a checkpoint by operator. Pages are verified.
//
// Errors: ErrCorrupt, pages.ErrInvalid, those of the store.
func ReadJournal(s *pages.State, k pages.Keeper) (map[Unit]*OpNet, error) {
	var parts [][]pages.Change
	var arena []byte
	keep := func(b []byte) []byte {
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
		*last = append(*last, pages.Change{Key: keep(key), Value: keep(value)})
		return true
	})
	if err != nil {
		return nil, err
	}
	return NetJournal(parts)
}

// NetJournal nets the parts of a journal by operator; each is ascending.
//
// Errors: ErrCorrupt.
func NetJournal(parts [][]pages.Change) (map[Unit]*OpNet, error) {
	nets := map[Unit]*OpNet{}
	for _, part := range parts {
		var u Unit // of the run that is open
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
		nets[u].settle()
	}
	return nets, nil
}

func (n *OpNet) add(run []pages.Change) {
	if len(run) > 0 {
		n.runs = append(n.runs, slices.Clip(run))
	}
}

// settle merges the runs two by two, each with the next, until one is left.
func (n *OpNet) settle() {
	n.chain()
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

// chain makes one run of those that begin behind the end of the one before, as they do where keys
// grow with time. Merging would copy them once for each doubling.
func (n *OpNet) chain() {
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

// mergeRuns merges two ascending runs; the later has the last word.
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
