// Package verdict verifies a proof file completely, including its SQL text. Package client/verify
// checks the proofs and evaluates the plan; this package also binds the file's SQL text against the
// proven definitions, and checks that it yields the same plan.
//
//	file, trust root -> client/verify -> the answer, and the assumptions behind it
//	                         |
//	   SQL text -> stream/sql over the proven definitions -> the same plan, or a refusal
//
// [Verify] takes a file and a trust root, and returns a [Verdict] whose values are formatted as
// text. The package must never contact a node or read a file.
//
// Package client/verify/wasm builds it for browsers, with a parser for queries only.
package verdict
