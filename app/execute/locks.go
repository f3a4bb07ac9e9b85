package execute

import (
	"bytes"
	"encoding/binary"

	"weir/app/tx"
	"weir/internal/invariant"
)

// FORMER PACKAGE locks keeps advisory locks in agreed state, so that a program holds one against
// those of all nodes.
//
//	take, renew, release, hold ──> leaves of the unit of lanes ──> Sweep forgets what has lapsed
//
// A lock belongs to an organisation: no other one can hold up its migrations. Sessions have it for
// a minute of block time, and their node renews it; so a node that is gone holds nothing for long.
// Who has lost a lock may not write as if he had it: his bodies hold it, or are refused.
//
// It knows neither sessions nor SQL, and never waits: who wants a lock that others have looks at
// the blocks that follow.

const (
	// micros is how long a session has a lock that it does not renew, in microseconds of block time.
	micros = 60_000_000
	// Max is how many locks the sessions of an organisation may have together; else 53200.
	Max = 10_000
	// sweepLocks is how many locks a block forgets at most.
	sweepLocks = 1024
)

// Reader is agreed state. Both methods give what must not be changed.
type Reader interface {
	// Get returns the value of a key, nil if there is none.
	Get(key []byte) []byte
	// Scan visits the entries with lo <= key < hi in order, until visit returns false.
	Scan(lo, hi []byte, visit func(key, value []byte) bool)
}

// LocksState is agreed state that can be written: a nil value deletes.
type LocksState interface {
	Reader
	Set(key, value []byte)
}

// Owner is a session, by the key of its signer and a number that this has chosen.
type Owner struct {
	Signer  [tx.KeySize]byte
	Session uint32
}

// Held is a lock that a session has.
type Held struct {
	tx.Lock
	Owner
	Until int64 // block time
}

// Kinds of keys, the first byte of each. They differ from those of app/lane, whose unit they share.
const (
	kindHeld  = 0x18 // organisation, lock, owner -> u64 until
	kindLapse = 0x19 // u64 until, key of a lock that is held -> 01
	kindCount = 0x1a // organisation -> u32 locks that it has
)

// ownerSize is the size of the end of a key, behind the lock.
const ownerSize = tx.KeySize + 4

// organisation opens the keys of an organisation's locks.
func organisation(org string) []byte {
	return append([]byte{kindHeld, byte(len(org))}, org...)
}

// lockKey opens the keys of those who have a lock in one way. Those who share it are behind the
// one who does not.
func lockKey(org string, l tx.Lock) []byte {
	b := append(organisation(org), truth(l.Pair))
	return append(binary.BigEndian.AppendUint64(b, uint64(l.Key)), truth(l.Shared))
}

func heldKey(org string, l tx.Lock, o Owner) []byte {
	return binary.BigEndian.AppendUint32(append(lockKey(org, l), o.Signer[:]...), o.Session)
}

func lapseKey(until uint64, held []byte) []byte {
	return append(binary.BigEndian.AppendUint64([]byte{kindLapse}, until), held...)
}

func countKey(org string) []byte { return append([]byte{kindCount}, org...) }

func truth(b bool) byte {
	if b {
		return 1
	}
	return 0
}

// after is the first key behind all that begin with a prefix, which ends below FF somewhere.
func after(prefix []byte) []byte {
	out := bytes.Clone(prefix)
	for out[len(out)-1] == 0xff {
		out = out[:len(out)-1]
	}
	out[len(out)-1]++
	return out
}

func ownerOf(key []byte) (o Owner) {
	at := len(key) - ownerSize
	copy(o.Signer[:], key[at:])
	o.Session = binary.BigEndian.Uint32(key[at+tx.KeySize:])
	return o
}

