package setup

import (
	"bytes"
	"context"
	"crypto/ed25519"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"

	"weir/app/tx"
	"weir/client/keys"
	"weir/consensus"
	"weir/internal/atomicfile"
)

// Remote is the protection of a validator key that only a remote signer has.
const Remote keys.Protection = "remote"

// ValidatorKeyInfo says how a home's validator key is protected.
type ValidatorKeyInfo struct {
	// Protection is that of the weakest copy: a plain file counts even if a signer is used.
	keys.Info
	Signer string `json:"signer,omitempty"` // where the node listens for a remote signer
	Open   bool   `json:"open,omitempty"`   // anyone may connect there
	// CanProve says that weir validator ready has the key or a stored proof of possession.
	CanProve bool `json:"can_prove"`
}

func configKeys(dir string) keys.Keys { return keys.KeysIn(filepath.Join(dir, "config")) }

// DescribeValidatorKey asks for no secret, and works while the node runs.
func DescribeValidatorKey(dir string) (ValidatorKeyInfo, error) {
	k, err := consensus.ReadValidatorKey(dir)
	if err != nil {
		return ValidatorKeyInfo{}, err
	}
	info := ValidatorKeyInfo{Signer: k.Signer, Open: k.Open, CanProve: true}
	switch {
	case k.Private != nil:
		info.Protection = keys.Plain
	case configKeys(dir).Has(consensus.EncryptedKey):
		info.Info, err = configKeys(dir).Describe(consensus.EncryptedKey)
	default:
		_, missing := os.Stat(filepath.Join(dir, ProofFile))
		info.Protection, info.CanProve = Remote, missing == nil
	}
	info.Name, info.Public = "validator", []byte(k.Public)
	return info, err
}

// LoadValidatorKey returns a home's validator key, decrypted if need be. Private is nil if only a
// remote signer has it.
func LoadValidatorKey(dir string) (consensus.ValidatorKey, error) {
	k, err := consensus.ReadValidatorKey(dir)
	if err != nil || k.Private != nil || !configKeys(dir).Has(consensus.EncryptedKey) {
		return k, err
	}
	stored, err := configKeys(dir).Load(consensus.EncryptedKey)
	if err != nil {
		return k, err
	}
	if k.Private = stored.Private; k.Private == nil || !bytes.Equal(stored.Public(), k.Public) {
		return k, fmt.Errorf("config/%s.json does not hold the private key of validator %x",
			consensus.EncryptedKey, []byte(k.Public))
	}
	return k, nil
}

// EncryptValidatorKey stores a loaded validator key encrypted, and removes the plain one.
func EncryptValidatorKey(dir string, k consensus.ValidatorKey, passphrase string) error {
	ks := configKeys(dir)
	store := ks.SaveEncrypted
	if ks.Has(consensus.EncryptedKey) {
		store = ks.Encrypt
	}
	if err := store(&keys.Key{Name: consensus.EncryptedKey, Private: k.Private},
		passphrase); err != nil {
		return err
	}
	k.Private = nil
	return consensus.WriteValidatorKey(dir, k)
}

// StoreValidatorKey writes a validator key as it is, and removes an encrypted copy.
func StoreValidatorKey(dir string, k consensus.ValidatorKey) error {
	if err := consensus.WriteValidatorKey(dir, k); err != nil {
		return err
	}
	err := os.Remove(filepath.Join(dir, "config", consensus.EncryptedKey+".json"))
	if errors.Is(err, fs.ErrNotExist) {
		return nil
	}
	return err
}

// SignerOptions say how a home changes to a remote signer.
type SignerOptions struct {
	Listen string
	Public ed25519.PublicKey // the signer's key; nil: the home's
	Export string            // a new file for the home's private key, if it has one
	Org    string            // for the proof of possession; empty: the founder that owns the node
}

// UseSigner makes a home sign through a remote signer, and moves its private validator key out.
func UseSigner(ctx context.Context, dir string, o SignerOptions) error {
	if err := consensus.CheckSignerAddress(o.Listen); err != nil {
		return err
	}
	k, err := LoadValidatorKey(dir)
	switch {
	case err != nil:
	case k.Private != nil && o.Export == "":
		err = errors.New("the home has a private validator key: name a file for it with --export-key")
	case k.Private == nil && o.Export != "":
		err = errors.New("the home has no private validator key to export")
	case o.Public != nil && !o.Public.Equal(k.Public):
		if err = consensus.CheckKeyChange(dir); err == nil {
			err = checkValidatorKey(o.Public)
		}
	case k.Private != nil:
		err = storeProof(ctx, dir, o.Org, k.Private)
	}
	if err == nil && k.Private != nil {
		err = exportKey(k, o.Export)
	}
	if err != nil {
		return err
	}
	if k.Private, k.Signer = nil, o.Listen; o.Public != nil {
		k.Public = o.Public
	}
	return StoreValidatorKey(dir, k)
}

func checkValidatorKey(public []byte) error {
	if err := tx.CheckKey(public); err != nil {
		return fmt.Errorf("the validator key: %w", err)
	}
	return nil
}

// exportKey writes a key durably to a new file, which is about to be its only copy.
func exportKey(k consensus.ValidatorKey, path string) error {
	text, err := k.Encode()
	if err != nil {
		return err
	}
	f, err := os.OpenFile(path, os.O_WRONLY|os.O_CREATE|os.O_EXCL, 0o600)
	if err != nil {
		return fmt.Errorf("export the validator key: %w", err)
	}
	_, err = f.Write(text)
	if err := errors.Join(err, f.Sync(), f.Close()); err != nil {
		return fmt.Errorf("export the validator key: %w", err)
	}
	_ = atomicfile.SyncDir(filepath.Dir(path)) // not every system can sync a directory
	return nil
}
