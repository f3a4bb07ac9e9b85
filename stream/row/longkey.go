package row

import "crypto/sha256"

// Limits of the rows of materialized views with long keys, in bytes of their encodings.
const (
	// MaxViewRowBytes has room for a join of five of the widest rows. A page of such rows still fits
	// into one chunk of a snapshot.
	MaxViewRowBytes = 384 << 10
	// KeyPrefixBytes is how much of a key a tree stores. No key of a table or a history is as long.
	KeyPrefixBytes = 2 << 10
	// MaxStoredKeyBytes is the length of the longest result of StoredKey.
	MaxStoredKeyBytes = KeyPrefixBytes + sha256.Size
)

// StoredKey returns the key under which a tree stores the row of a key: the key itself, or the
// prefix of a long one followed by its SHA-256. Stored keys sort as their keys do, except among
// those with the same prefix. It overwrites the end of a long key.
func StoredKey(key []byte) []byte {
	if len(key) <= KeyPrefixBytes {
		return key
	}
	sum := sha256.Sum256(key)
	return append(key[:KeyPrefixBytes], sum[:]...)
}
