// Package link imports the rows of a relation in another network, the source. It is a light client
// inside the state machine, like IBC's, except that it proves ranges of rows instead of packets.
// docs/spec/links.md has the formats and rules.
//
//	source node            relay                  every validator of the reading network
//	Prove(Request) ──► Message in a transaction ──► Import.Verify ──► rows, next Position
//
// A Server holds the newest verified header of a network. A Link connects it to one local relation,
// and its Position says what has been imported. Each message must cover the position and reach
// beyond it, so rows arrive completely and exactly once, whoever relays them.
//
// A Server can also be a database of the same network, whose signers the registry has.
//
// A message that proves nothing is rejected. One that proves an obstacle, such as a fork or a
// replaced view, is accepted and freezes the server or pauses the link.
//
// The package must never contact another network or read a clock, and must charge for all work on a
// message before doing it: the validators of a source can sign any bytes.
package link
