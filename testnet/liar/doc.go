// Package liar is a dishonest node for tests. It forges no hash and no signature: it stands in
// front of a real node, and abuses the choices that a prover has. docs/design/proofs.md lists them.
//
// The tests of each verifying client call Node.Check, which tells it every lie of the kinds that it
// can ask about, on the nodes of Start, StartNewest, StartAttesting, StartSuccessor and
// StartLinked. A new choice of the prover needs a new lie here, and no change to those tests.
//
// The package must never be imported outside tests.
//
//	WEIR_LONG_TESTS=1 go test ./testnet/liar ./light ./cmd/weir ./client/verify/wasm -run Lie
//	WEIR_LONG_TESTS=1 go test ./web ./typescript ./java -run Lie
//	go test ./python -run 'TestPytest/lying_node'
//
// The lies are a fixed list, not a search. They concern heights, names, texts, erasures, lineage,
// exports, consistency proofs, kinds of file, blinded ranges, definitions and approvals, customers,
// calls, attested answers, rows by key, changefeeds, successors and the sources of links. Deep
// proofs have one link, and no demands. False acknowledgements of batches, false expiries of calls
// and false imports have only individual tests. The console does not know a customer's subject, so
// it shows the key or the reader that the node has selected, for the customer to check.
package liar
