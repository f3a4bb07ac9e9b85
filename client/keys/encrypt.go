package keys

import (
	"bytes"
	"errors"
	"fmt"
	"io"
	"path/filepath"
	"strings"

	"filippo.io/age"
	"filippo.io/age/armor"

	"weir/internal/atomicfile"
)

// ErrPassphrase means that a passphrase does not decrypt a key file.
var ErrPassphrase = errors.New("the passphrase is wrong")

// workFactor is log2 of scrypt's cost, and also the most that a file may demand. It is age's
// default, which takes 256 MiB. Tests lower it.
var workFactor = 18

func encryptedFile(k *Key, passphrase string) (*keyFile, error) {
	if k.Private == nil {
		return nil, errNotHere(k.Name)
	}
	to, err := age.NewScryptRecipient(passphrase)
	if err != nil {
		return nil, err
	}
	to.SetWorkFactor(workFactor)
	var text strings.Builder
	armored := armor.NewWriter(&text)
	w, err := age.Encrypt(armored, to)
	if err != nil {
		return nil, err
	}
	_, err = w.Write(plainFile(k).encode())
	if err := errors.Join(err, w.Close(), armored.Close()); err != nil {
		return nil, err
	}
	return &keyFile{Type: keyType, Public: k.Public(), Encrypted: text.String()}, nil
}

// decrypt returns the plain file inside an encrypted one.
func (ks Keys) decrypt(name string, f *keyFile) (*keyFile, error) {
	passphrase, _, err := ks.secret(PassphraseVariable, "the passphrase of key "+name)
	if err != nil {
		return nil, err
	}
	identity, err := age.NewScryptIdentity(passphrase)
	if err != nil {
		return nil, err
	}
	identity.SetMaxWorkFactor(workFactor)
	r, err := age.Decrypt(armor.NewReader(strings.NewReader(f.Encrypted)), identity)
	if _, wrong := errors.AsType[*age.NoIdentityMatchError](err); wrong {
		return nil, fmt.Errorf("cannot decrypt key %s: %w", name, ErrPassphrase)
	}
	var text []byte
	if err == nil {
		text, err = io.ReadAll(r)
	}
	if err != nil {
		return nil, fmt.Errorf("the file of key %s is damaged: %w", name, err)
	}
	inner, err := parseFile(name, text)
	if err == nil && (inner.protection() != Plain || !bytes.Equal(inner.Public, f.Public)) {
		return nil, fmt.Errorf("the public key of %s does not match its private key", name)
	}
	return inner, err
}

// SaveEncrypted stores a key under its name, encrypted. It fails if the name is taken.
func (ks Keys) SaveEncrypted(k *Key, passphrase string) error {
	f, err := encryptedFile(k, passphrase)
	if err != nil {
		return err
	}
	return ks.write(k.Name, f)
}

// Encrypt atomically replaces the file of a loaded key with one that is encrypted with passphrase.
func (ks Keys) Encrypt(k *Key, passphrase string) error {
	f, err := encryptedFile(k, passphrase)
	if err != nil {
		return err
	}
	return ks.replace(k.Name, f)
}

// Decrypt atomically replaces the file of a loaded key with a plain one.
func (ks Keys) Decrypt(k *Key) error {
	if k.Private == nil {
		return errNotHere(k.Name)
	}
	return ks.replace(k.Name, plainFile(k))
}

func (ks Keys) replace(name string, f *keyFile) error {
	old, err := ks.read(name)
	if err != nil {
		return err
	}
	if !bytes.Equal(old.Public, f.Public) {
		return fmt.Errorf("the file of key %s holds another key", name)
	}
	// Replacing a link would leave the plain file behind it.
	path, err := filepath.EvalSymlinks(filepath.Join(ks.dir, name+".json"))
	if err != nil {
		return err
	}
	return atomicfile.Write(path, f.encode())
}
