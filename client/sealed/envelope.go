package sealed

import (
	"bytes"
	"errors"
	"fmt"
	"io"

	"filippo.io/age"
)

const (
	// MaxRecipients is the maximum number of readers of a key.
	MaxRecipients = 32
	// MaxEnvelope is the maximum size of an envelope in bytes. It is enough for 32 post-quantum
	// recipients.
	MaxEnvelope = 60 << 10
)

var (
	errForOthers = errors.New("it is sealed for other readers")
	errEnvelope  = errors.New("the envelope of its key is damaged")
)

// Wrap encrypts the key into an envelope, which is an age file that each of the recipients can
// decrypt.
func (k *Key) Wrap(to []age.Recipient) ([]byte, error) {
	if len(to) == 0 || len(to) > MaxRecipients {
		return nil, fmt.Errorf("%d recipients, but there must be 1 to %d", len(to), MaxRecipients)
	}
	var out bytes.Buffer
	w, err := age.Encrypt(&out, to...)
	if err != nil {
		return nil, fmt.Errorf("seal a key: %w", err)
	}
	_, err = w.Write(k.secret[:])
	if err := errors.Join(err, w.Close()); err != nil {
		return nil, fmt.Errorf("seal a key: %w", err)
	}
	return out.Bytes(), nil
}

// unwrap decrypts an envelope and checks that it contains the key with the given ID.
func unwrap(id KeyID, envelope []byte, identities []age.Identity) (*Key, error) {
	if len(envelope) > MaxEnvelope {
		return nil, errEnvelope
	}
	in, err := age.Decrypt(bytes.NewReader(envelope), identities...)
	if errors.As(err, new(*age.NoIdentityMatchError)) {
		return nil, errForOthers
	}
	if err != nil {
		return nil, errEnvelope
	}
	secret, err := io.ReadAll(io.LimitReader(in, KeySize+1))
	if err != nil || len(secret) != KeySize {
		return nil, errEnvelope
	}
	k := keyOf([KeySize]byte(secret))
	if k.id != id {
		return nil, errEnvelope
	}
	return k, nil
}
