// Package liar is a dishonest node for tests. It forges no hash and no signature: it stands in
// front of a real node, and abuses the choices that a prover has. docs/design/proofs.md lists them.
//
// The tests of each verifying client call Node.Check, which tells it every lie of the kinds that it
// can ask about, on the nodes of Start, StartNewest, StartSuccessor and StartLinked. A new choice
// of the prover needs a new lie here, and no change to those tests.
//
// The package must never be imported outside tests.
package liar
