// Package node puts one process together: the application, CometBFT, the PostgreSQL wire and the
// HTTP API.
//
//	psql, drivers        browsers, weir, clients
//	     |                      |
//	node/pgwire           node/httpapi -----> node/evidence
//	     |                   |     |
//	     '--> node/session <-'     |
//	           |        |          |
//	     states of      '--> node/submit --> CometBFT's pool --> blocks
//	     app.Snapshot
//
// It makes the parts, gives each what it asks of the others (backend.go, state.go), and ends them.
// Servers open only after CometBFT has re-executed the blocks above the last checkpoint. Nothing
// here is agreed state, and nothing here decides what a statement means.
//
// docs/design/sql.md has the commands that compare a node with PostgreSQL. This search sends the
// same random queries, writes, changefeeds and requests for proofs to two networks that differ only
// in rows hidden from the sender, and fails if any answer differs or contains a hidden value:
//
//	go test ./node -run 'TestNonInterference$' -v -timeout 0 -noninterference.time 1h
//
// This one sends the probes of testdata/noninterference/interfaces.txt, which must cover every
// route, statement and command, to two networks that differ in all their secrets:
//
//	go test ./node -run TestNonInterferenceOfInterfaces -v -timeout 0 -noninterference.time 1h
package node
