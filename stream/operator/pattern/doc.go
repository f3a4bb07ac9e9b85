// Package pattern implements the operators that group rows by their sequence in time: session
// windows and MATCH_RECOGNIZE.
//
// For each session or match that an input delta affects, an operator retracts the old result and
// inserts the new one. For example, an out-of-order row may merge two sessions or create a new
// match. Results below the watermark can no longer change, so their state is freed.
package pattern
