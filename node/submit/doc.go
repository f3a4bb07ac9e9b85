// Package submit takes signed bodies into the network and tells whoever waits what became of them.
//
//	signed elsewhere ----------> Submitter --> app.Offer --> the node's pool --> a block
//	rows, statements --> Gateway --'  ^                                            |
//	                                  '----------------- Hub <-- app.Commit <------'
//
// A Gateway signs for sessions that hold no key. Rows that sessions of one role insert into a
// stream at the same time share bodies, several of which are under way; what is refused together is
// sent again one by one, and what no block has taken is signed anew. So a session hears of its own
// rows alone, and within a limit. A Submitter returns what the block did that decided the body, or
// that none can any more; waiting is by being told, never by asking again. A Hub has the last
// blocks for everyone who follows them.
//
// A transaction has a number that names the blocks in which it can be. So a Gateway finds in the
// results of blocks what became of it, whichever node has signed it, and writes nothing down.
//
// Batching, cancellation and transaction IDs are shared with the light node: see node/writepath.
//
// It knows nothing of SQL, and of the state only where a lane stands.
package submit
