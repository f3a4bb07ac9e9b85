// Package queryfuzz generates expensive queries and large catalogs, with which its test searches
// for requests that make a node exceed its memory budgets.
//
// A Round is a function of its seed: a few clients, each with a list of requests. Queries nest
// operators and functions that multiply rows or bytes, at sizes up to far beyond the node's memory,
// and go through every interface that evaluates them. Requests may fail at a limit or time out.
//
// The test runs a real node in a process of its own. It fails if the node's peak resident memory
// exceeds its budgets plus a quarter, if the node ends or reports an internal error, or if it does
// not give its memory back to later queries.
//
//	go test ./testnet/queryfuzz -run TestSearch -search 1h -timeout 0
//	go test ./testnet/queryfuzz -run TestSearch -seed 17 -rounds 1 -v
//
// A slow machine completes less of each request, but must never cause a failure.
//
// A request is given up after -patience. The search covers no light node, export, bulk load or
// state of very long rows. The time of scalar functions on hard values is compared with their
// charge by:
//
//	go test ./stream/expr -run TestWorstCases -worst-cases
package queryfuzz
