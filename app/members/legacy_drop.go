package members

import "weir/app/auth"

// legacyDeleteRoles deletes roles with all their keys and grants; see legacy.UnboundedCleanup.
func (s *State) legacyDeleteRoles(names []string) {
	for _, name := range names {
		for _, row := range s.Rows(&Keys, text(name)) {
			if row[keyStolen].IsNull() {
				s.Delete(&Keys, row[:2]...)
			}
		}
	}
	auth.RemoveRoles(s.Auth, names)
}
