package iceberg

import (
	"bytes"
	"cmp"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"net/http"
	"net/url"
	"slices"
	"strings"
	"time"

	"golang.org/x/oauth2"
	"golang.org/x/oauth2/clientcredentials"

	"weir/internal/objstore"
)

// The environment variables that authenticate to a catalog.
const (
	tokenVariable      = "WEIR_CATALOG_TOKEN"
	credentialVariable = "WEIR_CATALOG_CREDENTIAL"
)

const (
	catalogTimeout = time.Minute
	// statusTokenExpired is what the REST specification allows instead of 401 for an expired token.
	statusTokenExpired = 419
)

// Catalog is a client of an Iceberg REST catalog. It follows no redirect, and no address that the
// catalog's configuration names.
type Catalog struct {
	base      string
	warehouse string
	table     []string // the levels of the namespace, and the name; nil for the default
	client    *http.Client
	dropToken func() // makes the next request fetch a new token; nil without a credential
}

// OpenCatalog returns a client for an address such as https://host/api?table=lake.usage. It reads
// credentials with getenv, and sends no request.
func OpenCatalog(address string, getenv func(string) string) (*Catalog, error) {
	u, err := url.Parse(address)
	if err != nil || u.Host == "" || u.Scheme != "http" && u.Scheme != "https" || u.User != nil {
		return nil, fmt.Errorf("a catalog needs an http:// or https:// address, and takes "+
			"credentials from %s or %s", tokenVariable, credentialVariable)
	}
	options, err := url.ParseQuery(u.RawQuery)
	if err != nil {
		return nil, err
	}
	for name := range options {
		if !slices.Contains([]string{"table", "warehouse", "oauth2-server-uri", "scope"}, name) {
			return nil, fmt.Errorf("a catalog has no option %q: there are table, warehouse, "+
				"oauth2-server-uri and scope", name)
		}
	}
	c := &Catalog{
		base:      u.Scheme + "://" + u.Host + strings.TrimSuffix(u.EscapedPath(), "/"),
		warehouse: options.Get("warehouse"),
		client: &http.Client{
			Timeout:       catalogTimeout,
			CheckRedirect: func(*http.Request, []*http.Request) error { return http.ErrUseLastResponse },
		},
	}
	if options.Has("table") {
		if c.table = strings.Split(options.Get("table"), "."); len(c.table) < 2 ||
			slices.Contains(c.table, "") {
			return nil, errors.New("the option table has the form NAMESPACE.NAME")
		}
	}
	if token := getenv(tokenVariable); token != "" {
		c.client.Transport = &oauth2.Transport{
			Source: oauth2.StaticTokenSource(&oauth2.Token{AccessToken: token}),
		}
	} else if credential := getenv(credentialVariable); credential != "" {
		config := clientcredentials.Config{
			TokenURL: cmp.Or(options.Get("oauth2-server-uri"), c.base+"/v1/oauth/tokens"),
			Scopes:   []string{cmp.Or(options.Get("scope"), "catalog")},
			// Iceberg's own clients send the secret in the form.
			AuthStyle: oauth2.AuthStyleInParams,
		}
		var ok bool
		if config.ClientID, config.ClientSecret, ok = strings.Cut(credential, ":"); !ok {
			return nil, fmt.Errorf("%s has the form CLIENT_ID:SECRET", credentialVariable)
		}
		plain := context.WithValue(context.Background(), oauth2.HTTPClient, new(*c.client))
		c.dropToken = func() { c.client.Transport = &oauth2.Transport{Source: config.TokenSource(plain)} }
		c.dropToken()
	}
	return c, nil
}

// paths has the resources of a table, relative to /v1/.
type paths struct{ namespaces, namespace, table string }

// paths asks the catalog for the prefix of its resources.
func (c *Catalog) paths(ctx context.Context, id []string) (p paths, err error) {
	var config struct{ Defaults, Overrides struct{ Prefix string } }
	path := "config"
	if c.warehouse != "" {
		path += "?warehouse=" + url.QueryEscape(c.warehouse)
	}
	if err := c.call(ctx, path, nil, &config); err != nil {
		return p, err
	}
	prefix := cmp.Or(config.Overrides.Prefix, config.Defaults.Prefix)
	escape := func(name string) string { // some servers decode a plus sign as a space
		return strings.ReplaceAll(url.PathEscape(name), "+", "%2B")
	}
	p.namespaces = strings.TrimPrefix(prefix+"/namespaces", "/")
	p.namespace = p.namespaces + "/" + escape(strings.Join(id[:len(id)-1], "\x1f"))
	p.table = p.namespace + "/tables/" + escape(id[len(id)-1])
	return p, nil
}

// statusError is an unsuccessful response.
type statusError struct {
	status  int
	message string
}

func hasStatus(err error, status int) bool {
	e, ok := errors.AsType[*statusError](err)
	return ok && e.status == status
}

func (e *statusError) Error() string {
	text := fmt.Sprintf("status %d %.300q", e.status, e.message)
	switch e.status {
	case http.StatusUnauthorized, http.StatusForbidden, statusTokenExpired:
		return fmt.Sprintf("%s: check %s or %s", text, tokenVariable, credentialVariable)
	case http.StatusNotFound:
		return text + ": check the address and the option warehouse"
	}
	return text
}

// Is reports the statuses after which a later Publish may succeed. That one loads the table again,
// so it does not matter whether a failed commit has taken effect.
func (e *statusError) Is(target error) bool {
	return target == objstore.ErrUnavailable && (e.status >= http.StatusInternalServerError ||
		e.status == http.StatusConflict || e.status == http.StatusTooManyRequests)
}

// call posts a request, or gets the resource if the request is nil. A catalog can revoke a token
// before it expires, so a refused request is repeated once with a new one.
func (c *Catalog) call(ctx context.Context, path string, request, response any) error {
	err := c.send(ctx, path, request, response)
	refused := hasStatus(err, http.StatusUnauthorized) || hasStatus(err, statusTokenExpired)
	if !refused || c.dropToken == nil {
		return err
	}
	c.dropToken()
	return c.send(ctx, path, request, response)
}

func (c *Catalog) send(ctx context.Context, path string, request, response any) error {
	method, body := http.MethodGet, []byte(nil)
	if request != nil {
		method, body = http.MethodPost, must(json.Marshal(request))
	}
	req, err := http.NewRequestWithContext(ctx, method, c.base+"/v1/"+path, bytes.NewReader(body))
	if err != nil {
		return err
	}
	req.Header.Set("Content-Type", "application/json")
	res, err := c.client.Do(req)
	if refused, ok := errors.AsType[*oauth2.RetrieveError](err); ok {
		return &statusError{refused.Response.StatusCode, "no token: " + string(refused.Body)}
	} else if err != nil {
		return err
	}
	defer res.Body.Close()
	decoder := json.NewDecoder(io.LimitReader(res.Body, MaxObjectBytes))
	if res.StatusCode >= http.StatusMultipleChoices {
		var failure struct{ Error struct{ Message string } }
		_ = decoder.Decode(&failure) // the message is optional
		return &statusError{res.StatusCode, failure.Error.Message}
	}
	if response != nil {
		if err := decoder.Decode(response); err != nil {
			return fmt.Errorf("the response is not that of a REST catalog: %w", err)
		}
	}
	return nil
}
