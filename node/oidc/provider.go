package oidc

import (
	"context"
	"crypto/tls"
	"crypto/x509"
	"encoding/json"
	"errors"
	"fmt"
	"log/slog"
	"net/http"
	"os"
	"strings"
	"sync"
	"sync/atomic"
	"time"

	gooidc "github.com/coreos/go-oidc/v3/oidc"
	"github.com/go-jose/go-jose/v4"
	"golang.org/x/oauth2"

	"weir/node/config"
)

const (
	// RefreshInterval is how often the keys are fetched, and so how long a withdrawn one still works.
	RefreshInterval = 5 * time.Minute
	// MinRefreshInterval is the least time between fetches that unknown keys or an outage cause.
	MinRefreshInterval = 5 * time.Second

	requestTimeout   = 5 * time.Second
	maxResponseBytes = 1 << 20
)

// ErrUnavailable means that a login could not be decided, because the provider did not answer.
var ErrUnavailable = errors.New("the OpenID provider is unavailable")

// Provider is the provider of a node. It is safe for concurrent use.
type Provider struct {
	// CustomerClaim is the claim that names a customer, if any. It may be set before the first use.
	CustomerClaim string

	config config.OIDC
	secret string
	client *http.Client
	known  atomic.Pointer[metadata] // the last that was fetched

	mu      sync.Mutex // held during a fetch
	fetched time.Time
	failure error
}

type metadata struct {
	endpoint oauth2.Endpoint
	keys     gooidc.StaticKeySet
}

// New reads the files that a configuration names. It does not contact the provider.
func New(home string, c config.OIDC) (*Provider, error) {
	transport := &http.Transport{Proxy: http.ProxyFromEnvironment, DisableKeepAlives: true}
	p := &Provider{
		config: c,
		client: &http.Client{Transport: guarded{transport}, Timeout: requestTimeout},
	}
	if c.CA != "" {
		text, err := readText(home, c.CA)
		if err != nil {
			return nil, fmt.Errorf("oidc.ca in weir.toml: %w", err)
		}
		transport.TLSClientConfig = &tls.Config{RootCAs: x509.NewCertPool()}
		if !transport.TLSClientConfig.RootCAs.AppendCertsFromPEM([]byte(text)) {
			return nil, errors.New("oidc.ca in weir.toml has no certificate")
		}
	}
	if c.ClientSecretFile != "" {
		var err error
		if p.secret, err = readText(home, c.ClientSecretFile); err != nil {
			return nil, fmt.Errorf("oidc.client_secret_file in weir.toml: %w", err)
		}
	}
	return p, nil
}

func readText(home, name string) (string, error) {
	b, err := os.ReadFile(config.Resolve(home, name))
	return strings.TrimSpace(strings.TrimPrefix(string(b), "\ufeff")), err
}

// guarded refuses unencrypted requests to other machines, also after a redirect, and bounds
// responses.
type guarded struct{ next http.RoundTripper }

func (g guarded) RoundTrip(r *http.Request) (*http.Response, error) {
	if !config.SecureURL(r.URL.String()) {
		return nil, errors.New("the address must begin with https://")
	}
	res, err := g.next.RoundTrip(r)
	if err == nil {
		res.Body = http.MaxBytesReader(nil, res.Body, maxResponseBytes)
	}
	return res, err
}

// Config returns the provider's settings.
func (p *Provider) Config() config.OIDC { return p.config }

// Run keeps the keys up to date until ctx ends.
func (p *Provider) Run(ctx context.Context, log *slog.Logger) {
	for ctx.Err() == nil {
		if err := p.Refresh(ctx); err != nil && ctx.Err() == nil {
			log.Warn("cannot fetch the keys for OpenID logins; the known ones stay in effect", "err", err)
		}
		select {
		case <-ctx.Done():
		case <-time.After(RefreshInterval):
		}
	}
}

// Refresh fetches the provider's configuration and keys. Within MinRefreshInterval of the last
// attempt, it returns the outcome of that.
func (p *Provider) Refresh(ctx context.Context) error {
	p.mu.Lock()
	defer p.mu.Unlock()
	if time.Since(p.fetched) < MinRefreshInterval {
		return p.failure
	}
	m, err := p.fetch(ctx)
	if p.fetched, p.failure = time.Now(), nil; err != nil {
		p.failure = fmt.Errorf("%w: %.300q", ErrUnavailable, err)
	} else {
		p.known.Store(m)
	}
	return p.failure
}

// metadata returns what is known, or else fetches it. Other callers share the outcome, so one that
// disconnects must not cancel the fetch.
func (p *Provider) metadata(ctx context.Context) (m *metadata, err error) {
	if p.known.Load() == nil {
		err = p.Refresh(context.WithoutCancel(ctx))
	}
	return p.known.Load(), err
}

func (p *Provider) fetch(ctx context.Context) (*metadata, error) {
	found, err := gooidc.NewProvider(gooidc.ClientContext(ctx, p.client), p.config.Issuer)
	if err != nil {
		return nil, err
	}
	var discovery gooidc.ProviderConfig
	if err := found.Claims(&discovery); err != nil {
		return nil, err
	}
	req, err := http.NewRequestWithContext(ctx, http.MethodGet, discovery.JWKSURL, nil)
	if err != nil {
		return nil, err
	}
	res, err := p.client.Do(req)
	if err != nil {
		return nil, err
	}
	defer res.Body.Close()
	var set struct{ Keys []json.RawMessage }
	if json.NewDecoder(res.Body).Decode(&set) != nil || set.Keys == nil {
		return nil, fmt.Errorf("%s sent status %d and no keys", discovery.JWKSURL, res.StatusCode)
	}
	m := &metadata{endpoint: found.Endpoint()}
	for _, raw := range set.Keys {
		var k jose.JSONWebKey
		if json.Unmarshal(raw, &k) == nil && k.IsPublic() && k.Use != "enc" { // RFC 7517: skip the rest
			m.keys.PublicKeys = append(m.keys.PublicKeys, k.Key)
		}
	}
	return m, nil
}
