package authn_test

import (
	"crypto/hmac"
	"crypto/sha256"
	"encoding/base64"
	"fmt"
	"log/slog"
	"strings"
	"testing"
	"time"

	"weir/node/authn"
	"weir/node/config"
	"weir/node/pgwire"
)

// TestCustomerTokenFormat signs tokens without the node's library, as web sites and earlier
// releases do.
func TestCustomerTokenFormat(t *testing.T) {
	home := newHome(t)
	issuer, err := authn.OpenIssuer(home, "customers")
	if err != nil {
		t.Fatal(err)
	}
	d, err := authn.Open(home, &config.Access{}, slog.New(slog.DiscardHandler))
	if err != nil {
		t.Fatal(err)
	}
	err = d.ServeCustomers(home, config.Customers{}, func() string { return "acme" })
	if err != nil {
		t.Fatal(err)
	}
	encode := base64.RawURLEncoding.EncodeToString
	expires := time.Now().Add(time.Hour)
	var notBefore int64
	sign := func(header, key string) string {
		text := encode([]byte(header)) + "." + encode(fmt.Appendf(nil,
			`{"sub":"acme/ann","role":"customers","iat":1.25,"exp":%d,"nbf":%d}`, expires.Unix(),
			notBefore))
		mac := hmac.New(sha256.New, []byte(key))
		mac.Write([]byte(text))
		return authn.TokenPrefix + text + "." + encode(mac.Sum(nil))
	}
	issued, err := issuer.Issue("acme/ann", expires)
	if err != nil {
		t.Fatal(err)
	}
	last := len(issued) - 1
	for token, valid := range map[string]bool{
		issued:                              true,
		sign(`{"alg":"HS256"}`, issuer.Key): true,
		sign(`{"typ": "JWT", "alg": "HS256", "kid": "a"}`, issuer.Key): true,
		sign(`{"alg":"HS256"}`, issuer.Key+"x"):                        false,
		sign(`{"alg":"none"}`, issuer.Key):                             false,
		issued[:strings.LastIndex(issued, ".")+1]:                      false,
		issued[:last] + string(issued[last]+1):                         false, // sets an unused bit
		issued + "=":                                                   false,
		issued + "\n":                                                  false,
	} {
		login := &pgwire.Login{AuthRequest: pgwire.AuthRequest{User: "customers"}}
		if err := d.VerifyCustomerToken(login, token); (err == nil) != valid {
			t.Errorf("%q: %v", token, err)
		}
	}
	for ahead, valid := range map[time.Duration]bool{0: true, time.Hour / 2: false} {
		notBefore = time.Now().Add(ahead).Unix()
		login := &pgwire.Login{AuthRequest: pgwire.AuthRequest{User: "customers"}}
		err := d.VerifyCustomerToken(login, sign(`{"alg":"HS256"}`, issuer.Key))
		if (err == nil) != valid {
			t.Errorf("a token that is valid in %v: %v", ahead, err)
		}
	}
}
