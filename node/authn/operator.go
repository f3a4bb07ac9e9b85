package authn

import (
	"crypto/hmac"
	"crypto/sha256"
	"encoding/hex"
	"errors"
	"fmt"
	"io/fs"
	"log/slog"
	"net/http"
	"os"
	"path/filepath"
	"strings"

	"github.com/xdg-go/scram"

	"weir/internal/tlspin"
)

const gatewayKeyFile = "keys/gateway.json"

// OperatorPassword returns the password with which weir sql opens a session, as any role, on the
// node of a home. It is derived from the node key and the gateway key. It grants nothing new: the
// first key fetches all blocks from the peers, and the second signs for all sessions.
func OperatorPassword(home string) (string, error) {
	mac := hmac.New(sha256.New, []byte("weir operator password"))
	for _, name := range []string{"config/node_key.json", gatewayKeyFile} {
		key, err := os.ReadFile(filepath.Join(home, name))
		if err != nil {
			return "", err
		}
		mac.Write(key)
	}
	return hex.EncodeToString(mac.Sum(nil)), nil
}

// OperatorToken returns the token with which commands read as a role over the HTTP API of a home's
// own node. It allows less than OperatorPassword, from which it is derived. With the role "", it
// allows what a member's node may.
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

// operatorRole returns the role of a request's operator token. ok is false without a valid one.
func (d *Authenticator) operatorRole(r *http.Request) (_ string, ok bool) {
	token := r.Header.Get(tlspin.OperatorHeader)
	name, _, _ := strings.Cut(strings.TrimPrefix(token, tlspin.OperatorPrefix), ".")
	role, err := hex.DecodeString(name)
	if err != nil || token == "" {
		return "", false
	}
	for _, s := range d.operator.read() {
		if hmac.Equal([]byte(token), []byte(operatorToken(s.password, string(role)))) {
			return string(role), true
		}
	}
	return "", false
}

// operatorSecret is OperatorPassword with its SCRAM verifier.
type operatorSecret struct {
	password string
	verifier scram.StoredCredentials
}

// operatorFile follows the gateway key, whose file changes if it is encrypted while the node runs.
func operatorFile(home string, log *slog.Logger) *file[operatorSecret] {
	load := func(string) ([]operatorSecret, error) {
		secret, err := OperatorPassword(home)
		if errors.Is(err, fs.ErrNotExist) {
			return nil, nil
		} else if err != nil {
			return nil, err
		}
		p, err := verifierOf(anyRole, secret)
		return []operatorSecret{{secret, p.StoredCredentials}}, err
	}
	return &file[operatorSecret]{path: filepath.Join(home, gatewayKeyFile), load: load, log: log}
}
