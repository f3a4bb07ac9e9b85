package oidc

import (
	"slices"
	"strconv"
	"strings"

	"weir/node/config"
)

type claims map[string]any

// values returns the strings and booleans of a claim. A name with dots is a claim of its own, as
// Auth0 has them, or a path into objects, as Keycloak has.
func (c claims) values(name string) (out []string) {
	v, ok := c[name]
	if first, rest, nested := strings.Cut(name, "."); !ok && nested {
		inner, _ := c[first].(map[string]any)
		return claims(inner).values(rest)
	}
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
func (c claims) trusted(name string) []string {
	if name == "" || name == "email" && !slices.Contains(c.values("email_verified"), "true") {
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

func (c claims) name() string {
	return slices.Concat(c.trusted("email"), c.values("preferred_username"), c.values("sub"),
		[]string{""})[0]
}
