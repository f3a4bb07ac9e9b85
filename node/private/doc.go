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
//
// # Simulation
//
//	go test ./node/private -run TestSimulation -v -timeout 0 -private.seed 100 -private.seeds 400
//
// TestSimulation runs a database in which one member is dishonest. Nodes crash, lose their disks
// and fall behind, a key is replaced, members join and leave, and a snapshot replaces the stream.
// All nodes must compute the same hashes, and apply each write once.
//
// Meanwhile a joint role bills the members' usage, and closes each day by a recurring script. The
// members report late rows, erase some, change the tariff, and replace and rebuild the views. After
// each block, the readable totals must equal a model. So must a proof of the bills and the
// statement of a day, which are verified with the network's genesis alone.
//
// The simulation has no sockets, consensus, links, retention or collusion. It makes proofs only
// while all honest nodes are up.
package private
