package keys

import (
	"crypto/ed25519"
	"crypto/rand"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"slices"
	"strings"

	"weir/client/api"
	"weir/internal/atomicfile"
)

// maxKeyName is the maximum length of a key name in bytes.
const maxKeyName = 64

// keyType is the only supported key type.
const keyType = "ed25519"

// Key is a named Ed25519 key pair.
type Key struct {
	Name    string
	Private ed25519.PrivateKey // nil if a token, command or crypto.Signer holds it

	external *external
}

// Public returns the 32-byte public key.
func (k *Key) Public() api.Hex {
	if k.external != nil {
		return api.Hex(slices.Clone(k.external.public))
	}
	return api.Hex(k.Private.Public().(ed25519.PublicKey))
}

// GenerateKey generates a key without storing it.
func GenerateKey(name string) (*Key, error) {
	_, private, err := ed25519.GenerateKey(rand.Reader)
	if err != nil {
		return nil, fmt.Errorf("generate a key: %w", err)
	}
	return &Key{Name: name, Private: private}, nil
}

// Keys is a directory of keys. Each is stored in a file NAME.json with mode 0600.
type Keys struct {
	dir   string
	given *string // see WithSecret
}

// HomeKeys returns the keys of a home directory. The key directory need not exist yet.
func HomeKeys(home string) Keys { return Keys{dir: filepath.Join(home, "keys")} }

// KeysIn returns the keys in dir.
func KeysIn(dir string) Keys { return Keys{dir: dir} }

// At returns the directory and the name of the key in a file NAME.json.
func At(path string) (ks Keys, name string) {
	return KeysIn(filepath.Dir(path)), strings.TrimSuffix(filepath.Base(path), ".json")
}

// LoadFile reads the key in a file of any name, as Load does. secret is its passphrase or PIN, or
// empty to take that from the environment.
func LoadFile(path, secret string) (*Key, error) {
	ks, name := At(path)
	if secret != "" {
		ks = ks.WithSecret(secret)
	}
	f, err := readFile(name, path)
	if err != nil {
		return nil, err
	}
	return ks.open(name, f, false)
}

// Create generates and stores a key. It fails if the name is taken.
func (ks Keys) Create(name string) (*Key, error) {
	k, err := GenerateKey(name)
	if err != nil {
		return nil, err
	}
	return k, ks.Save(k)
}

// Save stores a key under its name. It fails if the name is taken.
func (ks Keys) Save(k *Key) error {
	if k.Private == nil {
		return errNotHere(k.Name)
	}
	return ks.write(k.Name, plainFile(k))
}

// Import copies a key file of any kind. It fails if the name is taken.
func (ks Keys) Import(name, path string) error {
	f, err := readFile(name, path)
	if err != nil {
		return err
	}
	return ks.write(name, f)
}

// Rename gives a key another name, which must be free.
func (ks Keys) Rename(from, to string) error {
	path, err := ks.path(from)
	if err == nil {
		err = ks.Import(to, path)
	}
	if err != nil {
		return err
	}
	return os.Remove(path)
}

func (ks Keys) write(name string, file *keyFile) error {
	path, err := ks.path(name)
	if err != nil {
		return err
	}
	if err := os.MkdirAll(ks.dir, 0o700); err != nil {
		return fmt.Errorf("create the key directory: %w", err)
	}
	f, err := os.OpenFile(path, os.O_WRONLY|os.O_CREATE|os.O_EXCL, 0o600)
	switch {
	case errors.Is(err, fs.ErrExist):
		return fmt.Errorf("key %s already exists", name)
	case err != nil:
		return fmt.Errorf("store key %s: %w", name, err)
	}
	_, err = f.Write(file.encode())
	if err := errors.Join(err, f.Sync(), f.Close(), atomicfile.SyncDir(ks.dir)); err != nil {
		return fmt.Errorf("store key %s: %w", name, err)
	}
	return nil
}

// Load reads the named key. A passphrase or PIN comes from WithSecret, the environment or Prompt. A
// token or command is not used until the first signature.
//
// Errors: ErrPassphrase.
func (ks Keys) Load(name string) (*Key, error) {
	f, err := ks.read(name)
	if err != nil {
		return nil, err
	}
	return ks.open(name, f, false)
}

// open makes a key of its file. For attended, see tokenSigner.
func (ks Keys) open(name string, f *keyFile, attended bool) (_ *Key, err error) {
	switch public := ed25519.PublicKey(f.Public); f.protection() {
	case External:
		return &Key{Name: name, external: &external{public, f.Command.sign}}, nil
	case PKCS11:
		s, err := ks.openToken(name, f.Token, attended)
		if err != nil {
			return nil, err
		}
		return &Key{Name: name, external: &external{public, s.sign}}, nil
	case Encrypted:
		if f, err = ks.decrypt(name, f); err != nil {
			return nil, err
		}
	}
	return &Key{Name: name, Private: ed25519.NewKeyFromSeed(f.Private)}, nil
}

func (ks Keys) read(name string) (*keyFile, error) {
	path, err := ks.path(name)
	if err != nil {
		return nil, err
	}
	f, err := readFile(name, path)
	if errors.Is(err, fs.ErrNotExist) {
		return nil, fmt.Errorf("there is no key %s in %s: is this the home of its network? "+
			"weir keys add %s makes a new one", name, filepath.Dir(path), name)
	}
	return f, err
}

func readFile(name, path string) (*keyFile, error) {
	text, err := os.ReadFile(path)
	if err != nil {
		return nil, fmt.Errorf("read key %s: %w", name, err)
	}
	return parseFile(name, text)
}

// Has reports whether there is a file for the named key.
func (ks Keys) Has(name string) bool {
	names, _ := ks.List()
	return slices.Contains(names, name)
}

// List returns the names of all keys, sorted.
func (ks Keys) List() ([]string, error) {
	entries, err := os.ReadDir(ks.dir)
	if err != nil && !errors.Is(err, fs.ErrNotExist) {
		return nil, fmt.Errorf("list the keys: %w", err)
	}
	var names []string
	for _, e := range entries {
		if name, ok := strings.CutSuffix(e.Name(), ".json"); ok && !e.IsDir() {
			names = append(names, name)
		}
	}
	slices.Sort(names)
	return names, nil
}

// path validates a key name and returns the path of its file.
func (ks Keys) path(name string) (string, error) {
	ok := name != "" && len(name) <= maxKeyName && name[0] != '.'
	for _, c := range []byte(name) {
		ok = ok && (c >= 'a' && c <= 'z' || c >= 'A' && c <= 'Z' || c >= '0' && c <= '9' ||
			c == '-' || c == '_' || c == '.')
	}
	if !ok {
		return "", fmt.Errorf("%q is not a valid key name: use 1 to %d letters, digits, '-', '_', '.'",
			name, maxKeyName)
	}
	return filepath.Join(ks.dir, name+".json"), nil
}
