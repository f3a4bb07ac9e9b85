package session

import (
	"maps"

	"weir/app/auth"
)

// Voted reports whether a setting is a parameter of the network, which only a vote changes.
func Voted(name string) bool { return auth.IsVoted(name) }

// With returns the variables together with the parameters of the network.
func (v Vars) With(voted map[string]string) Vars {
	out := make(Vars, len(v)+len(voted))
	maps.Copy(out, v)
	maps.Copy(out, voted)
	return out
}
