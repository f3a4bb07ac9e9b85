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

// signer returns the key of a sink, and makes one for a new sink. Its public half is NAME.pem
// beside it, for whoever checks signatures.
func signer(dir, name string) (*keys.Key, error) {
	in := keys.KeysIn(dir)
	there, err := in.List()
	if err != nil {
		return nil, err
	}
	get := in.Create
	if slices.Contains(there, name) {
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
	return key, atomicfile.File(filepath.Join(dir, name+".pem"), text)
}

// signature is that of a request, as Standard Webhooks has it for Ed25519.
func signature(key ed25519.PrivateKey, id string, seconds int64, body []byte) string {
	text := append(fmt.Appendf(nil, "%s.%d.", id, seconds), body...)
	return "v1a," + base64.StdEncoding.EncodeToString(ed25519.Sign(key, text))
}
