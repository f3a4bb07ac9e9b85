package session

import "strings"

// The settings that isolate a transaction, and those to come.
const (
	Isolation        = "transaction_isolation"
	defaultIsolation = "default_transaction_isolation"
)

// Level says how a transaction block is isolated.
type Level int

// The levels. Nobody reads what is not committed, so READ UNCOMMITTED is the first of them too.
const (
	readCommitted Level = iota
	repeatableRead
	serializable
)

// parseLevel reads a level.
func parseLevel(text string) (l Level, ok bool) {
	switch strings.ToLower(text) {
	case "read committed", "read uncommitted", "":
		return readCommitted, true
	case "repeatable read":
		return repeatableRead, true
	case "serializable":
		return serializable, true
	}
	return readCommitted, false
}

// Level is how the transaction is isolated.
func (v Vars) Level() Level {
	l, _ := parseLevel(v[Isolation])
	return l
}