// Take gives a lock to a session, or refuses it because another one has it, or because the
// organisation has too many.
func Take(st LocksState, org string, l tx.Lock, o Owner, now int64) *tx.Reject {
	if Renew(st, org, l, o, now) {
		return nil
	}
	if _, ok := Holder(st, org, l, o, now); ok {
		rej := tx.RejectSQL("55P03", "could not obtain the advisory lock")
		rej.Detail = "Another session has it."
		return rej
	}
	for _, old := range holders(st, org, l) { // lapsed, or the session's own in the other way
		if ownerOf(old) != o {
			forget(st, old)
		}
	}
	n := count(st, org)
	if n >= Max {
		rej := tx.RejectSQL("53200", "the organisation has too many advisory locks")
		rej.Hint = "Release some of them."
		return rej
	}
	st.Set(countKey(org), binary.BigEndian.AppendUint32(nil, n+1))
	keep(st, heldKey(org, l, o), now)
	return nil
}

// Holder returns a session beside o that has a lock in a way that keeps o from it.
func Holder(r Reader, org string, l tx.Lock, o Owner, now int64) (other Owner, ok bool) {
	for _, key := range holders(r, org, l) {
		if other = ownerOf(key); other != o && int64(binary.BigEndian.Uint64(r.Get(key))) > now {
			return other, true
		}
	}
	return Owner{}, false
}

// holders are the keys of those who have a lock in a way that keeps others from it.
func holders(r Reader, org string, l tx.Lock) (keys [][]byte) {
	one, shared := l, l
	one.Shared, shared.Shared = false, true
	hi := after(lockKey(org, shared))
	if l.Shared {
		hi = lockKey(org, shared)
	}
	r.Scan(lockKey(org, one), hi, func(key, _ []byte) bool {
		keys = append(keys, bytes.Clone(key))
		return true
	})
	return keys
}

// has reports whether a session has a lock, and nobody had it since it took it.
func has(r Reader, org string, l tx.Lock, o Owner) bool { return r.Get(heldKey(org, l, o)) != nil }

// Renew keeps a lock for a session, and reports whether it has it.
func Renew(st LocksState, org string, l tx.Lock, o Owner, now int64) bool {
	key := heldKey(org, l, o)
	old := st.Get(key)
	if old == nil {
		return false
	}
	st.Set(lapseKey(binary.BigEndian.Uint64(old), key), nil)
	keep(st, key, now)
	return true
}

func keep(st LocksState, key []byte, now int64) {
	until := uint64(now) + micros
	st.Set(key, binary.BigEndian.AppendUint64(nil, until))
	st.Set(lapseKey(until, key), []byte{1})
}

// Release takes a lock back from a session, and reports whether it had it.
func Release(st LocksState, org string, l tx.Lock, o Owner) bool {
	if !has(st, org, l, o) {
		return false
	}
	forget(st, heldKey(org, l, o))
	return true
}

// forget takes a lock from who has it.
func forget(st LocksState, key []byte) {
	st.Set(lapseKey(binary.BigEndian.Uint64(st.Get(key)), key), nil)
	st.Set(key, nil)
	org := string(key[2 : 2+int(key[1])])
	n := count(st, org)
	invariant.Check(n > 0, "an organisation has a lock and a count of 0")
	if n == 1 {
		st.Set(countKey(org), nil)
	} else {
		st.Set(countKey(org), binary.BigEndian.AppendUint32(nil, n-1))
	}
}

func count(r Reader, org string) uint32 {
	if b := r.Get(countKey(org)); b != nil {
		return binary.BigEndian.Uint32(b)
	}
	return 0
}

// sweep forgets locks that have lapsed, the oldest first.
func sweep(st LocksState, now int64) {
	var lapsed [][]byte
	st.Scan([]byte{kindLapse}, lapseKey(uint64(now)+1, nil), func(key, _ []byte) bool {
		lapsed = append(lapsed, bytes.Clone(key[9:]))
		return len(lapsed) < sweepLocks
	})
	for _, key := range lapsed {
		forget(st, key)
	}
}

// List returns the locks of an organisation, in order.
func List(r Reader, org string) (out []Held) {
	lo := organisation(org)
	r.Scan(lo, after(lo), func(key, value []byte) bool {
		l := key[len(lo):]
		out = append(out, Held{
			Lock:  tx.Lock{Pair: l[0] == 1, Key: int64(binary.BigEndian.Uint64(l[1:])), Shared: l[9] == 1},
			Owner: ownerOf(key), Until: int64(binary.BigEndian.Uint64(value)),
		})
		return true
	})
	return out
}
