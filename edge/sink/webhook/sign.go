package webhook

import (
	"context"
	"crypto/ed25519"
	"crypto/x509"
	"encoding/base64"
	"encoding/pem"
	"fmt"
	"path/filepath"
	"slices"

	"weir/client/keys"
	"weir/internal/atomicfile"
)

// loadOrCreateKey returns the signing key of a sink, creating it on first use. It writes the public
// key to NAME.pem in the same directory, for receivers to verify signatures with.
func loadOrCreateKey(dir, name string) (*keys.Key, error) {
	in := keys.KeysIn(dir)
	existing, err := in.List()
	if err != nil {
		return nil, err
	}
	if info, _ := in.Describe(name); info.Protection == keys.PKCS11 {
		return nil, fmt.Errorf("key %s is in a PKCS#11 token, which cannot sign whole requests: use an "+
			"encrypted key file or a signing command", name)
	}
	get := in.Create
	if slices.Contains(existing, name) {
		get = in.Load
	}
	key, err := get(name)
	if err != nil {
		return nil, err
	}
	public, err := x509.MarshalPKIXPublicKey(ed25519.PublicKey(key.Public()))
	if err != nil {
		return nil, err
	}
	text := pem.EncodeToMemory(&pem.Block{Type: "PUBLIC KEY", Bytes: public})
	return key, atomicfile.Write(filepath.Join(dir, name+".pem"), text)
}

// signature returns the Standard Webhooks signature of a request, using Ed25519.
func signature(
	ctx context.Context, key *keys.Key, id string, seconds int64, body []byte,
) (string, error) {
	text := append(fmt.Appendf(nil, "%s.%d.", id, seconds), body...)
	signed, err := key.Sign(ctx, text)
	return "v1a," + base64.StdEncoding.EncodeToString(signed), err
}
