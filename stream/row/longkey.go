package row

import "crypto/sha256"

// Limits on the encoded size in bytes of the rows of materialized views with long keys.
const (
	// MaxViewRowBytes allows a join of the largest row with others. A page of such rows still fits
	// in one part of a snapshot.
	MaxViewRowBytes = 1280 << 10
	// KeyPrefixBytes is the length of the key prefix that a tree stores. The keys of tables and
	// histories are always shorter.
	KeyPrefixBytes = 2 << 10
	// MaxStoredKeyBytes is the maximum length of the result of StoredKey.
	MaxStoredKeyBytes = KeyPrefixBytes + sha256.Size
)

// StoredKey returns the key under which a tree stores a row: the key itself or, for a long key, its
// prefix followed by its SHA-256. Stored keys sort like the original keys, except among those with
// the same prefix. StoredKey overwrites the tail of a long key in place.
func StoredKey(key []byte) []byte {
	if len(key) <= KeyPrefixBytes {
		return key
	}
	sum := sha256.Sum256(key)
	return append(key[:KeyPrefixBytes], sum[:]...)
}
