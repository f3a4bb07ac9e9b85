package sidecar

import (
	"context"

	"weir/client/keys"
)

// keyFileArgs names a key file that is encrypted, or refers to a token or signing command.
type keyFileArgs struct {
	Path   string `json:"path"`
	Secret string `json:"secret"` // passphrase or PIN; empty: from the environment
}

func (a *keyFileArgs) load() (*keys.Key, error) {
	key, err := keys.LoadFile(a.Path, a.Secret)
	if err != nil {
		return nil, fail("28000", "%v", err)
	}
	return key, nil
}

// checkKey returns the public key of a key file, once it has signed with the key.
func checkKey(ctx context.Context, a keyFileArgs, _ []byte) (reply, error) {
	key, err := a.load()
	if err != nil {
		return reply{}, err
	}
	if err := key.Check(ctx); err != nil {
		return reply{}, fail("28000", "%v", err)
	}
	return reply{result: fields{"public": key.Public()}}, nil
}
