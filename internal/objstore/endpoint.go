package objstore

import (
	"bytes"
	"cmp"
	"context"
	"errors"
	"fmt"
	"io"
	"net/http"
	"net/url"
	"time"
)

const (
	requestTimeout = 5 * time.Minute
	maxReplyBytes  = 16 << 20 // of any response other than an object
)

var errOtherHost = errors.New("requests go only to the configured address")

// environment is all that an S3 client takes from the process. Tests replace it.
type environment struct {
	get       func(variable string) string
	transport http.RoundTripper
}

func (env environment) region() string {
	return cmp.Or(env.get("AWS_REGION"), env.get("AWS_DEFAULT_REGION"), "us-east-1")
}

// endpoint is an HTTP client for a single host. Every client of the SDK gets one, so that none can
// reach an address that the user has not configured.
type endpoint struct {
	url    *url.URL
	client http.Client
}

// endpoint returns the client for the address in the first of the variables that is set.
func (env environment) endpoint(variables ...string) (*endpoint, error) {
	var variable string
	for _, variable = range variables {
		if env.get(variable) != "" {
			break
		}
	}
	u, err := url.Parse(env.get(variable))
	if err != nil || u.Host == "" || u.Scheme != "http" && u.Scheme != "https" {
		return nil, fmt.Errorf("set %s to the http:// or https:// address of the service: there is "+
			"no default", variable)
	}
	return &endpoint{u, http.Client{
		Transport: env.transport, Timeout: requestTimeout,
		CheckRedirect: func(*http.Request, []*http.Request) error { return http.ErrUseLastResponse },
	}}, nil
}

// exchange passes data between the caller of an S3 operation and its endpoint, around the SDK.
type exchange struct {
	limit    int64 // of the body of a successful response
	attempts int
	body     []byte // of the last response
}

type exchangeKey struct{}

func (x *exchange) in(ctx context.Context) context.Context {
	return context.WithValue(ctx, exchangeKey{}, x)
}

// Do reads the whole response, so that the SDK also repeats a download that breaks off.
func (e *endpoint) Do(req *http.Request) (*http.Response, error) {
	if req.URL.Scheme != e.url.Scheme || req.URL.Host != e.url.Host {
		return nil, fmt.Errorf("%w, not to %s: check the location", errOtherHost, req.URL.Host)
	}
	x, _ := req.Context().Value(exchangeKey{}).(*exchange)
	if x == nil {
		x = &exchange{limit: maxReplyBytes}
	}
	x.attempts++
	res, err := e.client.Do(req)
	if err != nil {
		return nil, err
	}
	defer res.Body.Close()
	limit := x.limit
	if res.StatusCode >= http.StatusMultipleChoices {
		limit = maxReplyBytes
	}
	if x.body, err = readAll(res.Body, "the response", res.ContentLength, limit); err != nil {
		return nil, err
	}
	buffered := *res
	buffered.Body = io.NopCloser(bytes.NewReader(x.body))
	return &buffered, nil
}
