// Package nodetest runs a network of one validator in the process of a test: consensus, disk, the
// PostgreSQL wire and the HTTP API, all real.
//
//	Start(t, ...) ─> *Network: addresses, keys, genesis. It ends with the test.
//	Spawn(t, ...) ─> *Process: the same in a process of its own, for tests that kill it.
//	StartExample(...) ─> *Network and a function that stops it, for Example functions.
//
// go test runs packages side by side, so each network has ports that no other gets: see ports.go.
package nodetest
