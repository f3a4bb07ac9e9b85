// Package fixedseed makes the property tests of a package draw the same cases in every run, so that
// a failure belongs to a change. Each package that uses rapid imports it for that effect.
// RAPID_SEED or -rapid.seed chooses other cases, and scripts/properties searches with new ones.
//
// It must never be imported by a program.
package fixedseed
