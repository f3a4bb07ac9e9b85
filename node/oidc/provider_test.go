package oidc

import (
	"crypto"
	"crypto/ed25519"
	"encoding/base64"
	"encoding/json"
	"fmt"
	"net/http"
	"net/http/httptest"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"

	gooidc "github.com/coreos/go-oidc/v3/oidc"
	"github.com/go-jose/go-jose/v4"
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
		{`{"email": "a", "xms_edov": true}`, "email", "[a]"},
		{`{"access": {"my": {}, "my.app": {"roles": ["a"]}}}`, "access.my.app.roles", "[a]"},
		{`{"": "a"}`, "", "[]"},
	} {
		var all claims
		must(0, json.Unmarshal([]byte(c[0]), &all))
		if got := fmt.Sprint(all.roles(config.OIDC{RoleClaim: c[1]})); got != c[2] {
			t.Errorf("%q: %s", c, got)
		}
	}
}

func TestRefusalNamesItsCause(t *testing.T) {
	for _, c := range [][3]string{
		{`{"_claim_names": {"groups": "src1"}}`, "groups", "too many values"},
		{`{"hasgroups": true}`, "groups", "too many values"},
		{`{"email": "a@example.com"}`, "email", "xms_edov"},
		{`{"groups": ["a"]}`, "roles", `no claim "roles"`},
	} {
		var all claims
		must(0, json.Unmarshal([]byte(c[0]), &all))
		got := all.whyNoRole(config.OIDC{Roles: []config.RoleRule{{Claim: c[1]}}})
		if !strings.Contains(got, c[2]) {
			t.Errorf("%q: %s", c, got)
		}
	}
}

// TestProviderVariants uses responses that the standard permits, but oidc-provider does not send.
func TestProviderVariants(t *testing.T) {
	const google = "https://accounts.google.com"
	public, private, _ := ed25519.GenerateKey(nil)
	signer := must(jose.NewSigner(jose.SigningKey{Algorithm: jose.EdDSA, Key: private}, nil))
	token := func(issuer, party string) string {
		return must(must(signer.Sign(must(json.Marshal(claims{
			"iss": issuer, "azp": party, "aud": "weir", "sub": "reports", "exp": int64(1) << 33,
		})))).CompactSerialize())
	}
	for _, c := range []struct{ id, access, want string }{
		{token("accounts.google.com", "weir"), "opaque", "[reporter] <nil>"},
		{token("google.com", "weir"), "opaque", "from the issuer"},
		{token(google, "shop"), "opaque", "another sign-in"},
		{"", token(google, "weir"), "[reporter] <nil>"},
		{"", "opaque", "sign in again"},
	} {
		server := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, _ *http.Request) {
			w.Header().Set("Content-Type", "application/json")
			fmt.Fprintf(w, `{"id_token": %q, "access_token": %q}`, c.id, c.access)
		}))
		p := must(New("", settings(google)))
		p.fetched = time.Now().AddDate(1, 0, 0) // so the issuer is never contacted
		p.known.Store(&metadata{
			oauth2.Endpoint{TokenURL: server.URL},
			gooidc.StaticKeySet{PublicKeys: []crypto.PublicKey{public}},
		})
		s, err := p.Exchange(t.Context(), Grant{RefreshToken: "r"})
		if server.Close(); !strings.Contains(fmt.Sprint(s.Roles, err), c.want) {
			t.Errorf("got %v and %v, want %s", s.Roles, err, c.want)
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
