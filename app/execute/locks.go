package execute

import (
	"bytes"
	"encoding/binary"
	"strconv"

	"weir/app/tx"
	"weir/internal/invariant"
)

// This file stores advisory locks in the replicated state, in the lanes unit, so that they exclude
// sessions on all nodes.
//
// Locks are scoped to an organisation, so that one organisation cannot block another's migrations.
// A lock is a lease of one minute of block time, which the session's node renews, so the locks of a
// failed node soon expire. Writes are fenced: a session's transactions assert the locks that it
// holds, and are rejected if it has lost one.
//
// Nothing here waits. A node that wants a lock that is taken watches the following blocks.

const (
	// lockLeaseMicros is how long a lock lasts without renewal, in microseconds of block time.
	lockLeaseMicros = 60_000_000
	// MaxLocks is the maximum number of locks that an organisation's sessions may hold in total.
	// Taking more fails with 53200.
	MaxLocks = 10_000
	// maxSweptLocks is the maximum number of expired locks that a block deletes.
	maxSweptLocks = 1024
)

// LockReader reads the replicated state that stores locks. The caller must not modify returned
// slices.
type LockReader interface {
	// Get returns the value of a key, or nil.
	Get(key []byte) []byte
	// Scan visits the entries with lo <= key < hi, in key order, until visit returns false.
	Scan(lo, hi []byte, visit func(key, value []byte) bool)
}

// LockStore is a writable LockReader. Setting a nil value deletes the key.
type LockStore interface {
	LockReader
	Set(key, value []byte)
}

// LockOwner identifies a session by its signer's key and a number that the signer chose.
type LockOwner struct {
	Signer  [tx.KeySize]byte
	Session uint32
}

// HeldLock is a lock that a session holds.
type HeldLock struct {
	tx.Lock
	LockOwner
	Until int64 // expiry, in block time
}

// The first byte of each key. These differ from those of package lane, which uses the same unit.
const (
	kindHeld   = 0x18 // organisation, lock, owner -> u64 expiry
	kindExpiry = 0x19 // u64 expiry, key of a held lock -> 01
	kindCount  = 0x1a // organisation -> u32 number of locks held
)

// ownerSize is the length of the owner at the end of a key.
const ownerSize = tx.KeySize + 4

// orgLocksPrefix returns the key prefix of an organisation's locks.
func orgLocksPrefix(org string) []byte {
	return append([]byte{kindHeld, byte(len(org))}, org...)
}

// lockKey returns the key prefix for the holders of a lock in one mode. Shared holders sort after
// the exclusive one.
func lockKey(org string, l tx.Lock) []byte {
	b := append(orgLocksPrefix(org), boolByte(l.Pair))
	return append(binary.BigEndian.AppendUint64(b, uint64(l.Key)), boolByte(l.Shared))
}

func heldKey(org string, l tx.Lock, o LockOwner) []byte {
	return binary.BigEndian.AppendUint32(append(lockKey(org, l), o.Signer[:]...), o.Session)
}

func expiryKey(until uint64, held []byte) []byte {
	return append(binary.BigEndian.AppendUint64([]byte{kindExpiry}, until), held...)
}

func countKey(org string) []byte { return append([]byte{kindCount}, org...) }

func boolByte(b bool) byte {
	if b {
		return 1
	}
	return 0
}

// prefixEnd returns the smallest key greater than all keys with the given prefix, which must
// contain a byte other than 0xff.
func prefixEnd(prefix []byte) []byte {
	out := bytes.Clone(prefix)
	for out[len(out)-1] == 0xff {
		out = out[:len(out)-1]
	}
	out[len(out)-1]++
	return out
}

func ownerOf(key []byte) (o LockOwner) {
	at := len(key) - ownerSize
	copy(o.Signer[:], key[at:])
	o.Session = binary.BigEndian.Uint32(key[at+tx.KeySize:])
	return o
}

// TakeLock acquires a lock for a session. It fails if another session holds the lock in a
// conflicting mode, or if the organisation holds too many locks.
func TakeLock(st LockStore, org string, l tx.Lock, o LockOwner, now int64) *tx.Reject {
	if RenewLock(st, org, l, o, now) {
		return nil
	}
	if _, ok := LockHolder(st, org, l, o, now); ok {
		rej := tx.RejectSQL("55P03", "could not obtain the advisory lock")
		rej.Detail = "Another session holds the lock."
		return rej
	}
	for _, old := range conflictingKeys(st, org, l) {
		// expired, or held by this session in the other mode
		if ownerOf(old) != o {
			deleteLock(st, old)
		}
	}
	n := lockCount(st, org)
	if n >= MaxLocks {
		rej := tx.RejectSQL("53200",
			"the organisation has reached the fixed limit of "+strconv.Itoa(MaxLocks)+" advisory locks")
		rej.Hint = "Release some of the locks first."
		return rej
	}
	st.Set(countKey(org), binary.BigEndian.AppendUint32(nil, n+1))
	extendLease(st, heldKey(org, l, o), now)
	return nil
}

