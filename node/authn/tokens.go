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
)

// TokensFile is where a home has the digests of tokens.
const TokensFile = "config/tokens"

const tokensHead = "# A token a line, by its digest. Change it with weir token.\n"

// TokenPrefix begins every token, so that scanners for secrets find one that has leaked.
const TokenPrefix = "weir_"

// MinIDDigits is how much of a digest names a token or a key at least.
const MinIDDigits = 8

const tokenBytes = 32

// Token is what a node knows of a token: not the token itself.
type Token struct {
	Digest    string    `json:"sha256"` // of the token's 32 bytes, in hexadecimal
	Role      string    `json:"role"`
	Relations []string  `json:"relations,omitzero"` // that it reads; nil: what the role does
	Expires   time.Time `json:"expires,omitzero"`   // zero: never
}

// ID is the short name of a token.
func (t Token) ID() string { return t.Digest[:MinIDDigits] }

func parseToken(line string) (t Token, err error) {
	err = json.Unmarshal([]byte(line), &t)
	raw, bad := hex.DecodeString(t.Digest)
	if errors.Join(err, bad) != nil || len(raw) != sha256.Size || t.Role == "" {
		return t, errors.New("this is not a token: make one with weir token create")
	}
	t.Digest = hex.EncodeToString(raw) // as digestOf writes it
	return t, nil
}

func (t Token) text() string {
	b, err := json.Marshal(t)
	if err != nil {
		panic(err) // texts and a time always have a form
	}
	return string(b)
}

// digestOf reads a token as a program sends it.
func digestOf(token string) (digest string, ok bool) {
	text, ok := strings.CutPrefix(token, TokenPrefix)
	raw, err := base64.RawURLEncoding.DecodeString(text)
	if !ok || err != nil || len(raw) != tokenBytes {
		return "", false
	}
	sum := sha256.Sum256(raw)
	return hex.EncodeToString(sum[:]), true
}

// Tokens lists those of a home.
func Tokens(home string) ([]Token, error) {
	return readFile(filepath.Join(home, TokensFile), parseToken)
}

var tokensOf = credentials[Token]{TokensFile, tokensHead, parseToken, Token.text}

// CreateToken makes a token for a role, and returns it: nobody can show it again.
func CreateToken(home string, t Token) (secret string, made Token, err error) {
	raw := make([]byte, tokenBytes)
	rand.Read(raw) // never fails
	secret = TokenPrefix + base64.RawURLEncoding.EncodeToString(raw)
	t.Digest, _ = digestOf(secret)
	return secret, t, tokensOf.change(home, func(all []Token) ([]Token, error) {
		return append(all, t), nil
	})
}

// RevokeToken ends a token, which is named by the beginning of its digest.
func RevokeToken(home, id string) error {
	return tokensOf.change(home, func(all []Token) ([]Token, error) {
		left := slices.DeleteFunc(slices.Clone(all), func(t Token) bool {
			return len(id) >= MinIDDigits && strings.HasPrefix(t.Digest, strings.ToLower(id))
		})
		if len(left) == len(all) {
			return nil, fmt.Errorf("no token has the id %q: weir token list shows them", id)
		}
		return left, nil
	})
}
