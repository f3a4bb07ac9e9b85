// Package light implements the light node, which answers SQL from rows whose proofs it has
// verified, without executing blocks.
//
// # Answering a query
//
// A session plans the query locally. The plan determines which key ranges and stream offsets are
// needed. Ranges that are not in the range cache or in a local replica are fetched from any node
// with POST /v1/ranges, and verified against the app hash in a verified header; see
// docs/spec/ranges.md. The engine then evaluates the plan over those rows.
//
// Nodes are asked for ranges, never for query results, so they do not learn the statement. A
// response is accepted only if it is proven complete. Names are resolved in a verified copy of the
// entire catalog, so a node can neither redirect a statement to another relation nor hide one.
//
// # Invariants
//
// The package must never return a row that is not proven by a header, nor mix rows from two heights
// in one result. A node that sends an invalid proof is excluded for an hour and another node is
// asked. If none is left, the statement fails with SQLSTATE 58000.
package light
