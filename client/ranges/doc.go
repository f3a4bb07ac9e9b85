// Package ranges defines the messages between a light node and a node: requests for parts of the
// state at one height, and their proofs (docs/spec/ranges.md).
//
//	light node ── Request: height, key ranges of units, offset ranges of streams ──► node
//	           ◄─ Answer: roots of the units under the app hash, one Part per question ──
//
// Each range in a request is called a question. An answer has roughly MaxPiece bytes at most; the
// client requests the remainder starting where the last part ended. The node sees only keys, never
// an SQL statement.
//
// This package only encodes and decodes. A decoded answer must never be trusted as it is: the
// client verifies it against a verified header, using the bounds from its own request.
package ranges