// LockHolder returns a session other than o that holds the lock in a conflicting mode.
func LockHolder(
	r LockReader, org string, l tx.Lock, o LockOwner, now int64,
) (other LockOwner, ok bool) {
	for _, key := range conflictingKeys(r, org, l) {
		if other = ownerOf(key); other != o && int64(binary.BigEndian.Uint64(r.Get(key))) > now {
			return other, true
		}
	}
	return LockOwner{}, false
}

// conflictingKeys returns the keys of the holders whose mode conflicts with l, even if they have
// expired.
func conflictingKeys(r LockReader, org string, l tx.Lock) (keys [][]byte) {
	exclusive, shared := l, l
	exclusive.Shared, shared.Shared = false, true
	hi := prefixEnd(lockKey(org, shared))
	if l.Shared {
		hi = lockKey(org, shared)
	}
	r.Scan(lockKey(org, exclusive), hi, func(key, _ []byte) bool {
		keys = append(keys, bytes.Clone(key))
		return true
	})
	return keys
}

// holdsLock reports whether a session holds a lock and nobody else has taken it in the meantime.
func holdsLock(r LockReader, org string, l tx.Lock, o LockOwner) bool {
	return r.Get(heldKey(org, l, o)) != nil
}

// RenewLock extends a session's lease on a lock, and reports whether the session holds it.
func RenewLock(st LockStore, org string, l tx.Lock, o LockOwner, now int64) bool {
	key := heldKey(org, l, o)
	old := st.Get(key)
	if old == nil {
		return false
	}
	st.Set(expiryKey(binary.BigEndian.Uint64(old), key), nil)
	extendLease(st, key, now)
	return true
}

func extendLease(st LockStore, key []byte, now int64) {
	until := uint64(now) + lockLeaseMicros
	st.Set(key, binary.BigEndian.AppendUint64(nil, until))
	st.Set(expiryKey(until, key), []byte{1})
}

// ReleaseLock releases a session's lock, and reports whether the session held it.
func ReleaseLock(st LockStore, org string, l tx.Lock, o LockOwner) bool {
	if !holdsLock(st, org, l, o) {
		return false
	}
	deleteLock(st, heldKey(org, l, o))
	return true
}

// deleteLock deletes the held lock with the given key.
func deleteLock(st LockStore, key []byte) {
	st.Set(expiryKey(binary.BigEndian.Uint64(st.Get(key)), key), nil)
	st.Set(key, nil)
	org := string(key[2 : 2+int(key[1])])
	n := lockCount(st, org)
	invariant.Check(n > 0, "an organisation has a lock and a count of 0")
	if n == 1 {
		st.Set(countKey(org), nil)
	} else {
		st.Set(countKey(org), binary.BigEndian.AppendUint32(nil, n-1))
	}
}

func lockCount(r LockReader, org string) uint32 {
	if b := r.Get(countKey(org)); b != nil {
		return binary.BigEndian.Uint32(b)
	}
	return 0
}

// sweepLocks deletes expired locks, oldest first.
func sweepLocks(st LockStore, now int64) {
	var expired [][]byte
	st.Scan([]byte{kindExpiry}, expiryKey(uint64(now)+1, nil), func(key, _ []byte) bool {
		expired = append(expired, bytes.Clone(key[9:]))
		return len(expired) < maxSweptLocks
	})
	for _, key := range expired {
		deleteLock(st, key)
	}
}

// ListLocks returns the locks of an organisation in key order.
func ListLocks(r LockReader, org string) (out []HeldLock) {
	lo := orgLocksPrefix(org)
	r.Scan(lo, prefixEnd(lo), func(key, value []byte) bool {
		l := key[len(lo):]
		out = append(out, HeldLock{
			Lock: tx.Lock{
				Pair: l[0] == 1, Key: int64(binary.BigEndian.Uint64(l[1:])),
				Shared: l[9] == 1,
			},
			LockOwner: ownerOf(key), Until: int64(binary.BigEndian.Uint64(value)),
		})
		return true
	})
	return out
}
