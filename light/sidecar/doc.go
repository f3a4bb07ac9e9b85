// Package sidecar signs and verifies on behalf of the Python package, which runs it as a child
// process. Python therefore uses the same writer, verifier and light node as Go programs do.
//
// # Protocol
//
// Requests arrive on standard input and replies leave on standard output, each as one frame:
//
//	u32 length of the header │ u64 length of the body │ header: JSON │ body      (little-endian)
//
// A request's header has an id, an op and the op's arguments. Its reply has the same id, and a
// result or an error. A body is an Arrow IPC stream, a proof file or a model. Requests run
// concurrently, so replies may come in any order; "cancel" ends the request with the same id early.
// The protocol is private: the package and the executable are released together, and "hello"
// compares their versions of it.
//
// A sidecar serves one connection, which "connect" configures. With a trust root, everything that
// it reads comes from a light node within the process.
//
// # Invariants
//
// The package must never listen on a socket, outlive its standard input, or write a key or a token
// anywhere. With a trust root it must never return a row or report a commit that it has not
// verified.
package sidecar
