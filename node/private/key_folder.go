package private

import (
	"fmt"
	"math/rand/v2"
	"strings"
	"sync"

	"weir/app/auth"
	"weir/client/keys"
	"weir/node/home"
)

// KeyFolder finds the database keys among the keys of a home. It notices those that are added.
type KeyFolder struct {
	keys keys.Keys

	mu    sync.Mutex
	known map[auth.Key]*Identity
}

// NewKeyFolder returns the database keys of a home.
func NewKeyFolder(dir string) *KeyFolder {
	return &KeyFolder{keys: keys.HomeKeys(dir), known: map[auth.Key]*Identity{}}
}

// load returns the identity that a key yields for an organisation.
func (f *KeyFolder) load(name, org string) (*Identity, error) {
	k, err := f.keys.Load(name)
	if err != nil {
		return nil, err
	}
	if k.Private == nil {
		return nil, fmt.Errorf("key %q cannot decrypt, because a token or a command holds it", name)
	}
	return (*Secret)(k.Private.Seed()).Identity(org), nil
}

// First returns the identity of the home's first key, which it creates if need be.
func (f *KeyFolder) First(org string) (*Identity, error) {
	f.mu.Lock()
	defer f.mu.Unlock()
	if !f.keys.Has(home.DatabaseKey) {
		if _, err := f.keys.Create(home.DatabaseKey); err != nil {
			return nil, err
		}
	}
	return f.load(home.DatabaseKey, org)
}

// SetAside renames the first key, if that is still the one of id. It is for a node whose key has
// lost the race against that of another node of the organisation. Operators would otherwise back up
// the wrong file, or copy it over the right one.
func (f *KeyFolder) SetAside(id *Identity) error {
	f.mu.Lock()
	defer f.mu.Unlock()
	if first, err := f.load(home.DatabaseKey, id.Org); err != nil || first.Signer() != id.Signer() {
		return nil
	}
	return f.keys.Rename(home.DatabaseKey, uniqueName(home.DatabaseKey+"-unused"))
}

// uniqueName returns a name that no key of another node has, so that copying overwrites none.
func uniqueName(prefix string) string { return fmt.Sprintf("%s-%08x", prefix, rand.Uint32()) }

// Create adds a key to the home, and returns its name and its identity.
func (f *KeyFolder) Create(org string) (name string, _ *Identity, _ error) {
	name = uniqueName(home.DatabaseKey)
	if _, err := f.keys.Create(name); err != nil {
		return "", nil, err
	}
	id, err := f.load(name, org)
	return name, id, err
}

// Find is a Keyring. A key that cannot be loaded counts as missing.
func (f *KeyFolder) Find(org string, signer auth.Key) *Identity {
	f.mu.Lock()
	defer f.mu.Unlock()
	if id := f.known[signer]; id != nil {
		return id
	}
	names, _ := f.keys.List()
	for _, name := range names {
		if !strings.HasPrefix(name, home.DatabaseKey) {
			continue
		}
		if id, err := f.load(name, org); err == nil && id.Signer() == signer {
			f.known[signer] = id
			return id
		}
	}
	return nil
}
