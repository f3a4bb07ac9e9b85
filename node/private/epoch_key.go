package private

import (
	"bytes"
	"crypto/cipher"
	"crypto/rand"
	"encoding/binary"
	"errors"
	"io"
	"math/bits"

	"github.com/cloudflare/circl/hpke"
	"github.com/cloudflare/circl/kem/xwing"
	"golang.org/x/crypto/chacha20poly1305"

	"weir/app/registry"
	"weir/internal/canon"
	"weir/internal/invariant"
	"weir/ledger/comet"
)

// suite wraps the key of an epoch. X-Wing also resists an adversary who keeps the stream until it
// has a quantum computer.
var suite = hpke.NewSuite(hpke.KEM_XWING, hpke.KDF_HKDF_SHA256, hpke.AEAD_ChaCha20Poly1305)

const (
	keySize      = chacha20poly1305.KeySize
	hpkeOverhead = xwing.CiphertextSize + chacha20poly1305.Overhead
	wrapSize     = hpkeOverhead + keySize
	// minPadded is the least size of a padded entry.
	minPadded = 256
)

// epochKey encrypts the entries of one epoch. All members have the same one, so they all decrypt an
// entry alike, although the cipher does not commit to its key.
type epochKey struct {
	epoch  *comet.Database
	secret []byte
	aead   cipher.AEAD
}

// binding returns the bytes that tie a ciphertext to an epoch of a database, and to an
// organisation.
func binding(e *comet.Database, kind entryKind, org string) []byte {
	return append(append(canon.AppendU32(bytes.Clone(e.Hash[:]), e.Epoch), byte(kind)), org...)
}

// newWraps returns a random key for an epoch, wrapped for each of its members.
func newWraps(r registry.Registry, e *comet.Database) []byte {
	key := make([]byte, keySize)
	_, _ = rand.Read(key) // it cannot fail
	return wrapAll(r, e, key)
}

// wrapAll is deterministic: the randomness of each wrap is derived from the key, as in the
// Fujisaki-Okamoto transform.
func wrapAll(r registry.Registry, e *comet.Database, key []byte) (wraps []byte) {
	for _, m := range e.Members {
		info := binding(e, kindKey, m.Org)
		coins := derive(key, "wrap/"+string(info), xwing.EncapsulationSeedSize)
		wraps = append(wraps, encryptFor(r.Recipient(m.Signer), info, key, bytes.NewReader(coins))...)
	}
	return wraps
}

// encryptFor is the single-shot encryption of HPKE. It yields zeros for a recipient that is no key,
// which harms only the organisation that has registered it.
func encryptFor(recipient, info, content []byte, coins io.Reader) []byte {
	public, err := hpke.KEM_XWING.Scheme().UnmarshalBinaryPublicKey(recipient)
	if err != nil {
		return make([]byte, hpkeOverhead+len(content))
	}
	sender, err := suite.NewSender(public, info)
	invariant.Check(err == nil, "HPKE refuses its suite: %v", err)
	encapsulated, sealer, err := sender.Setup(coins)
	invariant.Check(err == nil, "HPKE cannot encapsulate: %v", err)
	sealed, err := sealer.Seal(content, nil)
	invariant.Check(err == nil, "HPKE cannot seal: %v", err)
	return append(encapsulated, sealed...)
}

// decrypt is the inverse of encryptFor. It returns nil for anything else.
func (id *Identity) decrypt(info, data []byte) []byte {
	receiver, err := suite.NewReceiver(id.decrypter, info)
	if err != nil || len(data) < xwing.CiphertextSize {
		return nil
	}
	opener, err := receiver.Setup(data[:xwing.CiphertextSize])
	if err != nil {
		return nil
	}
	content, _ := opener.Open(data[xwing.CiphertextSize:], nil)
	return content
}

// unwrap returns what wraps have for one member, or nil.
func unwrap(e *comet.Database, member int, id *Identity, wraps []byte) []byte {
	if len(wraps) != wrapSize*len(e.Members) {
		return nil
	}
	return id.decrypt(binding(e, kindKey, id.Org), wraps[member*wrapSize:][:wrapSize])
}

// checkWraps returns the key of a secret, or nil unless every member gets that secret from wraps.
// Each member makes all wraps again, so either all accept them or none does.
func checkWraps(r registry.Registry, e *comet.Database, secret, wraps []byte) *epochKey {
	if len(secret) != keySize || !bytes.Equal(wrapAll(r, e, secret), wraps) {
		return nil
	}
	return newEpochKey(e, secret)
}

func newEpochKey(e *comet.Database, secret []byte) *epochKey {
	aead, err := chacha20poly1305.NewX(derive(secret, "entries", keySize))
	invariant.Check(err == nil, "the cipher refuses its key: %v", err)
	return &epochKey{epoch: e, secret: secret, aead: aead}
}

// padded rounds a size up so that it discloses only its magnitude and a few leading bits, at a cost
// of at most 12%. This is Padmé (Nikitin et al., 2019).
func padded(n int) int {
	exponent := bits.Len(uint(max(n, minPadded))) - 1
	mask := 1<<(exponent-bits.Len(uint(exponent))) - 1
	return (max(n, minPadded) + mask) &^ mask
}

// seal encrypts the content of an entry. Padding does not take it beyond limit.
func (k *epochKey) seal(kind entryKind, org string, content []byte, limit int) entry {
	const nonce = chacha20poly1305.NonceSizeX
	size := 4 + max(len(content), min(padded(len(content)), limit))
	b := make([]byte, nonce+size, nonce+size+chacha20poly1305.Overhead)
	_, _ = rand.Read(b[:nonce]) // it cannot fail
	binary.BigEndian.PutUint32(b[nonce:], uint32(len(content)))
	copy(b[nonce+4:], content)
	data := k.aead.Seal(b[:nonce], b[:nonce], b[nonce:], binding(k.epoch, kind, org))
	return entry{kind: kind, epoch: k.epoch.Epoch, org: org, data: data}
}

var errUndecryptable = errors.New("an entry that does not decrypt")

// open returns the content of an entry. k is nil if its epoch has no key.
func (k *epochKey) open(e *entry) ([]byte, error) {
	const nonce = chacha20poly1305.NonceSizeX
	if k == nil || len(e.data) < nonce {
		return nil, errUndecryptable
	}
	b, err := k.aead.Open(nil, e.data[:nonce], e.data[nonce:], binding(k.epoch, e.kind, e.org))
	if err != nil || len(b) < 4 || uint64(binary.BigEndian.Uint32(b)) > uint64(len(b)-4) {
		return nil, errUndecryptable
	}
	return b[4:][:binary.BigEndian.Uint32(b)], nil
}
