// Package nodetest runs a single-validator network for tests, with real consensus, storage,
// PostgreSQL protocol and HTTP API.
//
//   - Start runs the node in the test's process until the test ends, and returns its addresses,
//     keys and genesis file.
//   - Spawn runs the node in a child process, for tests that kill it.
//   - StartExample is Start for Example functions.
//   - StartOld is Start for a protocol version that is no longer writable. Its Operator fills and
//     upgrades the network.
//
// go test runs packages in parallel, so each network reserves its ports; see ports.go.
package nodetest
