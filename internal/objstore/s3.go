package objstore

import (
	"bytes"
	"cmp"
	"context"
	"crypto/sha256"
	"encoding/xml"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"net/http"
	"net/url"
	"path"
	"slices"
	"strings"
	"time"

	"github.com/aws/aws-sdk-go-v2/aws"
	sigv4 "github.com/aws/aws-sdk-go-v2/aws/signer/v4"
	"github.com/aws/smithy-go/encoding/httpbinding"

	"weir/internal/backoff"
)

const (
	// MaxAttempts is how often a request is sent before it fails with ErrUnavailable.
	MaxAttempts = 6

	requestTimeout = 5 * time.Minute
	maxReplyBytes  = 16 << 20 // of a listing or an error
)

// s3 is a Store that sends path-style requests with Signature Version 4.
type s3 struct {
	endpoint               url.URL
	bucket, prefix, region string
	credentials            aws.Credentials // without keys, requests are anonymous
	signer                 *sigv4.Signer
	client                 http.Client
}

func openS3(location string, env func(string) string) (Store, error) {
	location = strings.TrimSuffix(strings.TrimPrefix(location, "s3://"), "/")
	if checkName(location) != nil || strings.ContainsAny(location, "?#@") {
		return nil, errors.New("an S3 location has the form s3://BUCKET/PREFIX")
	}
	endpoint, err := url.Parse(cmp.Or(env("AWS_ENDPOINT_URL_S3"), env("AWS_ENDPOINT_URL")))
	if err != nil || endpoint.Host == "" || endpoint.Scheme != "http" && endpoint.Scheme != "https" {
		return nil, errors.New("set AWS_ENDPOINT_URL to the http:// or https:// address of the S3 " +
			"service: there is no default")
	}
	s := &s3{
		endpoint: *endpoint, region: cmp.Or(env("AWS_REGION"), env("AWS_DEFAULT_REGION"), "us-east-1"),
		credentials: aws.Credentials{
			AccessKeyID: env("AWS_ACCESS_KEY_ID"), SecretAccessKey: env("AWS_SECRET_ACCESS_KEY"),
			SessionToken: env("AWS_SESSION_TOKEN"),
		},
		signer: sigv4.NewSigner(func(o *sigv4.SignerOptions) { o.DisableURIPathEscaping = true }),
		client: http.Client{
			Timeout:       requestTimeout,
			CheckRedirect: func(*http.Request, []*http.Request) error { return http.ErrUseLastResponse },
		},
	}
	s.bucket, s.prefix, _ = strings.Cut(location+"/", "/")
	return s, nil
}

func (s *s3) URL() string { return "s3://" + path.Join(s.bucket, s.prefix) }

// request is a request for an object or, if it has a query, for the bucket.
type request struct {
	method, name string
	query        url.Values
	body         []byte
	exclusive    bool
	limit        int64 // of the response
}

func (s *s3) Get(ctx context.Context, name string, limit int64) ([]byte, error) {
	return s.do(ctx, request{method: http.MethodGet, name: name, limit: limit})
}

func (s *s3) Put(ctx context.Context, name string, data []byte) error {
	_, err := s.do(ctx, request{method: http.MethodPut, name: name, body: data, limit: maxReplyBytes})
	return err
}

func (s *s3) Create(ctx context.Context, name string, data []byte) error {
	_, err := s.do(ctx, request{
		method: http.MethodPut, name: name, body: data, exclusive: true, limit: maxReplyBytes,
	})
	return err
}

func (s *s3) Delete(ctx context.Context, name string) error {
	_, err := s.do(ctx, request{method: http.MethodDelete, name: name, limit: maxReplyBytes})
	return ignoreMissing(err)
}

