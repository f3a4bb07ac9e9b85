package private

import (
	"crypto/ed25519"

	"weir/ledger/comet"
)

// SignAddress vouches that an address is that of a node of the identity's organisation.
func (id *Identity) SignAddress(database comet.Hash, address string) [comet.SignatureSize]byte {
	return [comet.SignatureSize]byte(ed25519.Sign(id.signer, comet.AddressClaim(database, address)))
}
