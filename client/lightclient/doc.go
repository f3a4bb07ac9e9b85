// Package lightclient is a light client: it tracks the latest header of a network, verified from a
// trust root, and records which nodes have sent invalid data.
//
//	genesis.json or HEIGHT:HASH ──► header ──► header ──► latest      GET /v1/way, any node
//	                                                        │
//	                         the same hash at two other nodes: witnesses
//
// Requests are long polls, which a node answers once it has a newer header. Each header must be
// signed by more than 2/3 of the voting power of the validator set established by its predecessor
// (see ledger/comet). If two valid headers have the same height, it is impossible to tell
// which to trust, so the Follower saves both and stops.
//
// The headers of a private database do not lead to each other. Each has a certificate from the
// network, which is followed as above.
//
// This package makes the checks that need the local clock: it detects stale headers, headers from
// the future, and trust roots so old that their validators' keys may have leaked. It never
// interprets the state that a header commits to.
package lightclient
