// Package gossip keeps the transactions that wait for a block, and sends each to each node once.
//
//	Submit --> Pool --whole--> peers --id--> their peers that the first node does not reach --> ask
//	            |-- ids of what no block has taken for a while --> all peers --> ask
//	            `-- PrepareProposal
//
// CometBFT's own pool hashes a transaction six times and sends it over every connection, where it
// is hashed again. So that pool holds only a bell: a few bytes that are there while a transaction
// waits, and make CometBFT begin a block. What its RPC hands in is in both pools.
//
// Nodes tell each other whom they are connected with. A node that gets a transaction offers it at
// once to the peers that the sender does not have. Whatever else goes wrong (a full pool, a
// restart, a peer that lies about its connections) is mended by later offers to everybody. Peers
// of releases without this package get every transaction whole, as CometBFT would send it.
//
// It knows nothing of what transactions mean, and nothing agreed depends on it. Whatever a peer
// can make a node keep is bounded by the limits of the pool.
package gossip
