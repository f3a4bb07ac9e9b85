package serialport

import "fmt"

// Policy determines which clients may write to a line.
type Policy string

// The write policies.
const (
	// Turns lets one client write at a time. It holds the line until the device has responded.
	Turns Policy = "turns"
	// First lets only the longest-connected client write.
	First Policy = "first"
	// All lets any client write at any time, so requests may be interleaved.
	All Policy = "all"
	// ReadOnly lets no client write.
	ReadOnly Policy = "none"
)

// ParsePolicy parses a policy. An empty text means Turns.
func ParsePolicy(text string) (Policy, error) {
	switch p := Policy(text); p {
	case "":
		return Turns, nil
	case Turns, First, All, ReadOnly:
		return p, nil
	}
	return "", fmt.Errorf("write = %q: it must be turns, first, all or none", text)
}
