// Package lightclient keeps the newest header of a network that is proven from a trust root, and
// knows which nodes have lied.
//
//	genesis.json or HEIGHT:HASH ──► header ──► header ──► newest      GET /v1/way, any node
//	                                                        │
//	                         the same hash at two other nodes: witnesses
//
// A node answers only once there is a newer header, so nobody polls. Each header is signed by more
// than 2/3 of the validators that the one before leads to (client/verify/comet). Of two headers of
// one height that both hold, nobody can know which to trust: the Follower writes them down and
// ends.
//
// Times are judged here, by the clock of this machine: a header that is old or from the future, a
// trust root whose keys may have leaked since. What a header proves is not looked at.
package lightclient
