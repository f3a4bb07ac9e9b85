package authn

import (
	"crypto/hmac"
	"crypto/sha256"
	"encoding/hex"
	"fmt"
	"net/http"
	"os"
	"path/filepath"
	"strings"

	"github.com/xdg-go/scram"

	"weir/internal/tlspin"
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

// OperatorToken returns the token with which commands read as a role over the HTTP API of a home's
// own node. It allows less than OperatorPassword, from which it is derived.
func OperatorToken(home, role string) (string, error) {
	password, err := OperatorPassword(home)
	if err != nil {
		return "", err
	}
	return operatorToken(password, role), nil
}

func operatorToken(password, role string) string {
	mac := hmac.New(sha256.New, []byte(password))
	mac.Write([]byte("weir operator token\x00" + role))
	return fmt.Sprintf("%s%x.%x", tlspin.OperatorPrefix, role, mac.Sum(nil))
}

// operatorRole returns the role of a request's operator token, or "" if it has no valid one.
func (d *Authenticator) operatorRole(r *http.Request) string {
	token := r.Header.Get(tlspin.OperatorHeader)
	name, _, _ := strings.Cut(strings.TrimPrefix(token, tlspin.OperatorPrefix), ".")
	role, err := hex.DecodeString(name)
	if err != nil || len(role) == 0 {
		return ""
	}
	password, err := d.homeProof()
	if err != nil || !hmac.Equal([]byte(token), []byte(operatorToken(password, string(role)))) {
		return ""
	}
	return string(role)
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
