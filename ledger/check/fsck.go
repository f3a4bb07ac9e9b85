package check

import (
	"bytes"
	"cmp"
	"encoding/binary"
	"fmt"
	"maps"
	"slices"

	"weir/internal/txt"
	"weir/ledger/layout"
	"weir/ledger/store"
	"weir/ledger/tree"
)

// ProblemsDefault is how many problems a report keeps.
const ProblemsDefault = 20

// Options of a check.
type Options struct {
	// Payload, when set, checks a payload against the leaf that binds it.
	Payload func(u Unit, leaf, payload []byte) error
	// Progress, when set, is told how many of the store's entries have been checked.
	Progress func(done, total uint64)
	// Problems is how many problems are kept; 0 means ProblemsDefault. All are counted.
	Problems int
	// CacheBytes is how much memory pages may take while changes are applied again; 0 means
	// layout.CacheBytesDefault.
	CacheBytes int
}

// Report is what a check found.
type Report struct {
	Oldest, Newest uint64 // heights of the checkpoints
	Checkpoints    uint64
	Trees, Logs    uint64 // units, in all checkpoints together
	States         uint64 // operators with state
	Pages          uint64 // of trees
	Entries        uint64 // in those pages
	StatePages     uint64 // of operator state
	Leaves         uint64 // records of logs
	Payloads       uint64
	Erased         uint64 // payloads that were erased
	HashBlocks     uint64 // blocks of log hashes in the store
	Blocks         uint64 // blocks whose changes are kept
	Changes        uint64 // records of changes
	Lists          uint64 // lists of what is to be deleted
	Listed         uint64 // what they name
	Leftovers      uint64 // what nothing needs, and the node removes or writes over by itself
	Bytes          uint64 // keys and values of the store

	Problems uint64    // all of them
	First    []Problem // the first of them
	// Unjudged names what could not be checked because of the problems.
	Unjudged []string
}

// Problem is one thing that is not as it should be.
type Problem struct {
	Height uint64 // of the checkpoint or the block; 0 when it concerns none
	Unit   Unit   // the zero Unit when it concerns none
	Key    []byte // the smallest key below the page, or the key of the store
	Err    error
}

// fsck is a check under way.
type fsck struct {
	kv    store.KV
	o     Options
	r     Report
	total uint64 // entries of the store
	done  uint64

	floors  layout.Floors
	heights []uint64 // of checkpoint records, ascending
	records []*layout.Record
	stored  map[tree.Loc]bool
	past    map[tree.Loc]bool // listed as what no kept version has
	seen    map[tree.Loc]*seenPage
	lists   []listed
	changes []uint64 // heights with changes
	logs    map[Unit]*logFsck
}

// seenPage is a page that was verified.
type seenPage struct {
	id     Hash
	last   []byte // greatest key below
	unit   Unit
	newest uint64 // the newest checkpoint that has it
	n      int    // entries
	level  int
	copy   bool // it was only seen under patches
}

type listed struct {
	height uint64
	unit   Unit // JournalUnit for states of operators
	list   layout.Deletions
}

// Run reads everything in a store, which nobody may write to: checkpoint records, pages, log
// records and hashes, changes of blocks, and lists of what is to be deleted. It checks ids, hashes,
// roots, app hashes and rules of shape, that what is listed for deletion is in use by none that
// stays, and that what is in use by none is listed. It writes nothing.
//
// Errors: those of the store. What is wrong with its bytes is in the report.
func Run(kv store.KV, o Options) (*Report, error) {
	if o.Problems <= 0 {
		o.Problems = ProblemsDefault
	}
	if o.Progress == nil {
		o.Progress = func(_, _ uint64) {}
	}
	if o.CacheBytes <= 0 {
		o.CacheBytes = layout.CacheBytesDefault
	}
	f := &fsck{
		kv: kv, o: o, stored: map[tree.Loc]bool{}, past: map[tree.Loc]bool{},
		seen: map[tree.Loc]*seenPage{},
		logs: map[Unit]*logFsck{},
	}
	for _, step := range []func() error{
		f.sweep, f.checkpoints, f.contents, f.orphans, f.blocks, f.checkLogs,
	} {
		if err := step(); err != nil {
			return nil, err
		}
	}
	f.o.Progress(f.total, f.total)
	return &f.r, nil
}

// problem notes what is wrong with the store's bytes, and returns any other error.
func (f *fsck) problem(height uint64, u Unit, key []byte, err error) error {
	if !layout.IsDamage(err) {
		return err
	}
	f.r.Problems++
	if len(f.r.First) < f.o.Problems {
		f.r.First = append(f.r.First, Problem{height, u, slices.Clone(key), err})
	}
	return nil
}

// corrupt makes a problem.
func (f *fsck) corrupt(height uint64, u Unit, key []byte, format string, args ...any) error {
	return f.problem(height, u, key,
		fmt.Errorf("%w: %s", layout.ErrCorrupt, txt.Sprintf(format, args...)))
}

