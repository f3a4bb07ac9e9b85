package layout

import "weir/ledger/proof"

type (
	// Hash is a SHA-256 digest.
	Hash = proof.Hash
	// Unit identifies a Merkle tree, log or operator state under the app hash.
	Unit = proof.Unit
)
