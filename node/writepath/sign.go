package writepath

import (
	"crypto"

	"weir/app/tx"
	"weir/node/pgwire"
	weirv1 "weir/proto/weir/v1"
)

// Sign signs a session's transaction. The failure of a token or signing command is a system error.
func Sign(key crypto.Signer, d tx.Domain, h *weirv1.Header, payloads [][]byte) ([]byte, error) {
	raw, err := tx.SignWith(key, d, h, payloads)
	if err != nil && tx.AsReject(err) == nil {
		return nil, &pgwire.Error{SQLState: "58000", Message: err.Error()}
	}
	return raw, err
}