func (s *s3) List(ctx context.Context, dir string) (names []string, err error) {
	prefix := s.prefix + strings.TrimPrefix(dir+"/", "./")
	query := url.Values{"list-type": {"2"}, "delimiter": {"/"}, "prefix": {prefix}}
	for {
		b, err := s.do(ctx,
			request{method: http.MethodGet, name: dir, query: query, limit: maxReplyBytes})
		if err != nil {
			return nil, err
		}
		var page struct {
			XMLName   xml.Name `xml:"ListBucketResult"`
			Keys      []string `xml:"Contents>Key"`
			Truncated bool     `xml:"IsTruncated"`
			Next      string   `xml:"NextContinuationToken"`
		}
		err = xml.Unmarshal(b, &page)
		if err != nil || page.Truncated && page.Next == query.Get("continuation-token") {
			return nil, fmt.Errorf("%s sent an invalid listing: check AWS_ENDPOINT_URL", s.endpoint.Host)
		}
		for _, key := range page.Keys {
			if key != prefix { // some tools store a marker for a directory
				names = append(names, strings.TrimPrefix(key, s.prefix))
			}
		}
		if !page.Truncated {
			slices.Sort(names)
			return names, nil
		}
		query.Set("continuation-token", page.Next)
	}
}

// do sends a request, and repeats it while the service is unavailable.
func (s *s3) do(ctx context.Context, r request) ([]byte, error) {
	if err := checkName(r.name); err != nil {
		return nil, err
	}
	for attempt, wait := 1, backoff.New(); ; attempt++ {
		b, err := s.send(ctx, r)
		if attempt > 1 && errors.Is(err, fs.ErrExist) {
			// An attempt whose response was lost may have created the object.
			stored, failed := s.Get(ctx, r.name, int64(len(r.body)))
			if failed == nil && bytes.Equal(stored, r.body) {
				return nil, nil
			}
		}
		if err == nil {
			return b, nil
		}
		if !errors.Is(err, ErrUnavailable) || attempt == MaxAttempts || wait.Wait(ctx) != nil {
			return nil, fmt.Errorf("%s %s/%s: %w", r.method, s.URL(), r.name, err)
		}
	}
}

func (s *s3) send(ctx context.Context, r request) ([]byte, error) {
	u := s.endpoint
	u.Path, u.RawQuery = path.Join("/", u.Path, s.bucket), r.query.Encode()
	if r.query == nil {
		u.Path += "/" + s.prefix + r.name
	}
	u.RawPath = httpbinding.EscapePath(u.Path, false)
	req, err := http.NewRequestWithContext(ctx, r.method, u.String(), bytes.NewReader(r.body))
	if err != nil {
		return nil, err
	}
	if r.exclusive {
		req.Header.Set("If-None-Match", "*")
	}
	if s.credentials.HasKeys() {
		sum := fmt.Sprintf("%x", sha256.Sum256(r.body))
		req.Header.Set("X-Amz-Content-Sha256", sum)
		err := s.signer.SignHTTP(ctx, s.credentials, req, sum, "s3", s.region, time.Now())
		if err != nil {
			return nil, err
		}
	}
	res, err := s.client.Do(req)
	if err != nil {
		return nil, fmt.Errorf("%w: %w", ErrUnavailable, err)
	}
	defer res.Body.Close()
	if res.StatusCode >= http.StatusMultipleChoices {
		return nil, s.failure(res)
	}
	b, err := readAll(res.Body, r.name, res.ContentLength, r.limit)
	if err != nil && !errors.Is(err, ErrTooLarge) {
		return nil, fmt.Errorf("%w: %w", ErrUnavailable, err)
	}
	return b, err
}

// failure converts an unsuccessful response to an error.
func (s *s3) failure(res *http.Response) error {
	var reply struct{ Code string }
	_ = xml.NewDecoder(io.LimitReader(res.Body, maxReplyBytes)).Decode(&reply) // the code is optional
	cause := fmt.Sprintf("status %d %.60q", res.StatusCode, reply.Code)
	switch status := res.StatusCode; {
	case reply.Code == "NoSuchBucket":
		return fmt.Errorf("the bucket %q does not exist: create it first", s.bucket)
	case status == http.StatusNotFound:
		return fs.ErrNotExist
	case status == http.StatusPreconditionFailed:
		return fs.ErrExist
	case status == http.StatusForbidden, status == http.StatusUnauthorized:
		return fmt.Errorf("%w (%s): check AWS_ACCESS_KEY_ID and AWS_SECRET_ACCESS_KEY",
			fs.ErrPermission, cause)
	case status == http.StatusConflict, status == http.StatusTooManyRequests,
		status >= http.StatusInternalServerError && status != http.StatusNotImplemented:
		return fmt.Errorf("%w: %s", ErrUnavailable, cause)
	}
	return fmt.Errorf("%s: check AWS_ENDPOINT_URL and AWS_REGION", cause)
}
