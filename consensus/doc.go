// Package consensus embeds CometBFT. It creates a node's home, opens CometBFT's stores, and starts
// and stops a node around an abci.Application. It treats transactions as opaque bytes.
//
// This package and its subpackages are the only importers of CometBFT's node, p2p, config, privval
// and store packages.
//
// # Additions to CometBFT
//
//   - Failure detection. CometBFT keeps serving after its consensus routine has failed. Alarm
//     detects the failure from CometBFT's log, and StallMonitor logs the transaction at which a
//     block fails or hangs.
//   - Liveness. Attendance tracks which validators are signing, the pacemaker adapts timeouts to
//     the measured delay and skips a proposer that is down, and disconnected peers are redialled.
//   - Sleep. A network without clients and deadlines makes fewer empty blocks.
//   - Double signing protection. The signing state is verified at startup and can be rebuilt from
//     the write-ahead log, and a validator refuses to sign if another node has used its key.
//   - Joining. State sync is resumable, retries its header servers, and requires signatures from
//     two thirds of the voting power at each link of the chain of trust.
//   - Faulty peers. Proposals, blocks and evidence that would crash or stall CometBFT are filtered;
//     docs/design/networking.md lists them.
//   - Access control. The RPC server can be restricted to routes that reveal no transactions.
//   - Reactors. Package gossip replaces the mempool, package relay pushes votes and compact
//     blocks, package history serves the headers of pruned blocks, and package readindex implements
//     linearizable reads.
//
// Stores gives maintenance commands access to the stores of a stopped node.
//
// # Invariants
//
// A block is synced to the underlying ledger/store database before it is executed. The application
// relies on this when it acknowledges a block without a sync of its own.
//
// A vote or proposal is durable in the write-ahead log, and then in the signing state, before it is
// sent.
//
// A consensus failure closes the channel returned by Node.Failed, and the process must then exit.
package consensus
