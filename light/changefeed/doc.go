// Package changefeed follows the changes of a relation and trusts no node: each step is proven
// between two verified headers.
//
//	header a ── catalog, rows of v ──.
//	                                  ├─ difference, or leaves of the log ──> changes, delivered
//	header b ── catalog, rows of v ──'
//
// It speaks POST /v1/ranges, as a light node does: a difference from the root that the rows had
// proves that no change is missing, added or altered. Where a node has none to give, both states
// are fetched side by side, piece by piece, and compared here.
//
// A difference proves a unit, not a name. So the catalog of each height comes along, verified: a
// relation that was dropped, replaced or suspended ends the feed, whatever its old rows prove.
// A table that has got new storage goes on: both states are compared.
//
// Invariant: what is delivered for a step depends on its two heights alone, not on the nodes, nor
// on how often it was interrupted. Whoever comes back with the last whole height goes on there.
package changefeed
