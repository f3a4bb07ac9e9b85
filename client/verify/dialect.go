package verify

import "fmt"

// Dialect identifies the rules by which SQL text becomes a plan. A release that would give some
// text another plan has a new dialect, and its verifier keeps the rules of all earlier ones.
type Dialect uint16

const (
	// Dialect02 is that of release 0.2.
	Dialect02 Dialect = 0
	// Dialect03 is that of release 0.3 and protocol version 4.
	Dialect03 Dialect = 1
	// Dialect04 is that of release 0.4 and protocol version 5.
	Dialect04 Dialect = 2
	// NewestDialect is the dialect in which this release binds queries.
	NewestDialect = Dialect04
	// Dialect01 is that of release 0.1, whose files carry the number of Dialect02. It occurs only in
	// reports.
	Dialect01 Dialect = 1<<16 - 1
)

// String returns the release that introduced the dialect.
func (d Dialect) String() string {
	switch d {
	case Dialect01:
		return "0.1"
	case Dialect02:
		return "0.2"
	case Dialect03:
		return "0.3"
	case Dialect04:
		return "0.4"
	}
	return fmt.Sprint("number ", uint16(d))
}
