// Package keys stores Ed25519 keys in a directory, one per file, readable only by their owner. A
// file holds the private key, in plain text or encrypted with a passphrase, or it refers to a key
// in a PKCS#11 token or behind a signing command.
//
// It must never send or log a private key, passphrase or PIN, and never replaces a key with
// another. A key file may come from someone else, so it can name only code that the user has
// installed.
package keys