func (f *fsck) progress(n uint64) {
	before := f.done
	if f.done += n; f.done>>8 != before>>8 {
		f.o.Progress(f.done, f.total)
	}
}

// sweep notes what there is.
func (f *fsck) sweep() error {
	return f.kv.Scan([]byte{0}, nil, func(key, value []byte) error {
		f.total++
		f.r.Bytes += uint64(len(key) + len(value))
		if !f.note(key, value) {
			return f.corrupt(0, Unit{}, key, "unknown key or invalid record")
		}
		return nil
	})
}

// note files one entry of the store; false: it cannot be one.
func (f *fsck) note(key, value []byte) bool {
	const height, unit = 1 + 8, 1 + len(Unit{}) + 8
	switch class := key[0]; class {
	case layout.ClassCheckpoint:
		if len(key) == height {
			f.heights = append(f.heights, binary.BigEndian.Uint64(key[1:]))
		}
		return len(key) == height
	case layout.ClassPage:
		if len(key) != height+4 {
			return false
		}
		f.stored[tree.Loc{
			Batch: binary.BigEndian.Uint64(key[1:]), Seq: binary.BigEndian.Uint32(key[9:]),
		}] = true
	case layout.ClassOrphans:
		d, err := layout.DecodeDeletions(slices.Clone(value))
		if err != nil || len(key) != height+len(Unit{}) {
			return false
		}
		f.lists = append(f.lists, listed{binary.BigEndian.Uint64(key[1:]), Unit(key[height:]), d})
		f.r.Lists++
		f.r.Listed += uint64(len(d.Keys) + len(d.Ranges))
	case layout.ClassChanges:
		block := binary.BigEndian.Uint64(key[1:])
		if len(key) == height {
			f.changes = append(f.changes, block)
			return true
		}
		n := len(f.changes) // what a block did to a unit stands behind the block's header
		return len(key) == height+len(Unit{}) && n > 0 && f.changes[n-1] == block
	case layout.ClassTombstone:
		return len(key) == layout.TombstoneKeyLen
	case layout.ClassFloor:
		return true // read as a ledger reads it
	case layout.ClassLeaf, layout.ClassPayload, layout.ClassHashes:
		if len(key) != unit {
			return false
		}
		f.log(Unit(key[1:])).note(class, binary.BigEndian.Uint64(key[unit-8:]))
	default:
		return false
	}
	return true
}

// checkpoints reads the records.
func (f *fsck) checkpoints() error {
	var err error
	if f.floors, err = layout.ReadFloors(f.kv); err != nil {
		return f.problem(0, Unit{}, []byte{layout.ClassFloor}, err)
	}
	o := f.opener()
	for _, h := range f.heights {
		r, err := o.Record(h)
		if err != nil {
			if err = f.problem(h, Unit{}, layout.CheckpointKey(h), err); err != nil {
				return err
			}
			continue
		}
		f.r.Checkpoints++
		f.progress(1)
		f.records = append(f.records, r)
		if err := f.units(r); err != nil {
			return err
		}
	}
	if n := len(f.records); n > 0 {
		f.r.Oldest, f.r.Newest = f.records[0].Height, f.records[n-1].Height
	}
	return nil
}

// opener opens checkpoints as a ledger does, with a cache of its own.
func (f *fsck) opener() layout.Opener {
	return layout.Opener{
		KV: f.kv, Cache: layout.NewCache(f.kv, f.o.CacheBytes), Logs: layout.NewLogCache(),
	}
}

// units checks a record's units against its app hash.
func (f *fsck) units(r *layout.Record) error {
	changes := make([]tree.TopChange, len(r.Units))
	for i := range r.Units {
		changes[i] = tree.TopChange{Unit: r.Units[i].Unit, Root: &r.Units[i].Root}
	}
	top, err := tree.NewTop().Apply(changes)
	if err == nil && top.Root() != r.AppHash {
		err = fmt.Errorf("%w: its contents do not match its app hash", layout.ErrCorrupt)
	}
	if err != nil {
		return f.problem(r.Height, Unit{}, layout.CheckpointKey(r.Height), err)
	}
	return nil
}

// contents verifies what the checkpoints refer to, the newest first.
func (f *fsck) contents() error {
	for _, r := range slices.Backward(f.records) {
		ids := map[Unit]Hash{}
		for i := range r.Units {
			ids[r.Units[i].Unit] = r.Units[i].Root
		}
		for i := range r.Units {
			if err := f.unit(r, &r.Units[i], ids); err != nil {
				return err
			}
		}
	}
	return nil
}

// unit verifies one unit of a checkpoint; records of logs wait for checkLogs.
func (f *fsck) unit(r *layout.Record, u *layout.UnitRecord, ids map[Unit]Hash) error {
	var err error
	switch {
	case !f.floors.Has(u.Unit, r.Height):
	case u.Unit.IsTree():
		f.r.Trees++
		id, ok := ids[u.Unit.PageIDUnit()]
		if !ok {
			return f.corrupt(r.Height, u.Unit, nil, "its root page is missing")
		}
		return f.tree(r.Height, u, id)
	case u.Unit.IsLog():
		f.r.Logs++
		_, err = f.opener().OpenLog(u)
		f.log(u.Unit).checkpoint(u)
	case u.Unit.IsState():
		f.r.States++
		err = f.state(r.Height, u)
	}
	if err != nil {
		return f.problem(r.Height, u.Unit, nil, err)
	}
	return nil
}

