package oidc

import (
	"encoding/base64"
	"encoding/json"
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"golang.org/x/oauth2"

	"weir/node/config"
	"weir/node/oidc/oidctest"
)

func must[T any](v T, err error) T {
	if err != nil {
		panic(err)
	}
	return v
}

func settings(issuer string) config.OIDC {
	return config.OIDC{
		Issuer: issuer, ClientID: "weir", Audiences: []string{"api"}, Scopes: []string{"email", "groups"},
		Roles: []config.RoleRule{
			{Claim: "groups", Value: "admins", Role: "weir"},
			{Claim: "groups", Value: "analysts", Role: "analyst"},
			{Claim: "sub", Value: "reports", Role: "reporter"},
		},
	}
}

func TestTokensOutageAndRotation(t *testing.T) {
	t.Parallel()
	server := oidctest.Start(t)
	p := must(New("", settings(server.Issuer)))
	verify := func(token, want string) {
		t.Helper()
		id, err := p.Verify(t.Context(), token)
		if got := fmt.Sprint(id.Roles, err); !strings.Contains(got, want) ||
			strings.Contains(got, token) {
			t.Errorf("got %s, want %s", got, want)
		}
	}
	brief, good := server.AccessToken("weir", "1"), server.AccessToken("weir", "3600")
	part := strings.Split(good, ".")
	encode := func(s string) string { return base64.RawURLEncoding.EncodeToString([]byte(s)) }
	forged := part[0] + "." + strings.Split(brief, ".")[1] + "." + part[2]
	const accepted, unsigned = "[reporter] <nil>", "not signed with a key of the provider"
	verify(good, accepted)
	verify(server.AccessToken("api", "3600"), accepted)
	verify(server.AccessToken("shop", "3600"), `audience ["shop"]`)
	verify(oidctest.Start(t).AccessToken("weir", "3600"), "from the issuer")
	verify(encode(`{"alg":"none"}`)+"."+part[1]+".", `algorithm "none"`)
	verify(encode(`{"alg":"HS256"}`)+"."+part[1]+"."+part[2], `algorithm "HS256"`)
	verify(forged, unsigned)
	verify(strings.Repeat("x", MaxTokenBytes), "not a signed JWT")
	verify(strings.Repeat("x", MaxTokenBytes+1), "fixed limit")
	time.Sleep(time.Second)
	verify(brief, "expired on")

	server.Stop()
	p.fetched = time.Now().Add(time.Hour)
	verify(forged, unsigned) // without a request
	p.fetched = time.Time{}
	verify(forged, ErrUnavailable.Error())
	verify(good, accepted)

	server, p.fetched = oidctest.Start(t, "PORT="+strings.Split(server.Issuer, ":")[2]), time.Time{}
	verify(server.AccessToken("weir", "3600"), accepted)
	verify(good, unsigned)
}

func TestExchange(t *testing.T) {
	t.Parallel()
	server, home := oidctest.Start(t), t.TempDir()
	must(0, os.WriteFile(filepath.Join(home, "secret"), []byte("\ufeffsecret\r\n"), 0o600))
	for client, secret := range map[string]string{"weir": "", "confidential": "secret"} {
		c := settings(server.Issuer)
		c.ClientID, c.ClientSecretFile = client, secret
		p := must(New(home, c))
		grant := func(account string) Grant {
			g := Grant{Verifier: oauth2.GenerateVerifier(), Nonce: "n", RedirectURI: oidctest.RedirectURI}
			g.Code = server.Code(must(p.AuthorizationURL(t.Context())), account, g.Verifier, g.Nonce)
			return g
		}
		used, stolen, mixed := grant("grace"), grant("ada"), grant("ada")
		s := must(p.Exchange(t.Context(), used))
		s = must(p.Exchange(t.Context(), Grant{RefreshToken: s.RefreshToken}))
		if got := fmt.Sprint(s.Name, s.Roles); got != "grace@example.com[weir analyst]" {
			t.Error(got)
		}
		stolen.Verifier, mixed.Nonce = oauth2.GenerateVerifier(), "other"
		for g, want := range map[Grant]string{
			used: "invalid_grant", stolen: "invalid_grant", mixed: "another sign-in",
			grant("eve"): "no rule",
		} {
			if _, err := p.Exchange(t.Context(), g); !strings.Contains(fmt.Sprint(err), want) {
				t.Errorf("%s: got %v, want %s", client, err, want)
			}
		}
	}
}

func TestClaims(t *testing.T) {
	for _, c := range [][3]string{
		{`{"realm_access": {"roles": ["a", 1, "", "b"]}}`, "realm_access.roles", "[a b]"},
		{`{"https://example.com/roles": "a"}`, "https://example.com/roles", "[a]"},
		{`{"email": "a", "email_verified": true}`, "email", "[a]"},
		{`{"email": "a", "email_verified": false}`, "email", "[]"},
		{`{"email": "a"}`, "email", "[]"},
		{`{"": "a"}`, "", "[]"},
	} {
		var all claims
		must(0, json.Unmarshal([]byte(c[0]), &all))
		if got := fmt.Sprint(all.roles(config.OIDC{RoleClaim: c[1]})); got != c[2] {
			t.Errorf("%q: %s", c, got)
		}
	}
}

func FuzzVerify(f *testing.F) {
	f.Add("eyJhbGciOiJSUzI1NiJ9.eyJpc3MiOiJ4In0.AAAA")
	p := &Provider{config: settings("x"), fetched: time.Now().AddDate(1, 0, 0)}
	p.known.Store(&metadata{})
	f.Fuzz(func(t *testing.T, token string) {
		if _, err := p.Verify(t.Context(), token); err == nil {
			t.Fatal("accepted without a key")
		}
	})
}
