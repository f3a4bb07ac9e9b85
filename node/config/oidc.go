package config

import (
	"errors"
	"fmt"
	"net"
	"net/url"
	"strings"
)

// OIDC configures logins with the tokens of an OpenID Connect provider.
type OIDC struct {
	Issuer           string     `toml:"issuer"` // empty: off
	ClientID         string     `toml:"client_id"`
	ClientSecretFile string     `toml:"client_secret_file"`
	Audiences        []string   `toml:"audiences"`
	Scopes           []string   `toml:"scopes"`
	CA               string     `toml:"ca"`
	KeepSessions     bool       `toml:"keep_sessions"`
	RoleClaim        string     `toml:"role_claim"`
	Roles            []RoleRule `toml:"roles"`
}

// RoleRule gives a role to tokens whose claim is, or is a list with, a value.
type RoleRule struct {
	Claim string `toml:"claim"`
	Value string `toml:"value"`
	Role  string `toml:"role"`
}

// SecureURL reports whether a URL uses HTTPS, or HTTP on this machine, and has no credentials.
func SecureURL(text string) bool {
	u, err := url.Parse(text)
	return err == nil && u.Host != "" && u.User == nil &&
		(u.Scheme == "https" || u.Scheme == "http" && IsLocal(net.JoinHostPort(u.Hostname(), "0")))
}

func (o *OIDC) check() error {
	switch {
	case o.Issuer == "":
		return nil
	case !SecureURL(o.Issuer):
		return errors.New("oidc.issuer must be an https:// address, or http:// on this machine")
	case o.ClientID == "":
		return errors.New("oidc.issuer needs oidc.client_id")
	case len(o.Roles) == 0 && o.RoleClaim == "":
		return errors.New("oidc.issuer needs oidc.roles or oidc.role_claim, or nobody can log in")
	}
	for i, r := range o.Roles {
		if r.Claim == "" || r.Value == "" || r.Role == "" {
			return fmt.Errorf("rule %d of oidc.roles must have a claim, a value and a role", i+1)
		}
	}
	return nil
}

func (o *OIDC) write(b *strings.Builder) {
	if o.Issuer == "" {
		return
	}
	set := func(comment, key string, value any) { writeSetting(b, comment, key, value) }
	b.WriteString("# Logins with OpenID Connect. Paths are relative to the home.\n[oidc]\n")
	set("Address of the provider, exactly as in its tokens. Empty: off.", "issuer", o.Issuer)
	set("Id of the client that is registered at the provider.", "client_id", o.ClientID)
	set("File with that client's secret. Empty: it is public.", "client_secret_file",
		o.ClientSecretFile)
	if len(o.Audiences) > 0 {
		set("Audiences to accept in addition to client_id.", "audiences", o.Audiences)
	}
	if len(o.Scopes) > 0 {
		set("Scopes to request in addition to openid.", "scopes", o.Scopes)
	}
	set("CAs of the provider's certificate. Empty: those of the system.", "ca", o.CA)
	set("PostgreSQL sessions continue after their token expires.", "keep_sessions", o.KeepSessions)
	set("Claim whose values are names of roles. Empty: none.", "role_claim", o.RoleClaim)
	b.WriteString("# Rules of claim, value and role. HTTP uses the first that matches.\nroles = [\n")
	for _, r := range o.Roles {
		fmt.Fprintf(b, "  { claim = %q, value = %q, role = %q },\n", r.Claim, r.Value, r.Role)
	}
	b.WriteString("]\n\n")
}
