package session

import (
	"context"
	"slices"
	"strings"
	"sync"

	"weir/node/pgwire"
)

// FORMER PACKAGE rowlock makes sessions of one node wait for each other's rows, as those of
// PostgreSQL do.
//
// A transaction block holds the rows that it has written, or named FOR UPDATE, until it ends. Who
// wants one of them waits for its owner; of owners that wait for each other in a circle the last
// one is refused (40P01). Rows are names here: nobody reads or writes them.
//
// It keeps nothing right: validators judge every transaction, those of other nodes too. Without it
// the second of two blocks would fail with 40001, where programs expect to wait.

// RowLockLocks are the rows that the blocks of a node hold. The zero value holds none.
type RowLockLocks struct {
	mu      sync.Mutex
	rows    map[string]*rowLockRow
	named   int               // of rows: names that are no rows, see Named
	waiting map[uint32]*Owner // by its session
}

// named is the name of something that sessions wait for and that is no row, such as an advisory
// lock.
func named(what string) string { return notRow + what }

// notRow opens such names. Those of rows begin with a unit, or with a dash.
const notRow = "\x00"

// Stays is the name by which those need a row who refer to it, and which who deletes it writes.
func Stays(row string) string { return stays + row }

const stays = "-"

// rowLockRow has one owner, or some who only need that it stays.
type rowLockRow struct {
	owner  *Owner
	shared []*Owner
}

// Owner is a session, which has rows in a transaction block. All but PID is under Locks.mu.
type Owner struct {
	PID uint32 // of the session

	of      *Owner                   // that of the session's rows, if this has something else
	rows    []rowLockHeld            // in the order in which it took them
	waits   *Owner                   // for whom it waits
	waiters map[*Owner]chan struct{} // who wait for it; closed when it lets go of rows
}

// rowLockHeld is a row that somebody has.
type rowLockHeld struct {
	name   string
	shared bool
}

// newOwner returns one that holds nothing.
func newOwner(pid uint32) *Owner {
	return &Owner{PID: pid, waiters: map[*Owner]chan struct{}{}}
}

// Hand returns another owner of the same session, for what it has beside the rows of its block.
func (o *Owner) Hand() *Owner {
	h := newOwner(o.PID)
	h.of = o
	return h
}

// session is the owner that waits for all of its session.
func (o *Owner) session() *Owner {
	if o.of != nil {
		return o.of
	}
	return o
}

// Part makes a hand an owner by itself: it is about to let go of what it has, whatever its session
// does next.
func (l *RowLockLocks) Part(hand *Owner) {
	l.mu.Lock()
	defer l.mu.Unlock()
	hand.of = nil
}

// RowLockRows are names of rows that a statement has written, and of those that have to stay for
// it.
type RowLockRows struct{ Written, Needed []string }

// Take gives rows to o, all or none: then it returns who holds one of them.
func (l *RowLockLocks) Take(o *Owner, r RowLockRows) (holder *Owner) {
	l.mu.Lock()
	defer l.mu.Unlock()
	if holder = l.holder(o, r); holder != nil {
		return holder
	}
	for _, name := range r.Written {
		if at := l.at(name); at.owner == nil {
			at.owner, o.rows = o, append(o.rows, rowLockHeld{name, false})
		}
	}
	for _, name := range r.Needed {
		if at := l.at(name); at.owner == nil && !slices.Contains(at.shared, o) {
			at.shared, o.rows = append(at.shared, o), append(o.rows, rowLockHeld{name, true})
		}
	}
	return nil
}

func (l *RowLockLocks) at(name string) *rowLockRow {
	if l.rows == nil {
		l.rows = map[string]*rowLockRow{}
	}
	if l.rows[name] == nil {
		l.rows[name] = &rowLockRow{}
		if strings.HasPrefix(name, notRow) {
			l.named++
		}
	}
	return l.rows[name]
}

// Holder returns who beside o holds one of some rows, nil if nobody does.
func (l *RowLockLocks) Holder(o *Owner, r RowLockRows) *Owner {
	l.mu.Lock()
	defer l.mu.Unlock()
	return l.holder(o, r)
}

