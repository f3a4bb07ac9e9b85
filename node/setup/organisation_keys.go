package setup

import (
	"context"
	"errors"
	"fmt"

	"weir/app/auth"
	"weir/client/keys"
	"weir/consensus"
)

// KeyOptions say where the keys of a new organisation come from. By default they are generated.
type KeyOptions struct {
	Admin, Role, Gateway string // key files to copy
	Validator            []byte // the public key of a remote signer
	Signer               string // where the node listens for that signer
	Passphrase           string // encrypts the keys that are generated
	// TLSNames are names for the certificate, beside those of the organisation and its address.
	TLSNames []string
}

// install gives a prepared home its keys, and enters them into o, which it signs.
func (k *KeyOptions) install(ctx context.Context, dir string, o *Organisation) error {
	if err := k.installValidator(dir, o); err != nil {
		return err
	}
	ks := keys.HomeKeys(dir)
	if _, err := k.installKey(ks, o.Name, k.Role, &o.Role); err != nil {
		return err
	}
	if _, err := k.installKey(ks, GatewayKey, k.Gateway, &o.Gateway); err != nil {
		return err
	}
	admin, err := k.installKey(ks, AdminKey, k.Admin, &o.Admin)
	if err == nil && admin == nil {
		admin, err = keys.LoadFile(k.Admin, "")
	}
	if err != nil {
		return err
	}
	seen := map[auth.Key]string{}
	for _, key := range o.keys() {
		if other, ok := seen[key.key]; ok {
			return fmt.Errorf("the %s key is also the %s key: each needs its own", key.name, other)
		}
		seen[key.key] = key.name
	}
	return o.sign(ctx, admin)
}

// installKey copies a key file, or else generates a key and returns it.
func (k *KeyOptions) installKey(
	ks keys.Keys, name, file string, public *auth.Key,
) (*keys.Key, error) {
	if file != "" {
		if err := ks.Import(name, file); err != nil {
			return nil, err
		}
		info, err := ks.Describe(name)
		copy(public[:], info.Public)
		return nil, err
	}
	key, err := keys.GenerateKey(name)
	if err != nil {
		return nil, err
	}
	if *public = auth.Key(key.Public()); k.Passphrase != "" {
		return key, ks.SaveEncrypted(key, k.Passphrase)
	}
	return key, ks.Save(key)
}

func (k *KeyOptions) installValidator(dir string, o *Organisation) error {
	if k.Validator != nil {
		err := errors.Join(checkValidatorKey(k.Validator), consensus.CheckSignerAddress(k.Signer))
		if err != nil {
			return err
		}
		o.Validator = auth.Key(k.Validator)
		return StoreValidatorKey(dir, consensus.ValidatorKey{Public: k.Validator, Signer: k.Signer})
	}
	generated, err := LoadValidatorKey(dir)
	if copy(o.Validator[:], generated.Public); err != nil || k.Passphrase == "" {
		return err
	}
	return EncryptValidatorKey(dir, generated, k.Passphrase)
}
