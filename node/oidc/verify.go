package oidc

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"slices"
	"time"

	gooidc "github.com/coreos/go-oidc/v3/oidc"
	"github.com/go-jose/go-jose/v4"
)

// MaxTokenBytes is the size of the largest token. It fits into the header of an HTTP request.
const MaxTokenBytes = 15 << 10

var algorithms = []jose.SignatureAlgorithm{
	jose.RS256, jose.RS384, jose.RS512, jose.PS256, jose.PS384, jose.PS512,
	jose.ES256, jose.ES384, jose.ES512, jose.EdDSA,
}

// Identity is the holder of a token.
type Identity struct {
	Subject string
	Name    string   // email address or user name, for display only
	Roles   []string // in the order of the rules
	Expires time.Time
	// Customer is the value of Provider.CustomerClaim, or "" unless that has exactly one.
	Customer string

	nonce, party string // party is the client that the token was issued to, if it says so
}

// Expired returns the error for a token that expired at a time.
func Expired(at time.Time) error {
	return fmt.Errorf("the OpenID token expired on %s UTC", at.UTC().Format(time.DateTime))
}

// Verify checks an ID token, or an access token in JWT form. If the token is genuine but maps to no
// role, it returns the holder together with the error.
func (p *Provider) Verify(ctx context.Context, token string) (Identity, error) {
	algorithm, err := p.screen(token)
	if err != nil {
		return Identity{}, err
	}
	keys := &keySet{Provider: p}
	t, err := gooidc.NewVerifier(p.config.Issuer, keys, &gooidc.Config{
		SupportedSigningAlgs: []string{algorithm},
		SkipClientIDCheck:    true, // several audiences are accepted below
	}).Verify(ctx, token)
	var expired *gooidc.TokenExpiredError
	switch {
	case keys.err != nil:
		return Identity{}, keys.err
	case errors.As(err, &expired):
		return Identity{}, Expired(expired.Expiry)
	case err != nil:
		return Identity{}, fmt.Errorf("the OpenID token is not valid: %w", err)
	}
	accepted := append([]string{p.config.ClientID}, p.config.Audiences...)
	if !slices.ContainsFunc(t.Audience, func(a string) bool { return slices.Contains(accepted, a) }) {
		return Identity{},
			fmt.Errorf("the OpenID token is for the audience %.100q, not %q", t.Audience, accepted)
	}
	var c claims
	if t.Claims(&c) != nil || t.Subject == "" || c["events"] != nil {
		return Identity{}, errors.New("the OpenID token has no subject, or is a logout token")
	}
	id := Identity{
		Subject: t.Subject, Name: c.name(), Roles: c.roles(p.config), Expires: t.Expiry,
		nonce: t.Nonce,
	}
	if names := c.trusted(p.CustomerClaim); len(names) == 1 {
		id.Customer = names[0]
	}
	id.party, _ = c["azp"].(string)
	if len(id.Roles) == 0 {
		return id, fmt.Errorf("no rule under [oidc] in weir.toml gives a role to %.100q%s", id.Name,
			c.whyNoRole(p.config))
	}
	return id, nil
}

// screen refuses what cannot be a token of this provider, before any key is fetched for it.
func (p *Provider) screen(token string) (algorithm string, err error) {
	if len(token) > MaxTokenBytes {
		return "", fmt.Errorf("the OpenID token has %d bytes, but the fixed limit is %d", len(token),
			MaxTokenBytes)
	}
	signed, err := jose.ParseSignedCompact(token, algorithms)
	if e, ok := errors.AsType[*jose.ErrUnexpectedSignatureAlgorithm](err); ok {
		return "", fmt.Errorf(
			"the OpenID token has the algorithm %.20q, but needs a public-key signature", e.Got)
	}
	var unverified struct{ Iss string }
	if err != nil || json.Unmarshal(signed.UnsafePayloadWithoutVerification(), &unverified) != nil {
		return "", errors.New(
			"the token is not a signed JWT: send the ID token if access tokens are opaque")
	}
	// Google documents that its tokens may name it without the scheme.
	google := p.config.Issuer == "https://accounts.google.com" &&
		"https://"+unverified.Iss == p.config.Issuer
	if unverified.Iss != p.config.Issuer && !google {
		return "", fmt.Errorf("the OpenID token is from the issuer %.100q, not %q", unverified.Iss,
			p.config.Issuer)
	}
	return signed.Signatures[0].Header.Algorithm, nil
}

// keySet verifies one token, and keeps the error, which go-oidc does not wrap.
type keySet struct {
	*Provider
	err error
}

// VerifySignature implements gooidc.KeySet.
func (k *keySet) VerifySignature(ctx context.Context, token string) ([]byte, error) {
	if m := k.known.Load(); m != nil {
		if payload, err := m.keys.VerifySignature(ctx, token); err == nil {
			return payload, nil
		}
	}
	if k.err = k.Refresh(context.WithoutCancel(ctx)); k.err != nil { // the key may be new
		return nil, k.err
	}
	payload, err := k.known.Load().keys.VerifySignature(ctx, token)
	if err != nil {
		k.err = errors.New("the OpenID token is not signed with a key of the provider")
	}
	return payload, k.err
}
