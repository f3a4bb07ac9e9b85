package sealed

import (
	"crypto/cipher"
	"crypto/rand"
	"crypto/sha256"
	"encoding/binary"
	"encoding/hex"

	"golang.org/x/crypto/chacha20poly1305"

	"weir/internal/invariant"
)

// domain is the domain separator for everything that is hashed or authenticated.
const domain = "weir/sealed/1"

// KeySize is the size of a key in bytes.
const KeySize = chacha20poly1305.KeySize

// KeyID identifies a key in cells and in the table of envelopes.
type KeyID [8]byte

func (id KeyID) String() string { return hex.EncodeToString(id[:]) }

// Key seals and opens cells. It is safe for concurrent use.
type Key struct {
	id     KeyID
	secret [KeySize]byte
	aead   cipher.AEAD
}

// NewKey generates a random key.
func NewKey() *Key {
	var secret [KeySize]byte
	rand.Read(secret[:]) // never returns an error; it crashes the program instead
	return keyOf(secret)
}

// keyOf returns the key for a secret. The ID is a hash of the secret, so an envelope that is stored
// under the wrong ID is detected.
func keyOf(secret [KeySize]byte) *Key {
	aead, err := chacha20poly1305.NewX(secret[:])
	invariant.Check(err == nil, "a key of %d bytes: %v", KeySize, err)
	sum := sha256.Sum256(append([]byte(domain+" key"), secret[:]...))
	return &Key{id: KeyID(sum[:8]), secret: secret, aead: aead}
}

// ID returns the key's ID.
func (k *Key) ID() KeyID { return k.id }

// Location identifies the column to which a cell is bound.
type Location struct {
	Genesis  [sha256.Size]byte // hash of the network's genesis file
	Relation uint32            // relation ID
	Column   uint16            // zero-based index in the relation, counting dropped columns
	// HiddenBefore is the number of dropped or hidden columns before this one. Some writers of
	// legacyFormat did not count them, so the index in such a cell may be lower by up to this number.
	HiddenBefore uint16
}

// legacyBytes returns the additional authenticated data that a cell of legacyFormat may have.
func (p Location) legacyBytes() [][]byte {
	out := [][]byte{p.bytes(legacyFormat)}
	for range min(p.HiddenBefore, p.Column) {
		p.Column--
		out = append(out, p.bytes(legacyFormat))
	}
	return out
}

// bytes returns the additional authenticated data for a cell at this location. It differs between
// the formats, so that a cell cannot be relabelled as one of legacyFormat.
func (p Location) bytes(cellFormat byte) []byte {
	b := append([]byte(domain), p.Genesis[:]...)
	b = binary.BigEndian.AppendUint32(b, p.Relation)
	if b = binary.BigEndian.AppendUint16(b, p.Column); cellFormat != legacyFormat {
		b = append(b, cellFormat)
	}
	return b
}
