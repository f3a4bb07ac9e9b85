// Package private runs a private database in place of consensus. Its members append encrypted
// entries to a stream of the network, and each derives the same blocks from it:
//
//	session -> Chain.SubmitTx -> seal -> the network's stream -> Follower -> app.App
//	                                              ^                 |
//	                                              '-- signatures <--'
//
// A Follower is a pure function of the network's state and of keys. It has no clock, and sends
// nothing. A Chain drives it on a node: it sends transactions, keys, signatures and ticks.
// docs/design/private-databases.md has the design, and docs/spec/databases.md the formats.
//
// The package must never send an entry's content in the clear, or put it into an error or a log.
// Nothing that a member appends may stop a Follower, or make two of them differ. One that lacks a
// key must stop, and never skip.
package private
