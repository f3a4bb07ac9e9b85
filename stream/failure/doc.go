// Package failure decides whether a failed row of a materialized view can affect a result.
//
// It is an abstract interpretation of plans. A failed row is known where it has failed. Each node
// above maps that to a pattern, a row with unknown columns, that matches all output rows which may
// be missing or wrong because of it. The row cannot affect the result if filters reject all its
// patterns.
//
// Nodes, validators and the verifier of proof files all use it.
//
// It must never report that a row has no effect unless that is certain.
package failure
