package keys

import (
	"bytes"
	"context"
	"crypto"
	"crypto/ed25519"
	"crypto/rand"
	"errors"
	"fmt"
	"io"
)

// external is a key whose private half is not in this process.
type external struct {
	public ed25519.PublicKey
	sign   func(ctx context.Context, message []byte) ([]byte, error)
}

// SignError means that a token, command or crypto.Signer gave no valid signature.
type SignError struct {
	Key string // name
	Err error
}

// Error implements error.
func (e *SignError) Error() string {
	return fmt.Sprintf("cannot sign with key %s: %v", e.Key, e.Err)
}

// Unwrap returns the cause.
func (e *SignError) Unwrap() error { return e.Err }

func errNotHere(name string) error {
	return fmt.Errorf("key %s is held by a token or signer, so it has no private key to store", name)
}

// FromSigner returns a key that signs with s, such as the client of a key management service.
func FromSigner(name string, s crypto.Signer) (*Key, error) {
	public, ok := s.Public().(ed25519.PublicKey)
	if !ok || len(public) != ed25519.PublicKeySize {
		return nil, fmt.Errorf("key %s is not an Ed25519 key", name)
	}
	sign := func(_ context.Context, message []byte) ([]byte, error) {
		return s.Sign(rand.Reader, message, crypto.Hash(0))
	}
	return &Key{Name: name, external: &external{public, sign}}, nil
}

// Sign returns the Ed25519 signature of a message. One that was made elsewhere is verified first.
//
// Errors: *SignError.
func (k *Key) Sign(ctx context.Context, message []byte) ([]byte, error) {
	if k.external == nil {
		return ed25519.Sign(k.Private, message), nil
	}
	signature, err := k.external.sign(ctx, message)
	if err == nil && !ed25519.Verify(k.external.public, message, signature) {
		err = fmt.Errorf("the signature is not valid for %s: the signer uses another key, or does not "+
			"sign with pure Ed25519", k.Public())
	}
	if err != nil {
		return nil, &SignError{k.Name, err}
	}
	return signature, nil
}

// Signer returns the key as a crypto.Signer that gives up when ctx ends.
func (k *Key) Signer(ctx context.Context) crypto.Signer {
	if k.external == nil {
		return k.Private
	}
	return contextSigner{ctx, k}
}

type contextSigner struct {
	ctx context.Context
	key *Key
}

// Public implements crypto.Signer.
func (s contextSigner) Public() crypto.PublicKey { return s.key.external.public }

// Sign implements crypto.Signer.
func (s contextSigner) Sign(_ io.Reader, message []byte, o crypto.SignerOpts) ([]byte, error) {
	if o.HashFunc() != 0 {
		return nil, errors.New("only pure Ed25519 is supported")
	}
	return s.key.Sign(s.ctx, message)
}

// Check makes a signature that is valid for no purpose, to show that the key can sign.
func (k *Key) Check(ctx context.Context) error {
	_, err := k.Sign(ctx, []byte("\x00weir key check\x00"+rand.Text()))
	return err
}

// Secret returns bytes that only the key's holder can compute, from which to derive other secrets:
// the seed, or else the signature of a fixed message, which RFC 8032 makes deterministic.
func (k *Key) Secret(ctx context.Context) ([]byte, error) {
	if k.external == nil {
		return k.Private.Seed(), nil
	}
	message := []byte("\x00weir key secret\x00")
	first, err := k.Sign(ctx, message)
	if err != nil {
		return nil, err
	}
	second, err := k.Sign(ctx, message)
	if err == nil && !bytes.Equal(first, second) {
		return nil, fmt.Errorf("the signer of key %s randomises its signatures, so no secret can be "+
			"derived from them: use an encrypted key file", k.Name)
	}
	return second, err
}

// addReference stores a reference to an external key, once that has proved able to sign.
func (ks Keys) addReference(ctx context.Context, name string, f *keyFile) (*Key, error) {
	if _, err := ks.path(name); err != nil {
		return nil, err
	}
	f.Type, f.Salt = keyType, rand.Text()
	k, err := ks.open(name, f, true)
	if err != nil {
		return nil, err
	}
	if err := k.Check(ctx); err != nil {
		return nil, err
	}
	return k, ks.write(name, f)
}

// Check loads a key and signs with it once. It is for a user's explicit request: unlike Load, it
// tries the PIN even if the token has refused the previous one.
func (ks Keys) Check(ctx context.Context, name string) error {
	f, err := ks.read(name)
	if err != nil {
		return err
	}
	k, err := ks.open(name, f, true)
	if err != nil {
		return err
	}
	return k.Check(ctx)
}
