// Package check verifies the integrity of a ledger's store and compares two stores.
//
// Run reads the entire store and validates it independently of the ledger that wrote it: page ids,
// hashes, roots and structural rules, and that nothing listed for deletion is still used by a
// retained checkpoint. Diff compares two stores by descending from the roots only where hashes
// differ.
//
// The package must never write to a store.
package check
