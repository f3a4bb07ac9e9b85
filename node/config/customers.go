package config

import (
	"errors"
	"slices"
	"strings"
)

// Customers gives subjects to the clients of a role that log in with OpenID Connect or with a
// certificate. Customers' tokens need no settings.
type Customers struct {
	Role      string `toml:"role"` // empty: off
	Claim     string `toml:"claim"`
	CA        string `toml:"ca"`
	NameField string `toml:"name_field"`
}

// The values of Customers.NameField. The empty one means CommonName.
const (
	CommonName = "common_name"
	EmailName  = "email"
	DNSName    = "dns"
	URIName    = "uri"
)

func (c *Customers) check(of *Config) error {
	switch {
	case *c == Customers{}:
		return nil
	case c.Role == "" || c.Claim == "" && c.CA == "":
		return errors.New("[customers] needs a role, and a claim or a ca")
	case c.Claim != "" && of.OIDC.Issuer == "":
		return errors.New("customers.claim needs oidc.issuer")
	case c.CA != "" && !of.Encrypted():
		return errors.New("customers.ca needs tls.cert and tls.key")
	case !slices.Contains([]string{"", CommonName, EmailName, DNSName, URIName}, c.NameField):
		return errors.New("customers.name_field must be common_name, email, dns or uri")
	}
	return nil
}

// writeLogins writes the sections about identities that others issue.
func (c *Config) writeLogins(b *strings.Builder) {
	c.OIDC.write(b)
	c.Customers.write(b)
}

func (c *Customers) write(b *strings.Builder) {
	if c.Role == "" {
		return
	}
	set := func(comment, key string, value any) { writeSetting(b, comment, key, value) }
	b.WriteString("# Customers who log in with OpenID Connect or a certificate.\n[customers]\n")
	set("Role that the customers share. Empty: off.", "role", c.Role)
	set("OpenID claim with a customer's name, such as sub. Empty: none.", "claim", c.Claim)
	set("CAs of the customers' certificates, relative to the home. Empty: none.", "ca", c.CA)
	set("Field of a certificate with the name: common_name (if empty), email, dns or uri.",
		"name_field", c.NameField)
	b.WriteString("\n")
}
