// Package verifytest builds the browser's verifier from the source, for tests that verify the
// proofs of a live network. The committed verifier need not understand a draft protocol version.
//
// It must never change the checkout.
package verifytest
