// Package changefeed follows the changes of a relation without trusting any node. It advances in
// steps, each of which is proven between two verified headers.
//
// Like a light node, it uses POST /v1/ranges. For a table or view, a difference proof from the
// previous root shows that no change is missing, added or altered. If a node cannot supply one,
// both states are fetched in pieces and compared locally. For a stream, the changes are the new
// leaves of its log.
//
// A difference proof covers a unit, not a name, so the catalog is verified at each height as well.
// The feed ends if the relation is dropped or suspended, or loses one of the feed's columns, even
// though its old unit could still be proven. If the relation merely moves to new storage, as when
// a view is replaced, the feed continues by comparing both states.
//
// Invariant: the changes delivered for a step depend only on its two heights, not on the nodes used
// or on interruptions. A client can therefore resume from the last height that it received in full.
package changefeed
