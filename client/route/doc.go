// Package route sends each row of a split application to the part that owns its key.
//
// A [Routing] assigns keys to parts by rendezvous hashing, by lists of values or by ranges, as
// docs/spec/routing.md specifies. A [Writer] writes one source to all parts, each row exactly once.
//
// Every part stores its own position in the source, so a position means something only under the
// routing that produced it. The name of each position therefore ends with a fingerprint of the
// routing, and a producer that has a position with another fingerprint, or with none, is refused.
//
// The part of a key and the fingerprint of a routing must never change between releases.
package route