// orphans compares what is in use with what is listed for deletion and with what is stored.
func (f *fsck) orphans() error {
	if f.r.Problems > 0 || len(f.records) == 0 {
		if f.r.Problems > 0 {
			f.r.Unjudged = append(f.r.Unjudged, "pages that no checkpoint uses")
		}
		return nil
	}
	named := map[tree.Loc]uint64{}
	for _, l := range f.lists {
		if err := f.list(l, named); err != nil {
			return err
		}
	}
	next := map[uint64]uint64{}
	for i := 1; i < len(f.records); i++ {
		next[f.records[i-1].Height] = f.records[i].Height
	}
	for _, loc := range slices.SortedFunc(maps.Keys(f.seen), compareLocs) {
		s := f.seen[loc]
		if h, last := named[loc], s.newest == f.r.Newest; !last && h != next[s.newest] {
			err := f.corrupt(s.newest, s.unit, layout.PageKey(loc),
				"the page is not used any more, but not listed for deletion")
			if err != nil {
				return err
			}
		}
	}
	for _, loc := range slices.SortedFunc(maps.Keys(f.stored), compareLocs) {
		switch {
		case f.seen[loc] != nil:
		case loc.Batch > f.r.Newest, named[loc] > 0 && f.past[loc]:
			f.r.Leftovers++
		default:
			err := f.corrupt(0, Unit{}, layout.PageKey(loc), "no checkpoint uses the page")
			if err != nil {
				return err
			}
		}
	}
	return nil
}

func compareLocs(a, b tree.Loc) int {
	return cmp.Or(cmp.Compare(a.Batch, b.Batch), cmp.Compare(a.Seq, b.Seq))
}

// list checks one list: what it names is in use only before it.
func (f *fsck) list(l listed, named map[tree.Loc]uint64) error {
	key := layout.OrphansKey(l.height, l.unit)
	past := l.height <= max(f.r.Oldest, f.floors[l.unit].At) // it may have been worked off in part
	f.progress(1)
	if l.height > f.r.Newest {
		f.r.Leftovers++
		return nil
	}
	for _, k := range l.list.Keys {
		if len(k) != 13 || k[0] != layout.ClassPage {
			return f.corrupt(l.height, Unit{}, key, "the deletion list names %x, which is not a page", k)
		}
		loc := tree.Loc{Batch: binary.BigEndian.Uint64(k[1:]), Seq: binary.BigEndian.Uint32(k[9:])}
		named[loc], f.past[loc] = l.height, past
		s := f.seen[loc]
		var err error
		switch {
		case s != nil && s.newest >= l.height:
			err = f.corrupt(l.height, s.unit, k, "the page is listed for deletion, but checkpoint "+
				"%d uses it", s.newest)
		case s == nil && !past:
			err = f.corrupt(l.height, l.unit, k, "the page is listed for deletion, but no "+
				"checkpoint has used it")
		}
		if err != nil {
			return err
		}
	}
	for _, r := range l.list.Ranges {
		if err := f.listedLog(l.height, r); err != nil {
			return err
		}
	}
	return nil
}

// listedLog checks one range of a list: all that a class has of a dropped log.
func (f *fsck) listedLog(height uint64, r [2][]byte) error {
	key := layout.HeightKey(layout.ClassOrphans, height)
	if len(r[0]) != 1+len(Unit{})+8 {
		return f.corrupt(height, Unit{}, key, "the deletion list has an invalid range from %x on", r[0])
	}
	u := Unit(r[0][1:])
	var want layout.Deletions
	want.Log(u)
	if !slices.ContainsFunc(want.Ranges, func(w [2][]byte) bool {
		return bytes.Equal(w[0], r[0]) && bytes.Equal(w[1], r[1])
	}) {
		return f.corrupt(height, u, key,
			"the deletion list has an invalid range from %x to %x", r[0], r[1])
	}
	newest := f.newestWith(u)
	switch {
	case newest >= height:
		return f.corrupt(height, u, key, "the log is listed for deletion, but checkpoint %d uses it",
			newest)
	case newest == 0 && height > f.r.Oldest:
		return f.corrupt(height, u, key, "the log is listed for deletion, but no checkpoint has used it")
	}
	c := f.log(u)
	c.listed = append(c.listed, listedRange{height, r[0][0]})
	return nil
}

// newestWith is the height of the newest checkpoint that has a unit, 0 for none.
func (f *fsck) newestWith(u Unit) uint64 {
	for _, r := range slices.Backward(f.records) {
		if r.Unit(u) != nil {
			return r.Height
		}
	}
	return 0
}
