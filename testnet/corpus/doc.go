// Package corpus tests that the proof files of every release still verify, with the same answers.
// It has no other code.
//
// A verifier binds a file's SQL text again and demands the plan that the file contains, so any
// change to the binder or to a rewrite rule can invalidate released proofs. Each file is therefore
// a case of text, catalog and plan. testdata/RELEASE has those that the binary of a release made
// for the view queries (the files named sqlfuzz) and programs of sqldiff, and for
// testdata/features.sql.
//
// Recorded files must never change. If one fails, keep the old behaviour for its dialect: see
// docs/design/proofs.md. To record a release, run this in a checkout of that release:
//
//	go test ./testnet/corpus -timeout 60m -run TestRecord -weir $PWD/bin/weir -release 0.3.0
package corpus
