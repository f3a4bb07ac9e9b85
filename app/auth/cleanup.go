package auth

import (
	"bytes"
	"encoding/binary"
)

// Cleanup is a kind of entry that a statement has left behind, and that the following blocks
// delete. Such entries have no effect, because the names of roles and the ids of relations are
// never reused.
type Cleanup byte

// The kinds of cleanup. The values are part of their keys.
const (
	CleanKeys      Cleanup = 1 // of a removed role; the subject is its name
	cleanGrants    Cleanup = 2 // to any dropped role
	CleanProducers Cleanup = 3 // of a dropped relation; the subject is its id
)

// CleanupEntries is the number of entries of each kind that a block examines. An entry counts once
// more for every cleanupBytes of its value.
const CleanupEntries, cleanupBytes = 4096, 256

// Store is replicated state that can be scanned and written.
type Store interface {
	Scanner
	State
}

// Key returns the key that marks a subject for cleanup.
func (c Cleanup) Key(subject []byte) []byte {
	return append([]byte{kindCleanup, byte(c)}, subject...)
}

// Schedule marks a subject for cleanup.
func (c Cleanup) Schedule(st State, subject []byte) { st.Set(c.Key(subject), []byte{1}) }

// Run deletes up to CleanupEntries of the marked subjects' entries, which are in unit under the
// prefix of each subject. If deleted is not nil, it gets each subject and the rest of each key.
func (c Cleanup) Run(
	st, unit Store, prefix func(subject []byte) []byte, deleted func(subject, rest []byte),
) {
	left := CleanupEntries
	for left > 0 {
		var mark []byte
		st.Scan(c.Key(nil), (c + 1).Key(nil), func(key, _ []byte) bool {
			mark = bytes.Clone(key)
			return false
		})
		if mark == nil {
			return
		}
		subject := mark[len(c.Key(nil)):]
		from := prefix(subject)
		keys, next := takeKeys(unit, from, from, &left)
		for _, key := range keys {
			if unit.Delete(key); deleted != nil {
				deleted(subject, key[len(from):])
			}
		}
		if left--; next == nil {
			st.Delete(mark)
		}
	}
}

// takeKeys returns the keys with a prefix, starting at from, for which left suffices. next is the
// first that it omits, or nil.
func takeKeys(r Scanner, prefix, from []byte, left *int) (keys [][]byte, next []byte) {
	r.Scan(from, nil, func(key, value []byte) bool {
		switch {
		case !bytes.HasPrefix(key, prefix):
			return false
		case *left <= 0:
			next = bytes.Clone(key)
			return false
		}
		keys, *left = append(keys, bytes.Clone(key)), *left-1-len(value)/cleanupBytes
		return true
	})
	return keys, next
}

// RetireRoles deletes roles, whose names stay taken. It leaves their keys and grants to
// CleanUpRoles.
func RetireRoles(st State, roles []string) error {
	for _, role := range roles {
		removeRole(st, role)
		CleanKeys.Schedule(st, []byte(role))
	}
	// A pass in progress is repeated afterwards. Restarting it could keep it from ever finishing.
	pass, running, err := st.Probe(cleanGrants.Key(nil))
	if running {
		st.Set(cleanGrants.Key(nil), append([]byte{1}, pass[1:]...))
	} else {
		st.Set(cleanGrants.Key(nil), []byte{1})
	}
	return err
}

// CleanUpRoles does one block's part of what RetireRoles has left, and reports each deleted key.
func CleanUpRoles(st Store, deleted func(role string, key Key)) error {
	CleanKeys.Run(st, st, func(role []byte) []byte { return memberPrefix(string(role)) },
		func(role, key []byte) { deleted(string(role), Key(key)) })

	// The value is a byte that asks for another pass, and the cursor of the current one, if any.
	pass, running, err := st.Probe(cleanGrants.Key(nil))
	if !running {
		return err
	}
	again, from, left := pass[0], pass[1:], CleanupEntries
	if len(from) == 0 {
		again, from = 0, []byte{kindGrant}
	}
	keys, next := takeKeys(st, []byte{kindGrant}, from, &left)
	for _, key := range keys {
		switch role := string(key[1+4:]); role {
		case Everybody, ownRows, restrictedMarker, inheritedMarker, membersMarker, organisationMarker:
		default:
			if exists, err := RoleExists(st, role); err != nil {
				return err
			} else if !exists {
				st.Delete(key)
			}
		}
	}
	if next == nil && again == 0 {
		st.Delete(cleanGrants.Key(nil))
	} else {
		st.Set(cleanGrants.Key(nil), append([]byte{again}, next...))
	}
	return nil
}

// RelationSubject returns the subject of CleanProducers.
func RelationSubject(id uint32) []byte { return binary.BigEndian.AppendUint32(nil, id) }
