package ledger

import (
	"bytes"
	"errors"
	"fmt"
	"maps"
	"slices"

	"weir/ledger/layout"
	"weir/ledger/pages"
)

// packed is the states of all operators as of a checkpoint, for the next one, with what that may
// delete. Making it decides nothing: it follows from the checkpoint.
type packed struct {
	layout.Packed
	orphans []pages.Loc
}

// pack makes and writes the pages of operators as of the last durable checkpoint: those that it
// has, under its journal, whose leaves are given if they are in memory. It runs once for each.
func (l *Ledger) pack(leaves []pages.Chunk) {
	d := l.durable.Load()
	p := &packed{Packed: layout.Packed{
		Height: d.version.height, States: map[Unit]*pages.State{},
		Keeper: layout.StateKeeper{KV: l.kv, Cache: l.stateCache},
	}}
	w := layout.NewPageWriter(l.kv, p.Height+1)
	switch err := w.End(l.packInto(p, d, leaves, w)); {
	case err == nil:
		l.packed.Store(p)
	case layout.IsDamage(err) && !errors.Is(err, layout.ErrCorrupt):
		l.unpacked = fmt.Errorf("%w: %w", layout.ErrCorrupt, err)
	default:
		l.unpacked = err
	}
}

func (l *Ledger) packInto(
	p *packed, d *durable, leaves []pages.Chunk, w *layout.PageWriter,
) (err error) {
	journal, gone := d.states[layout.JournalUnit], p.Keeper
	var nets map[Unit]*layout.OpNet
	if leaves != nil {
		nets = layout.NetJournal(leaves)
	} else {
		nets, err = layout.ReadJournal(journal, &gone)
	}
	if err != nil {
		return fmt.Errorf("journal: %w", err)
	}
	if journal != nil {
		journal.OrphanAll(&gone)
	}
	units := slices.SortedFunc(maps.Keys(nets), Unit.Compare)
	keepers, states := make([]layout.StateKeeper, len(units)), make([]*pages.State, len(units))
	errs := make([]error, len(units))
	l.each(len(units), func(i int) {
		keepers[i] = layout.StateKeeper{KV: l.kv, Cache: l.stateCache, Writer: w}
		base := d.states[units[i]]
		if base == nil {
			base = pages.EmptyState()
		} else if nets[units[i]].Gone {
			base.OrphanAll(&keepers[i])
			base = pages.EmptyState()
		}
		net := nets[units[i]]
		states[i], errs[i] = base.ApplyAs(net.Separators, net.Changes, &keepers[i])
	})
	p.orphans = gone.Orphans
	maps.Copy(p.States, d.states)
	delete(p.States, layout.JournalUnit)
	for i, u := range units {
		if errs[i] != nil {
			err = errors.Join(err, fmt.Errorf("operator state %x: %w", u[:], errs[i]))
			continue
		}
		p.orphans = append(p.orphans, keepers[i].Orphans...)
		if p.States[u] = states[i]; states[i].Entries() == 0 {
			delete(p.States, u)
		}
	}
	return err
}

// packNow packs the states of the checkpoint that was just written. Damage is left to the next
// checkpoint, which cannot do without them.
//
// Errors: those of the store.
func (l *Ledger) packNow(leaves []pages.Chunk) error {
	if l.pack(leaves); l.unpacked != nil && !layout.IsDamage(l.unpacked) {
		return l.unpacked
	}
	l.opts.CrashPoint(PointPacked)
	return nil
}

// packBeside packs what the last checkpoint left to be packed, beside whatever comes.
func (l *Ledger) packBeside() {
	if l.opts.Go == nil || l.durable.Load().states[layout.JournalUnit] == nil {
		return
	}
	//weir:goroutine one job, whose result follows from the checkpoint, whenever it is done
	done := make(chan error, 1)
	l.job = done
	l.opts.Go(func() {
		l.pack(nil)
		//weir:goroutine the job's end, into a channel that has room for it
		done <- nil
	})
}

// packs returns the states as of the last durable checkpoint, which a job has made unless that
// checkpoint came by another way. No job runs.
func (l *Ledger) packs() (*packed, error) {
	if p := l.packed.Load(); l.unpacked == nil && (p == nil || p.Height != l.Durable()) {
		l.pack(nil)
	}
	return l.packed.Load(), l.unpacked
}

