// Package relay delivers proposals and votes sooner than CometBFT's gossip, and with fewer bytes.
//
// CometBFT sends a message only once the peer has reported that it is at the message's height,
// which costs each block a one-way delay. It also sends every block in full over every connection,
// although the mempools already have the transactions. The Reactor wraps CometBFT's consensus
// reactor, and adds a fast path:
//
//   - A validator pushes its votes to all peers at once. A node buffers messages for heights that
//     it has not reached, so a distant node follows the chain at a constant lag.
//   - A proposer pushes a compact block, which has hashes in place of transactions (as in Bitcoin's
//     BIP 152). The receiver rebuilds the block from its mempool and passes the parts to CometBFT.
//   - A node forwards both to those of its peers that are not connected to the sender.
//   - CometBFT's gossip of block parts is held back until the peer asks for them, which it does if
//     it cannot rebuild a block in time, or for maxHold. Its gossip of votes is held back briefly.
//   - A node announces its rounds, but not each step and vote.
//   - A node that has fallen behind fetches a window of decided blocks with their commits.
//
// # Safety and liveness
//
// Every message enters CometBFT as if its gossip had delivered it, and is validated there. Blocks
// contain their transactions, so a validator votes only for a block that it has in full. No vote or
// part of an undecided height is lost, or delayed for more than maxHold. A peer that withholds or
// forges messages can therefore delay a block, until CometBFT's own gossip delivers it, but cannot
// stop the chain. Peers of earlier releases get only that gossip.
//
// The package must never sign or store anything, nor send a vote before CometBFT has logged it.
package relay