func (l *RowLockLocks) holder(o *Owner, r RowLockRows) *Owner {
	for _, name := range r.Written {
		at := l.rows[name]
		if at == nil {
			continue
		}
		if at.owner != nil && at.owner.session() != o.session() {
			return at.owner
		}
		for _, h := range at.shared {
			if h.session() != o.session() {
				return h
			}
		}
	}
	for _, name := range r.Needed {
		if at := l.rows[name]; at != nil && at.owner != nil &&
			at.owner.session() != o.session() {
			return at.owner
		}
	}
	return nil
}

// Written are the rows that others than o have written.
func (l *RowLockLocks) Written(o *Owner) (out []string) {
	l.mu.Lock()
	defer l.mu.Unlock()
	for name, at := range l.rows {
		if at.owner != nil && at.owner != o && !strings.HasPrefix(name, notRow) {
			out = append(out, name)
		}
	}
	return out
}

// Held are the rows that o cannot have, if it would take each as take says.
func (l *RowLockLocks) Held(o *Owner, take func(rows ...string) RowLockRows) (out []string) {
	l.mu.Lock()
	defer l.mu.Unlock()
	for name := range l.rows {
		row := strings.TrimPrefix(name, stays)
		if !strings.HasPrefix(name, notRow) && l.holder(o, take(row)) != nil {
			out = append(out, row)
		}
	}
	return out
}

// Any reports whether somebody holds a row.
func (l *RowLockLocks) Any() bool {
	l.mu.Lock()
	defer l.mu.Unlock()
	return len(l.rows) > l.named
}

// Wait returns when whoever holds one of some rows has let go of rows, at once if nobody holds
// one. If that one waits for o, be it through others, o is refused.
func (l *RowLockLocks) Wait(ctx context.Context, o *Owner, r RowLockRows) error {
	free, err := l.queue(o, r)
	if free == nil {
		return err
	}
	select {
	case <-free:
		err = nil
	case <-ctx.Done():
		err = context.Cause(ctx)
	}
	l.mu.Lock()
	defer l.mu.Unlock()
	if o = o.session(); o.waits != nil {
		delete(o.waits.waiters, o)
		o.waits = nil
	}
	delete(l.waiting, o.PID)
	return err
}

// queue makes o one of those who wait, and returns what will be closed for it; nil if it need not
// wait or must not.
func (l *RowLockLocks) queue(o *Owner, r RowLockRows) (free chan struct{}, err error) {
	l.mu.Lock()
	defer l.mu.Unlock()
	holder := l.holder(o, r)
	if holder == nil {
		return nil, nil
	}
	o = o.session()
	for h := holder; h != nil; h = h.session().waits {
		if h.session() == o {
			return nil, &pgwire.Error{
				SQLState: "40P01", Message: "deadlock detected",
				Detail: "The transaction waits for one that waits for it.",
				Hint:   "Retry the transaction.",
			}
		}
	}
	if l.waiting == nil {
		l.waiting = map[uint32]*Owner{}
	}
	free = make(chan struct{})
	o.waits, holder.waiters[o], l.waiting[o.PID] = holder, free, o
	return free, nil
}

// WaitsFor returns the session that has what another one wants, 0 if that one does not wait.
func (l *RowLockLocks) WaitsFor(pid uint32) uint32 {
	l.mu.Lock()
	defer l.mu.Unlock()
	if o := l.waiting[pid]; o != nil && o.waits != nil {
		return o.waits.PID
	}
	return 0
}

// Holds returns how many rows o has taken, for Release.
func (l *RowLockLocks) Holds(o *Owner) int {
	l.mu.Lock()
	defer l.mu.Unlock()
	return len(o.rows)
}

// Release lets go of the rows that o has taken since it had so many. Who waits for it looks again.
func (l *RowLockLocks) Release(o *Owner, had int) {
	l.mu.Lock()
	defer l.mu.Unlock()
	if len(o.rows) <= had {
		return
	}
	for _, h := range o.rows[had:] {
		at := l.rows[h.name]
		if h.shared {
			at.shared = slices.DeleteFunc(at.shared, func(s *Owner) bool { return s == o })
		} else {
			at.owner = nil
		}
		if at.owner == nil && len(at.shared) == 0 {
			delete(l.rows, h.name)
			if strings.HasPrefix(h.name, notRow) {
				l.named--
			}
		}
	}
	o.rows = o.rows[:had]
	if had == 0 {
		o.rows = nil // a large block must not stay
	}
	for w, free := range o.waiters {
		w.waits = nil // else it would seem to wait for what o does next
		close(free)
	}
	clear(o.waiters)
}
