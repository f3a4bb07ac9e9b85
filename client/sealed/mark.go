package sealed

import (
	"crypto/hmac"
	"crypto/sha256"
	"encoding/hex"
)

// MarkSecret derives the HMAC key for the fingerprints by which a loaded file is recognised, and a
// label that identifies that key. It is derived from the seed of the signing key, so that the file
// is recognised on every machine that has the signing key.
func MarkSecret(seed []byte) (secret []byte, label string) {
	mac := hmac.New(sha256.New, seed)
	mac.Write([]byte(domain + " marks"))
	secret = mac.Sum(nil)
	sum := sha256.Sum256(secret)
	return secret, "/" + hex.EncodeToString(sum[:4])
}
