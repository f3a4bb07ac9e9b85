package serialport

import "fmt"

// Policy says which clients may write to a line.
type Policy string

// The policies.
const (
	// Turns lets one client after the other write: each has the line until it is answered.
	Turns Policy = "turns"
	// First lets the client write that is there longest.
	First Policy = "first"
	// All lets clients write as they like: what one sends may be torn by another.
	All Policy = "all"
	// Nobody lets all listen only.
	Nobody Policy = "none"
)

// ParsePolicy reads a policy; empty means Turns.
func ParsePolicy(text string) (Policy, error) {
	switch p := Policy(text); p {
	case "":
		return Turns, nil
	case Turns, First, All, Nobody:
		return p, nil
	}
	return "", fmt.Errorf("write = %q: it is turns, first, all or none", text)
}
