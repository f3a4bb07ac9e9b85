package oidc

import (
	"fmt"
	"slices"
	"strconv"

	"weir/node/config"
)

type claims map[string]any

// lookup returns a claim, or nil. A dot is part of a name, as in Auth0's claims and in the names of
// Keycloak's clients, or leads into an object.
func (c claims) lookup(name string) any {
	if v, ok := c[name]; ok {
		return v
	}
	for i, r := range name {
		if inner, ok := c[name[:i]].(map[string]any); ok && r == '.' {
			if v := claims(inner).lookup(name[i+1:]); v != nil {
				return v
			}
		}
	}
	return nil
}

// values returns the strings and booleans of a claim.
func (c claims) values(name string) (out []string) {
	v := c.lookup(name)
	list, ok := v.([]any)
	if !ok {
		list = []any{v}
	}
	for _, one := range list {
		if b, ok := one.(bool); ok {
			one = strconv.FormatBool(b)
		}
		if s, _ := one.(string); s != "" {
			out = append(out, s)
		}
	}
	return out
}

// trusted is like values, but ignores an email address that the user has merely entered.
// Entra ID sends xms_edov in place of email_verified.
func (c claims) trusted(name string) []string {
	verified := slices.Concat(c.values("email_verified"), c.values("xms_edov"))
	if name == "" || name == "email" && !slices.Contains(verified, "true") {
		return nil
	}
	return c.values(name)
}

func (c claims) roles(o config.OIDC) (roles []string) {
	for _, rule := range o.Roles {
		if slices.Contains(c.trusted(rule.Claim), rule.Value) {
			roles = append(roles, rule.Role)
		}
	}
	return append(roles, c.trusted(o.RoleClaim)...)
}

// whyNoRole explains, for the end of a message, why the configured claims cannot have matched.
func (c claims) whyNoRole(o config.OIDC) (why string) {
	names := []string{o.RoleClaim}
	for _, rule := range o.Roles {
		names = append(names, rule.Claim)
	}
	slices.Sort(names)
	for _, name := range slices.Compact(names) {
		switch absent := c.lookup(name) == nil; {
		case name == "":
		case absent && (c.lookup("_claim_names."+name) != nil ||
			name == "groups" && c["hasgroups"] != nil):
			why += fmt.Sprintf("; the provider omits the claim %q because it has too many values: "+
				"let it send only the groups that are assigned to the application, or map app roles", name)
		case absent:
			why += fmt.Sprintf("; the token has no claim %q", name)
		case name == "email" && c.trusted(name) == nil:
			why += "; the email address does not count, because neither email_verified nor " +
				"Entra ID's optional claim xms_edov is true"
		}
	}
	return why
}

func (c claims) name() string {
	return slices.Concat(c.trusted("email"), c.values("preferred_username"), c.values("sub"),
		[]string{""})[0]
}
