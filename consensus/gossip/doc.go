// Package gossip implements the mempool and its gossip protocol, which sends each transaction to
// each node once.
//
// CometBFT's mempool hashes a transaction six times and sends it over every connection, where it is
// hashed again. Weir therefore keeps transactions in its own Pool. CometBFT's mempool holds only a
// sentinel: a few bytes that are present while any transaction is pending, and that make CometBFT
// start a block. Transactions submitted through CometBFT's RPC are in both pools.
//
// # Protocol
//
//   - The node to which a transaction is submitted pushes it in full to its peers.
//   - Nodes exchange their lists of peers. A node that receives a transaction immediately offers
//     its id to those of its peers that are not connected to the sender, and they request it if
//     they lack it.
//   - The ids of transactions that stay pending for a while are offered to all peers. This recovers
//     from any other loss, such as a full pool, a restart, or a peer that lies about its
//     connections.
//   - Peers that run a release without this protocol receive every transaction in full, as CometBFT
//     would send it.
//
// The package treats transactions as opaque bytes, of which CheckTx says whether they are small,
// and no replicated state depends on it. The memory that a peer can make a node use is bounded by
// the limits of the pool.
package gossip
