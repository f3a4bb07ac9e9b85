// Package logrows says which rows a batch of a stream's log is: a stream shows those on time,
// <stream>_late and <stream>_rejected the others, each in its own row space.
//
//	leaf:    who, when, first offset, late and rejected bits ──┐
//	payload: columns as of some schema version ── Decode ──────┴─ Rows ──► columns of the relation
//
// A log keeps payloads as they were sent, so Decode unpacks those that are frames (app/zstd).
//
// The application reads history with it, and a verifier proven batches: both see the same rows,
// since they run the same code over the same bytes. It keeps nothing and reads nothing else; why a
// row was rejected is found again from the row and the definition of its stream.
//
// Invariant: a row has exactly one place, in the stream or in one of the two relations beside it.
package logrows
