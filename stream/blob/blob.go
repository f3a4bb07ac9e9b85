package blob

import (
	"crypto/sha256"
	"encoding/hex"
	"sync"
)

// Limits of blobs. Exceeding one is SQLSTATE 54000.
const (
	MaxBytes      = 8 << 20  // of one blob
	MaxTotalBytes = 64 << 20 // of all blobs of a network, including unfinished uploads
	MaxCount      = 1024     // blobs of a network
)

// Hash is the SHA-256 of a blob.
type Hash [sha256.Size]byte

// String returns the hash in hexadecimal.
func (h Hash) String() string { return hex.EncodeToString(h[:]) }

// ParseHash is the inverse of Hash.String. It also accepts upper case.
func ParseHash(text string) (h Hash, ok bool) {
	if len(text) != 2*len(h) {
		return h, false
	}
	_, err := hex.Decode(h[:], []byte(text))
	return h, err == nil
}

// Blob is an immutable byte string. It is safe for concurrent use.
type Blob struct {
	hash Hash
	data []byte

	mu       sync.Mutex
	compiled any
}

// New returns a blob that retains data.
func New(data []byte) *Blob { return &Blob{hash: sha256.Sum256(data), data: data} }

// Hash returns the SHA-256 of the blob's bytes.
func (b *Blob) Hash() Hash { return b.hash }

// Bytes returns the content, which the caller must not modify.
func (b *Blob) Bytes() []byte { return b.data }

// Compiled returns compile(b.Bytes()), and caches it unless it fails. compile must be a pure
// function, the same one for each T, and its result must be safe for concurrent use.
func Compiled[T any](b *Blob, compile func([]byte) (T, error)) (T, error) {
	b.mu.Lock()
	defer b.mu.Unlock()
	if out, ok := b.compiled.(T); ok {
		return out, nil
	}
	out, err := compile(b.data)
	if err == nil {
		b.compiled = out
	}
	return out, err
}

// Lookup returns the blob with a hash, or nil.
type Lookup func(Hash) *Blob
