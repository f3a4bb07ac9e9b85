// Package legacy is the table of the bugs that frozen protocol versions preserve.
//
// Each constant is one row. Its name and comment give the symptom, and its value the version that
// fixed it. The test that shows both behaviours is the scenario of the same name in
// testnet/abcisim/testdata/legacy, unless the comment ends with another, as "Test: app/tx.TestX".
//
// The manual is generated from the comments, as package changes describes.
//
// This package must never contain the old code, which belongs in a legacy*.go file beside today's.
package legacy
