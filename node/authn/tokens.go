package authn

import (
	"crypto/rand"
	"crypto/sha256"
	"encoding/base64"
	"encoding/hex"
	"encoding/json"
	"errors"
	"fmt"
	"path/filepath"
	"slices"
	"strings"
	"time"

	"weir/client"
)

// TokensFile holds the digests of bearer tokens.
const TokensFile = "config/tokens"

const tokensHead = "# One token per line, stored as its digest. Change it with weir token.\n"

// TokenPrefix starts every token, so that secret scanners can detect a leaked one.
const TokenPrefix = "weir_"

// MinIDDigits is the minimum length of a digest prefix that identifies a token or a key.
const MinIDDigits = 8

const tokenBytes = 32

// Token is a node's record of a bearer token. It does not contain the token itself.
type Token struct {
	Digest    string    `json:"sha256"` // of the token's 32 bytes, in hexadecimal
	Role      string    `json:"role"`
	Relations []string  `json:"relations,omitzero"` // limits what it may read; nil: no limit
	Expires   time.Time `json:"expires,omitzero"`   // zero means never
	// Database is the only one in which the token is valid. If it is empty, that is the shared one for
	// a token with Relations, whose names mean nothing in another, and otherwise there is no limit.
	Database string `json:"database,omitzero"`
}

// OnlyIn returns the only database in which a token is valid, or "" for all.
func (t Token) OnlyIn() string {
	if t.Database == "" && t.Relations != nil {
		return client.SharedDatabase
	}
	return t.Database
}

// ID returns the short identifier of a token.
func (t Token) ID() string { return t.Digest[:MinIDDigits] }

func parseToken(line string) (t Token, err error) {
	err = json.Unmarshal([]byte(line), &t)
	raw, bad := hex.DecodeString(t.Digest)
	if errors.Join(err, bad) != nil || len(raw) != sha256.Size || t.Role == "" {
		return t, errors.New("this is not a token: create one with weir token create")
	}
	t.Digest = hex.EncodeToString(raw) // normalise to the form that digestOf returns
	return t, nil
}

func (t Token) text() string {
	b, err := json.Marshal(t)
	if err != nil {
		panic(err) // strings and a time always marshal
	}
	return string(b)
}

// digestOf returns the digest of a token as a client sends it.
func digestOf(token string) (digest string, ok bool) {
	text, ok := strings.CutPrefix(token, TokenPrefix)
	raw, err := base64.RawURLEncoding.DecodeString(text)
	if !ok || err != nil || len(raw) != tokenBytes {
		return "", false
	}
	sum := sha256.Sum256(raw)
	return hex.EncodeToString(sum[:]), true
}

// Tokens returns the tokens of a home.
func Tokens(home string) ([]Token, error) {
	return readFile(filepath.Join(home, TokensFile), parseToken)
}

var tokensFile = credentials[Token]{TokensFile, tokensHead, parseToken, Token.text}

func newToken() string {
	raw := make([]byte, tokenBytes)
	rand.Read(raw) // never fails
	return TokenPrefix + base64.RawURLEncoding.EncodeToString(raw)
}

// CreateToken creates a token for a role and returns its secret, which cannot be recovered later.
func CreateToken(home string, t Token) (secret string, made Token, err error) {
	secret = newToken()
	t.Digest, _ = digestOf(secret)
	return secret, t, tokensFile.change(home, func(all []Token) ([]Token, error) {
		return append(all, t), nil
	})
}

// RevokeToken removes the tokens whose digest starts with id.
func RevokeToken(home, id string) error {
	return tokensFile.change(home, func(all []Token) ([]Token, error) {
		left := slices.DeleteFunc(slices.Clone(all), func(t Token) bool {
			return len(id) >= MinIDDigits && strings.HasPrefix(t.Digest, strings.ToLower(id))
		})
		if len(left) == len(all) {
			return nil, fmt.Errorf("no token has the id %q: weir token list shows them", id)
		}
		return left, nil
	})
}
