package writeset

import (
	"maps"
	"slices"

	"weir/app/statement"
	"weir/app/tx"
	"weir/stream/sql"
	"weir/stream/value"
)

// assignments holds the custom settings that the routines of a transaction have set. Savepoints
// share the map, so it is copy-on-write.
type assignments struct {
	byName map[string]assignment
	count  int // of all assignments so far
	begun  int // count when the current statement was bound
}

// assignment is the value of a setting in the transaction, and the one that its session keeps
// afterwards. Each comes with the number of the assignment, or 0 if there has been none.
type assignment struct {
	value, kept       string
	number, keptSince int
}

// SettingsMark is the state of the custom settings at some point.
type SettingsMark struct {
	custom map[string]string
	assignments
}

// MarkSettings returns the current state of the custom settings.
func (s *State) MarkSettings() SettingsMark { return SettingsMark{s.Custom, s.assigned} }

// AssignSetting changes a custom setting until the end of the transaction, or else for the session.
func (s *State) AssignSetting(name, to string, local bool) *tx.Reject {
	if !local && !s.HasSession {
		return tx.NeedsSession()
	}
	s.assigned.count++
	a := s.assigned.byName[name]
	if a.value, a.number = to, s.assigned.count; !local {
		a.kept, a.keptSince = to, a.number
	}
	s.Budget.Charge(int64(1+len(s.Custom)), int64(len(name)+len(to)))
	s.Custom = withEntry(s.Custom, name, to, true)
	s.assigned.byName = withEntry(s.assigned.byName, name, a, true)
	if err := sql.CheckCustomSettings(s.Custom); err != nil {
		return statement.Refused(err)
	}
	return nil
}

// withEntry returns a copy of m in which a name has a value, or is absent.
func withEntry[V any](m map[string]V, name string, v V, present bool) map[string]V {
	out := map[string]V{}
	if maps.Copy(out, m); present {
		out[name] = v
	} else {
		delete(out, name)
	}
	return out
}

// AssignedSince returns the names of the settings that have been assigned since m, sorted.
func (s *State) AssignedSince(m SettingsMark) (names []string) {
	if s.assigned.count == m.count {
		return nil
	}
	s.Budget.Charge(int64(len(s.assigned.byName)), 0)
	return slices.DeleteFunc(slices.Sorted(maps.Keys(s.assigned.byName)),
		func(name string) bool { return s.assigned.byName[name].number <= m.count })
}

// SettingDiffers reports whether a setting has another value than at m. A missing one counts as
// empty, since nothing can remove a setting.
func (s *State) SettingDiffers(m SettingsMark, name string) bool {
	return s.Custom[name] != m.custom[name]
}

// RevertSetting gives a setting the state that it had at m. It fails if the setting has been
// assigned for the session since.
func (s *State) RevertSetting(m SettingsMark, name string) (ok bool) {
	if s.assigned.byName[name].keptSince > m.count {
		return false
	}
	was, known := m.custom[name]
	a, assigned := m.byName[name]
	s.Budget.Charge(int64(1+len(s.Custom)), 0)
	s.Custom = withEntry(s.Custom, name, was, known)
	s.assigned.byName = withEntry(s.assigned.byName, name, a, assigned)
	return true
}

// SettingsSince returns the settings at m, with the assignments since.
func (s *State) SettingsSince(m SettingsMark) map[string]string {
	names := s.AssignedSince(m)
	if len(names) == 0 {
		return m.custom
	}
	custom := map[string]string{}
	maps.Copy(custom, m.custom)
	for _, name := range names {
		custom[name] = s.assigned.byName[name].value
	}
	return custom
}

// ResetSettings ends the settings that a statement has brought, and keeps the assignments.
func (s *State) ResetSettings() {
	s.Custom, s.HasSession = s.SettingsSince(SettingsMark{}), false
}

// ForgetSettings removes all custom settings, for code that the signer must not influence.
func (s *State) ForgetSettings() { s.Custom, s.assigned, s.HasSession = nil, assignments{}, false }

// Assignments returns the SET statements by which a session repeats what the routines of the
// current statement have assigned.
func (s *State) Assignments() (list []*sql.Set) {
	for _, name := range s.AssignedSince(SettingsMark{count: s.assigned.begun}) {
		a := s.assigned.byName[name]
		if a.keptSince > s.assigned.begun {
			list = append(list, &sql.Set{Name: name, Value: a.kept})
		}
		if a.number > a.keptSince {
			list = append(list, &sql.Set{Name: name, Value: a.value, Local: true})
		}
	}
	return list
}

// SumDigest completes the result digest of the current statement. It covers the assignments,
// because a session sends their values with its later statements.
func (s *State) SumDigest(rows int64) []byte {
	for _, set := range s.Assignments() {
		s.Budget.Charge(0, int64(len(set.Value)))
		s.Digest.Assignment(value.NewText(set.Name), value.NewText(set.Value), value.NewBool(set.Local))
	}
	return s.Digest.Sum(rows)
}

// SameParty reports whether two roles belong to one party.
func (s *State) SameParty(a, b string) bool { return a == b || s.partyOf(a) == s.partyOf(b) }
