// Package readindex confirms that a node's state has every block that was decided before a given
// moment. It is Raft's ReadIndex (Ongaro, "Consensus: Bridging Theory and Practice", section 6.4)
// with a Byzantine quorum in place of the leader, and it needs no clock and no new block.
//
// The node sends a random nonce to its peers. Each validator signs the nonce together with the
// highest height that it has precommitted or committed. The node's state at height h is confirmed
// once validators with more than two thirds of the power of height h+1 have answered with at most
// h. If block h+1 had been decided before the nonce was made, more than two thirds would have
// precommitted it; the two quorums share an honest validator, whose answer would be above h.
//
// A validator that answers too high only withholds its vote. Answers are signed, so any peer can
// relay them: a request that gets no quorum from direct peers is flooded.
//
// A remote signer signs the same answer inside the envelope of remotesigner.RawSignBytes.
//
// Nothing here is replicated state. Peers of releases without this package do not answer.
package readindex
