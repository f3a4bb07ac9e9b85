// Package protocol defines the protocol versions, and the named features that each one enables.
//
// [For] maps the version stored in the replicated state to its [Rules]. Code that executes, reads
// or verifies must test for a feature; only this package compares version numbers. A released
// version never changes, even where its results are wrong. Any change to a query result, to the
// acceptance of a transaction or to a checkpoint therefore needs a new feature.
// docs/spec/versions.md lists them.
package protocol
