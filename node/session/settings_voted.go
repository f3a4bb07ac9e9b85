package session

import (
	"maps"

	"weir/app/auth"
)

// isNetworkParameter reports whether a name is a parameter of the network, which only a vote can
// change.
func isNetworkParameter(name string) bool { return auth.IsVoted(name) }

// With returns a copy of the settings that includes the network's parameters.
func (v Vars) With(voted map[string]string) Vars {
	out := make(Vars, len(v)+len(voted))
	maps.Copy(out, v)
	maps.Copy(out, voted)
	return out
}
