package keys

import (
	"bytes"
	"crypto/ed25519"
	"encoding/json"
	"errors"
	"fmt"

	"weir/client/api"
)

// Protection says where the private half of a key is.
type Protection string

// The kinds of key file.
const (
	Plain     Protection = "plain"
	Encrypted Protection = "encrypted"
	PKCS11    Protection = "pkcs11"
	External  Protection = "command"
)

// Info is the public part of a key file.
type Info struct {
	Name       string     `json:"name"`
	Public     api.Hex    `json:"public"`
	Protection Protection `json:"protection"`
}

// keyFile is the on-disk format of a key. It has one of Private, Encrypted, Token and Command.
type keyFile struct {
	Type      string   `json:"type"`
	Public    api.Hex  `json:"public"`
	Private   api.Hex  `json:"private,omitempty"`   // the 32-byte seed
	Encrypted string   `json:"encrypted,omitempty"` // a plain key file, in armored age format
	Token     *Token   `json:"pkcs11,omitempty"`
	Command   *Command `json:"command,omitempty"`
	// Salt makes a reference unguessable, since a node derives a password from its gateway's file.
	Salt string `json:"salt,omitempty"`
}

const byteOrderMark = "\ufeff"

func plainFile(k *Key) *keyFile {
	return &keyFile{Type: keyType, Public: k.Public(), Private: k.Private.Seed()}
}

// parseFile decodes and validates the file of the named key.
func parseFile(name string, text []byte) (*keyFile, error) {
	f := new(keyFile)
	if err := json.Unmarshal(bytes.TrimPrefix(text, []byte(byteOrderMark)), f); err != nil {
		// A JSON error may quote the private key, so it is not included.
		return nil, fmt.Errorf("the file of key %s is damaged", name)
	}
	kinds := 0
	for _, has := range []bool{
		len(f.Private) > 0, f.Encrypted != "", f.Token != nil,
		f.Command != nil,
	} {
		if has {
			kinds++
		}
	}
	plain := f.protection() == Plain
	var err error
	switch {
	case f.Type != keyType || kinds != 1 || plain && len(f.Private) != ed25519.SeedSize:
		return nil, fmt.Errorf("the file of key %s does not hold a %s key", name, keyType)
	case plain && !bytes.Equal(ed25519.NewKeyFromSeed(f.Private)[ed25519.SeedSize:], f.Public):
		return nil, fmt.Errorf("the public key of %s does not match its private key", name)
	case len(f.Public) != ed25519.PublicKeySize:
		err = errors.New("the public key must have 64 hexadecimal digits")
	case f.Token != nil:
		err = f.Token.validate()
	case f.Command != nil:
		err = f.Command.validate()
	}
	if err != nil {
		return nil, fmt.Errorf("the file of key %s: %w", name, err)
	}
	return f, nil
}

func (f *keyFile) encode() []byte {
	text, _ := json.MarshalIndent(f, "", "  ") // it has only strings
	return append(text, '\n')
}

func (f *keyFile) protection() Protection {
	switch {
	case f.Encrypted != "":
		return Encrypted
	case f.Token != nil:
		return PKCS11
	case f.Command != nil:
		return External
	}
	return Plain
}

// Describe reads the public part of a key file. It asks for no secret and runs no program.
func (ks Keys) Describe(name string) (Info, error) {
	f, err := ks.read(name)
	if err != nil {
		return Info{}, err
	}
	return Info{name, f.Public, f.protection()}, nil
}

// DescribeAll describes all keys, sorted by name.
func (ks Keys) DescribeAll() ([]Info, error) {
	names, err := ks.List()
	if err != nil {
		return nil, err
	}
	list := make([]Info, len(names))
	for i, name := range names {
		if list[i], err = ks.Describe(name); err != nil {
			return nil, err
		}
	}
	return list, nil
}
