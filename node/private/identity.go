package private

import (
	"crypto/ed25519"
	"crypto/hkdf"
	"crypto/sha256"
	"fmt"

	"github.com/cloudflare/circl/hpke"
	"github.com/cloudflare/circl/kem"

	"weir/app/auth"
	"weir/app/registry"
	"weir/internal/invariant"
)

// Secret is a database key of an organisation. All nodes of the organisation need the same ones.
type Secret [32]byte

// Identity is the pair of keys that a Secret yields for an organisation.
type Identity struct {
	Org       string
	signer    ed25519.PrivateKey
	decrypter kem.PrivateKey
	recipient []byte
}

// derive returns n bytes that depend on a secret and a purpose.
func derive(secret []byte, purpose string, n int) []byte {
	b, err := hkdf.Key(sha256.New, secret, nil, "weir/database/1/"+purpose, n)
	invariant.Check(err == nil, "HKDF has failed: %v", err)
	return b
}

// Identity returns the keys for an organisation. They differ between organisations, since one node
// of a local network acts for several.
func (s *Secret) Identity(org string) *Identity {
	scheme := hpke.KEM_XWING.Scheme()
	public, decrypter := scheme.DeriveKeyPair(derive(s[:], "decrypter/"+org, scheme.SeedSize()))
	recipient, err := public.MarshalBinary()
	invariant.Check(err == nil, "a public key cannot be encoded: %v", err)
	return &Identity{
		Org: org, decrypter: decrypter, recipient: recipient,
		signer: s.SigningKey(org),
	}
}

// SigningKey returns the key with which an organisation signs headers.
func (s *Secret) SigningKey(org string) ed25519.PrivateKey {
	return ed25519.NewKeyFromSeed(derive(s[:], "signer/"+org, ed25519.SeedSize))
}

// Signer returns the public key with which the identity signs headers.
func (id *Identity) Signer() auth.Key { return auth.Key(id.signer.Public().(ed25519.PublicKey)) }

// Registration returns the statement that makes this the key of its organisation.
func (id *Identity) Registration() string {
	signer := id.Signer()
	return fmt.Sprintf("CALL set_database_key('%x', '%x', '%x')", signer[:], id.recipient,
		ed25519.Sign(id.signer, registry.KeyClaim(id.Org, id.recipient)))
}

// Keyring returns the identity of an organisation that has a signer, or nil if it is not at hand.
type Keyring func(org string, signer auth.Key) *Identity
