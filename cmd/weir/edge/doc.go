// Package edge implements the commands of weir edge, which are shared by weir and the standalone
// weir-edge binary. It parses flags, prints results, and registers the source types that both
// binaries support. The gateway itself is in edge/gateway.
package edge
