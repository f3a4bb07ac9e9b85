// Package monitor reports the health of a node and its network to operators, supervisors and the
// console.
//
//	GET /v1/network  the validators, and a one-line diagnosis of any problem
//	GET /readyz      readiness: whether clients should use this node
//	GET /livez       liveness: whether restarting the node might help
//	GET /metrics     metrics in the Prometheus format
//
// Health is computed on request from the validators' signatures, the peers and the ledger's store.
// A halted network is no reason to restart a node, so /livez fails only if the peers have advanced
// without this node.
//
// # Metrics
//
// Blocks, statements and changefeeds are counted as they occur, at a cost of a few additions per
// block. Sizes, heights and view states are read at scrape time, so nothing polls. The metrics of
// CometBFT, the Go runtime and the process are served as well.
//
// Label values are relation names or constants, never roles, SQL or addresses. Beyond maxRelations
// names, relations share the value "other".
//
// The packages that serve clients do not import this one. They declare their own interfaces, which
// *Feed and *Metrics implement.
package monitor
