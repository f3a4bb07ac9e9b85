package routine

import (
	"slices"
	"strings"

	"weir/app/tx"
	"weir/app/writeset"
	"weir/stream/batch"
	"weir/stream/sql"
	"weir/stream/value"
)

// The work of a notification and of a lock.
const notifyWork, lockWork = 4, 2

var void = value.NewText("")

// callBuiltin runs one of the built-in routines that stand for the functions of a session.
func (x *executor) callBuiltin(id uint32, args []value.Datum) ([]value.Datum, *value.Error) {
	if x.s.Member.Stamp != 0 {
		return nil, value.Errorf("42501",
			"permission denied: unregistered keys cannot send messages or take locks")
	}
	if rej := x.s.RefuseInPolicy("send messages or take locks"); rej != nil {
		return nil, x.fail(rej)
	}
	d, rej := void, (*tx.Reject)(nil)
	switch id {
	case sql.NotifyRoutine:
		rej = x.notify(args[0].S, args[1].S)
	case sql.AdvisoryLockRoutine:
		d, rej = x.lockAdvisory(args[0].Bool(), args[1].Bool(), args[2:])
	case sql.LockTableRoutine:
		rej = x.lockTables(args[0].Bool(), args[1:])
	}
	return x.single(d, rej)
}

func (x *executor) notify(channel, payload string) *tx.Reject {
	// The texts may be parts of far larger values.
	m := tx.Message{Channel: strings.Clone(channel), Payload: strings.Clone(payload)}
	size := int64(len(channel) + len(payload))
	x.s.Budget.Charge(notifyWork, batch.StoredByteWeight*size)
	if rej := m.Check(); rej != nil {
		return rej
	}
	x.s.AddSideEffect(writeset.SideEffect{Message: m}, size)
	return nil
}

// lockAdvisory takes a lock whose key is one bigint or two integers.
func (x *executor) lockAdvisory(try, shared bool, key []value.Datum) (value.Datum, *tx.Reject) {
	if slices.ContainsFunc(key, value.Datum.IsNull) {
		return value.NullDatum, nil
	}
	l := tx.Lock{Key: key[0].I, Pair: len(key) == 2, Shared: shared}
	if l.Pair {
		l.Key = l.Key<<32 | int64(uint32(key[1].I))
	}
	x.s.Budget.Charge(lockWork, 0)
	got := x.s.Locker == nil || x.s.Locker.LockAdvisory(l, try)
	switch {
	case try:
		return value.NewBool(got), nil
	case !got:
		x.failed = true // PostgreSQL would wait, so no handler expects this
		return void, tx.LockBusy()
	}
	return void, nil
}

// lockTables executes LOCK TABLE, for which any privilege to read or change rows suffices.
func (x *executor) lockTables(excludesWriters bool, tables []value.Datum) *tx.Reject {
	for _, d := range tables {
		x.s.Budget.Charge(lockWork, 0)
		rej := x.s.MayReadAll(uint32(d.I))
		for _, p := range []sql.Privilege{sql.PrivInsert, sql.PrivUpdate, sql.PrivDelete} {
			if rej != nil {
				_, rej = x.s.TargetUnderPolicies(uint32(d.I), p)
			}
		}
		if rej != nil {
			return rej
		}
	}
	if excludesWriters && x.s.Locker != nil {
		x.s.Locker.LockTable()
	}
	return nil
}
