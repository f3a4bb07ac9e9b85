package oidc

import (
	"context"
	"errors"
	"fmt"
	"strings"

	gooidc "github.com/coreos/go-oidc/v3/oidc"
	"golang.org/x/oauth2"

	"weir/node/config"
)

// Grant is what the console exchanges for a token: an authorization code with its PKCE verifier
// (RFC 7636), or a refresh token.
type Grant struct {
	Code         string `json:"code"`
	Verifier     string `json:"code_verifier"`
	RedirectURI  string `json:"redirect_uri"`
	Nonce        string `json:"nonce"`
	RefreshToken string `json:"refresh_token"`
}

// Session is the outcome of a grant.
type Session struct {
	Identity
	Token, RefreshToken string
}

// Scope returns the scopes that clients should request.
func (p *Provider) Scope() string {
	return strings.Join(append([]string{gooidc.ScopeOpenID}, p.config.Scopes...), " ")
}

func (p *Provider) oauth(ctx context.Context) (*oauth2.Config, error) {
	m, err := p.metadata(ctx)
	if err != nil {
		return nil, err
	}
	c := &oauth2.Config{
		ClientID: p.config.ClientID, ClientSecret: p.secret, Endpoint: m.endpoint,
		Scopes: []string{p.Scope()},
	}
	if p.secret == "" {
		c.Endpoint.AuthStyle = oauth2.AuthStyleInParams
	}
	return c, nil
}

// AuthorizationURL returns the address of the provider's sign-in page. The browser adds its state,
// nonce, challenge and redirect URI.
func (p *Provider) AuthorizationURL(ctx context.Context) (string, error) {
	c, err := p.oauth(ctx)
	if err != nil {
		return "", err
	}
	if !config.SecureURL(c.Endpoint.AuthURL) {
		return "", errors.New("the OpenID provider has no sign-in page at an https:// address")
	}
	return c.AuthCodeURL(""), nil
}

// Exchange redeems a grant at the provider, and verifies the ID token that it returns.
func (p *Provider) Exchange(ctx context.Context, g Grant) (s Session, err error) {
	c, err := p.oauth(ctx)
	if err != nil {
		return s, err
	}
	var t *oauth2.Token
	switch ctx := gooidc.ClientContext(ctx, p.client); {
	case g.RefreshToken != "":
		t, err = c.TokenSource(ctx, &oauth2.Token{RefreshToken: g.RefreshToken}).Token()
	case g.Code == "" || g.Verifier == "" || g.Nonce == "":
		return s, errors.New("a sign-in needs code, code_verifier and nonce, or refresh_token")
	default:
		c.RedirectURL = g.RedirectURI
		t, err = c.Exchange(ctx, g.Code, oauth2.VerifierOption(g.Verifier))
	}
	// The rest of the provider's response is dropped, because it may quote the grant.
	if e, ok := errors.AsType[*oauth2.RetrieveError](err); ok && e.Response.StatusCode < 500 {
		return s, fmt.Errorf("the OpenID provider refused the sign-in: %.60q", e.ErrorCode)
	} else if err != nil {
		return s, ErrUnavailable
	}
	s.Token, _ = t.Extra("id_token").(string)
	s.RefreshToken = t.RefreshToken
	refreshed := g.RefreshToken != ""
	if s.Token == "" && refreshed { // the ID token is optional here (OpenID Connect Core, 12.2)
		s.Token = t.AccessToken
		if s.Identity, err = p.Verify(ctx, s.Token); err != nil {
			err = fmt.Errorf("sign in again: the provider has renewed only the access token, and %w", err)
		}
		return s, err
	}
	s.Identity, err = p.Verify(ctx, s.Token)
	if err == nil &&
		(!refreshed && s.nonce != g.Nonce || s.party != "" && s.party != p.config.ClientID) {
		err = errors.New("the OpenID token belongs to another sign-in")
	}
	return s, err
}
