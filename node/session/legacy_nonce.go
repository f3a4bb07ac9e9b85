package session

import (
	"crypto/hmac"
	"crypto/rand"
	"crypto/sha256"
	"encoding/binary"
)

var nonceKey = []byte(rand.Text())

// SecretNonce returns the nonce for a transaction ID under legacy.GuessableRandomValues, where
// random values follow from the nonce, which readers must therefore be unable to guess. It has the
// highest bit set, unlike any ID, and the lowest byte of the ID, which narrows the search for it.
func SecretNonce(id uint64) uint64 {
	mac := hmac.New(sha256.New, nonceKey)
	mac.Write(binary.BigEndian.AppendUint64(nil, id))
	return 1<<63 | binary.BigEndian.Uint64(mac.Sum(nil))<<8 | id&0xff
}
