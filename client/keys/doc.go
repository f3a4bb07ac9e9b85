// Package keys stores Ed25519 keys in a directory, one per file, readable only by their owner.
//
// It must never send or log a private key, and never overwrites a key file.
package keys
