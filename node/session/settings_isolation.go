package session

import "strings"

// The settings for the isolation level of the current transaction and of later ones.
const (
	transactionIsolation = "transaction_isolation"
	defaultIsolation     = "default_transaction_isolation"
)

// IsolationLevel is the isolation level of a transaction.
type IsolationLevel int

// The isolation levels. As in PostgreSQL, READ UNCOMMITTED behaves like READ COMMITTED.
const (
	readCommitted IsolationLevel = iota
	repeatableRead
	serializable
)

// parseLevel parses the name of an isolation level.
func parseLevel(text string) (l IsolationLevel, ok bool) {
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

// Isolation returns the isolation level of the current transaction.
func (v Vars) Isolation() IsolationLevel {
	l, _ := parseLevel(v[transactionIsolation])
	return l
}
