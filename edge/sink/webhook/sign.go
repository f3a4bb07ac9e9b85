package webhook

import (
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
	get := in.Create
	if slices.Contains(existing, name) {
		get = in.Load
	}
	key, err := get(name)
	if err != nil {
		return nil, err
	}
	public, err := x509.MarshalPKIXPublicKey(key.Private.Public())
	if err != nil {
		return nil, err
	}
	text := pem.EncodeToMemory(&pem.Block{Type: "PUBLIC KEY", Bytes: public})
	return key, atomicfile.Write(filepath.Join(dir, name+".pem"), text)
}

// signature returns the Standard Webhooks signature of a request, using Ed25519.
func signature(key ed25519.PrivateKey, id string, seconds int64, body []byte) string {
	text := append(fmt.Appendf(nil, "%s.%d.", id, seconds), body...)
	return "v1a," + base64.StdEncoding.EncodeToString(ed25519.Sign(key, text))
}
