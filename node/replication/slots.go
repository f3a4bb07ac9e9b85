package replication

import (
	"cmp"
	"fmt"
	"regexp"
	"slices"

	"weir/node/pgwire"
)

// slotName matches the slot names that PostgreSQL allows.
var slotName = regexp.MustCompile(`^[a-z0-9_]{1,63}$`)

func findSlot(all []*Slot, name string) (int, bool) {
	return slices.BinarySearchFunc(all, name, func(s *Slot, name string) int {
		return cmp.Compare(s.Name, name)
	})
}

func noSlot(name string) error {
	return &pgwire.Error{
		SQLState: "42704", Message: fmt.Sprintf("replication slot %q does not exist", name),
	}
}

func inUse(s *Slot) error { // Debezium matches this message
	return &pgwire.Error{
		SQLState: "55006",
		Message:  fmt.Sprintf("replication slot %q is active for PID %d", s.Name, s.user),
	}
}

// createSlot creates a slot. A temporary slot is dropped when its session ends.
func (s *Store) createSlot(one Slot) error {
	if !slotName.MatchString(one.Name) {
		return &pgwire.Error{
			SQLState: "42602", Message: fmt.Sprintf("replication slot name %q is not valid", one.Name),
			Hint: "It may have up to 63 lower case letters, numbers, and the underscore character.",
		}
	}
	add := func(all *stored) error {
		i, found := findSlot(all.Slots, one.Name)
		if found {
			return &pgwire.Error{
				SQLState: "42710", Message: fmt.Sprintf("replication slot %q already exists", one.Name),
			}
		}
		if len(all.Slots) == MaxSlots {
			return tooMany("replication slots", MaxSlots)
		}
		all.Slots = slices.Insert(all.Slots, i, &one)
		return nil
	}
	return s.change(!one.Temporary, add)
}

// usableSlot returns the named slot if role owns it and no other session is using it. The caller
// holds the store's lock.
func usableSlot(all *stored, name, role string, pid uint32) (int, *Slot, error) {
	i, found := findSlot(all.Slots, name)
	if !found {
		return 0, nil, noSlot(name)
	}
	one := all.Slots[i]
	switch {
	case one.Owner != role:
		return 0, nil, notOwner("replication slot", name, one.Owner)
	case one.busy || one.Temporary && one.user != pid:
		return 0, nil, inUse(one)
	}
	return i, one, nil
}

func (s *Store) dropSlot(name, role string, pid uint32) error {
	return s.change(true, func(all *stored) error {
		i, _, err := usableSlot(all, name, role, pid)
		if err == nil {
			all.Slots = slices.Delete(all.Slots, i, i+1)
		}
		return err
	})
}

// acquire marks a slot as in use by a session, and returns the position from which to resume.
func (s *Store) acquire(name, role string, pid uint32) (*Slot, LSN, error) {
	s.mu.Lock()
	defer s.mu.Unlock()
	_, one, err := usableSlot(&s.all, name, role, pid)
	if err != nil {
		return nil, 0, err
	}
	one.busy, one.user = true, pid
	return one, one.Kept, nil
}

func (s *Store) release(one *Slot) {
	s.mu.Lock()
	defer s.mu.Unlock()
	if one.busy = false; !one.Temporary {
		one.user = 0
	}
}

// confirm records that the client has flushed everything up to pos. A slot never moves backwards.
func (s *Store) confirm(one *Slot, pos LSN) {
	s.mu.Lock()
	further := pos > one.Kept
	one.Kept = max(one.Kept, pos)
	temporary := one.Temporary
	s.mu.Unlock()
	if further && !temporary {
		s.save()
	}
}

// noteCopied updates Copied from the relations that are published, and returns it.
func (s *Store) noteCopied(one *Slot, published []publishedRelation) []uint32 {
	s.mu.Lock()
	var copied []uint32
	for _, m := range published {
		if _, was := slices.BinarySearch(one.Copied, m.ID); was || m.live {
			copied = append(copied, m.ID)
		}
	}
	changed := !one.Temporary && !slices.Equal(copied, one.Copied)
	one.Copied = copied
	s.mu.Unlock()
	if changed {
		s.save()
	}
	return copied
}

// advance confirms pos for a slot that is not in use, and returns the slot's new position.
func (s *Store) advance(name, role string, pid uint32, pos LSN) (LSN, error) {
	one, _, err := s.acquire(name, role, pid)
	if err != nil {
		return 0, err
	}
	defer s.release(one)
	s.confirm(one, pos)
	s.mu.Lock()
	defer s.mu.Unlock()
	return one.Kept, nil
}

// slot returns a copy of the named slot, or nil if it does not exist.
func (s *Store) slot(name string) *Slot {
	s.mu.Lock()
	defer s.mu.Unlock()
	i, found := findSlot(s.all.Slots, name)
	if !found {
		return nil
	}
	one := *s.all.Slots[i]
	return &one
}

// dropTemporary drops the temporary slots of a session.
func (s *Store) dropTemporary(pid uint32) {
	_ = s.change(false, func(all *stored) error { // cannot fail
		all.Slots = slices.DeleteFunc(all.Slots, func(one *Slot) bool {
			return one.Temporary && one.user == pid
		})
		return nil
	})
}
