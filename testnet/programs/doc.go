// Package programs tests Weir with programs that were written for PostgreSQL. Each test runs the
// real program through its introductory tutorial against weir dev. scripts/peers installs the
// programs, and a test is skipped if its program is missing.
//
// The tests must never replace a program with a recording of the statements that it sends.
package programs
