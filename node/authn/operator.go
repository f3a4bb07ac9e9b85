package authn

import (
	"crypto/hmac"
	"crypto/sha256"
	"encoding/hex"
	"os"
	"path/filepath"

	"github.com/xdg-go/scram"
)

// OperatorPassword returns the password with which weir sql opens a session, as any role, on the
// node of a home. It is derived from the node key and the gateway key. It grants nothing new: the
// first key fetches all blocks from the peers, and the second signs for all sessions.
func OperatorPassword(home string) (string, error) {
	mac := hmac.New(sha256.New, []byte("weir operator password"))
	for _, name := range []string{"config/node_key.json", "keys/gateway.json"} {
		key, err := os.ReadFile(filepath.Join(home, name))
		if err != nil {
			return "", err
		}
		mac.Write(key)
	}
	return hex.EncodeToString(mac.Sum(nil)), nil
}

// operatorVerifier returns the SCRAM verifier of OperatorPassword, or nil if a key is missing.
func operatorVerifier(home string) *scram.StoredCredentials {
	password, err := OperatorPassword(home)
	if err != nil {
		return nil
	}
	c, err := scram.SHA256.NewClient("", password, "")
	if err != nil {
		return nil
	}
	// The password is random, so the salt can be constant.
	v, err := c.GetStoredCredentialsWithError(scram.KeyFactors{Salt: "weir operator", Iters: 4096})
	if err != nil {
		return nil
	}
	return &v
}
