// Package protocol says by which rules a block is executed: what each protocol version changes, as
// features with names.
//
// In goes the version that stands in agreed state, out come the Rules. Whoever executes, judges,
// reads or verifies asks for a feature; only this package compares versions. A network of version 1
// keeps its rules for ever, its wrong values too: whatever changes an answer, a verdict or a
// checkpoint is a feature here.
package protocol