// Pack waits until Packed has the last checkpoint. It belongs to the writer.
//
// Errors: ErrCorrupt, those of the store.
func (l *Ledger) Pack() error {
	err := l.Wait()
	if err == nil {
		_, err = l.packs()
	}
	return err
}

// Packed returns the states of operators as of the last checkpoint, or of the one before while
// that is being written and packed; nil if none is packed yet.
func (l *Ledger) Packed() *layout.Packed {
	if p := l.packed.Load(); p != nil {
		return &p.Packed
	}
	return nil
}

// Checkpointed is the height of the last checkpoint, durable or not. It belongs to the writer.
func (l *Ledger) Checkpointed() uint64 { return l.journal.batch - 1 }

// OperatorStates lists the operators that have state as of the last durable checkpoint.
//
// Errors: ErrCorrupt, those of the store.
func (l *Ledger) OperatorStates() ([]Unit, error) {
	d := l.durable.Load()
	nets, err := d.nets(l)
	if err != nil {
		return nil, err
	}
	all := map[Unit]bool{}
	for _, u := range slices.SortedFunc(maps.Keys(d.states), Unit.Compare) {
		all[u] = u != layout.JournalUnit
	}
	for _, u := range slices.SortedFunc(maps.Keys(nets), Unit.Compare) {
		all[u] = true
	}
	var out []Unit
	for _, u := range slices.SortedFunc(maps.Keys(all), Unit.Compare) {
		if !all[u] {
			continue
		}
		some := false
		err := l.operatorState(d, nets[u], u, func(_, _ []byte) bool {
			some = true
			return false
		})
		if err != nil {
			return nil, err
		}
		if some {
			out = append(out, u)
		}
	}
	return out, nil
}

// OperatorState visits an operator's entries as of the last durable checkpoint, ascending; each
// page is verified before. Slices are valid only during the call. Safe for concurrent use while
// no checkpoint is written.
//
// Errors: ErrCorrupt, those of the store.
func (l *Ledger) OperatorState(u Unit, visit func(key, value []byte)) error {
	d := l.durable.Load()
	nets, err := d.nets(l)
	if err != nil {
		return err
	}
	return l.operatorState(d, nets[u], u, func(key, value []byte) bool {
		visit(key, value)
		return true
	})
}

// operatorState visits an operator's pages under what its journal comes to, until visit returns
// false.
func (l *Ledger) operatorState(
	d *durable, net *layout.OpNet, u Unit, visit func(key, value []byte) bool,
) error {
	if net == nil {
		net = &layout.OpNet{}
	}
	base := d.states[u]
	if base == nil || net.Gone {
		base = pages.EmptyState()
	}
	m := merged{changes: net.Changes, visit: visit}
	err := base.Scan(&layout.StateKeeper{KV: l.kv}, m.entry)
	if errors.Is(err, pages.ErrInvalid) {
		err = fmt.Errorf("%w: %w", layout.ErrCorrupt, err)
	}
	if err == nil {
		m.rest()
	}
	return err
}

// merged visits ascending entries under ascending changes, until visit returns false.
type merged struct {
	changes []pages.Change
	visit   func(key, value []byte) bool
	ended   bool
}

// entry takes the next entry.
func (m *merged) entry(key, value []byte) bool {
	for len(m.changes) > 0 {
		switch c := bytes.Compare(m.changes[0].Key, key); {
		case c > 0:
			return m.put(key, value)
		case c == 0:
			return m.change()
		}
		if !m.change() {
			return false
		}
	}
	return m.put(key, value)
}

// change visits what the first change leaves.
func (m *merged) change() bool {
	c := m.changes[0]
	m.changes = m.changes[1:]
	return c.Value == nil || m.put(c.Key, c.Value)
}

func (m *merged) put(key, value []byte) bool {
	m.ended = !m.visit(key, value)
	return !m.ended
}

// rest visits what the changes behind the last entry leave.
func (m *merged) rest() {
	for !m.ended && len(m.changes) > 0 {
		m.change()
	}
}
