package authn

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"net/http"
	"net/url"
	"slices"
	"strings"

	"weir/client/api"
	"weir/node/oidc"
	"weir/node/pgwire"
)

var _ pgwire.TokenVerifier = (*Authenticator)(nil)

// providerError tells an outage, which is no failed login, from a refused token.
func providerError(err error) *api.Error {
	if errors.Is(err, oidc.ErrUnavailable) {
		return &api.Error{
			Status: http.StatusServiceUnavailable, SQLState: "57P03", Message: err.Error(),
			Hint: "Try again later. Passwords, certificates and Weir's own tokens still work.",
		}
	}
	return unauthorized(err.Error(), "")
}

// oidcCaller converts the outcome of a verification.
func (d *Authenticator) oidcCaller(id oidc.Identity, err error) (Caller, *api.Error) {
	c := Caller{method: pgwire.MethodOIDC, subject: id.Subject, name: id.Name, expires: id.Expires}
	if err != nil {
		return c, providerError(err)
	}
	// Providers add values that are no roles of the network, such as Keycloak's offline_access.
	for _, role := range id.Roles {
		exists, err := d.HasRole(role)
		if err != nil {
			return c, &api.Error{
				Status: http.StatusServiceUnavailable, SQLState: "57P03", Message: err.Error(),
			}
		}
		if exists {
			var refusal *api.Error
			if c.Subject, refusal = d.oidcSubject(id, role); refusal != nil {
				return c, refusal
			}
			c.Role = role
			c.signTicket = func(feed url.Values, until int64) string { return d.oidcTicket(c, feed, until) }
			return c, nil
		}
	}
	return c, unauthorized(fmt.Sprintf("none of the OpenID token's roles %.63q exists", id.Roles),
		"Create the role, or add a rule under [oidc] in weir.toml.")
}

// AdmitToken implements pgwire.TokenVerifier.
func (d *Authenticator) AdmitToken(v pgwire.AuthRequest) error { return d.checkConnection(v) }

// VerifyToken implements pgwire.TokenVerifier.
func (d *Authenticator) VerifyToken(ctx context.Context, l *pgwire.Login, token string) error {
	id, err := d.Provider.Verify(ctx, token)
	if l.Subject, l.Name = id.Subject, id.Name; !d.Provider.Config().KeepSessions {
		l.Expires = id.Expires
	}
	if err == nil && slices.Contains(id.Roles, l.User) {
		var refusal *api.Error
		l.Customer, refusal = d.oidcSubject(id, l.User)
		return wireRefusal(refusal)
	}
	if err == nil {
		err = fmt.Errorf("the OpenID token gives the roles %q, not %q", id.Roles, l.User)
	}
	return wireRefusal(providerError(err))
}

// OAuthChallenge implements pgwire.TokenVerifier.
func (d *Authenticator) OAuthChallenge() []byte {
	issuer := strings.TrimSuffix(d.Provider.Config().Issuer, "/")
	b, _ := json.Marshal(map[string]string{ // strings always marshal
		"status": "invalid_token", "scope": d.Provider.Scope(),
		"openid-configuration": issuer + "/.well-known/openid-configuration",
	})
	return b
}
