package objstore

import (
	"bytes"
	"context"
	"crypto/md5"
	"encoding/base64"
	"errors"
	"fmt"
	"io/fs"
	"math/rand/v2"
	"net"
	"net/http"
	"path"
	"slices"
	"strings"
	"sync/atomic"
	"time"

	"github.com/aws/aws-sdk-go-v2/aws"
	"github.com/aws/aws-sdk-go-v2/aws/ratelimit"
	"github.com/aws/aws-sdk-go-v2/aws/retry"
	"github.com/aws/aws-sdk-go-v2/service/s3"
	"github.com/aws/smithy-go"
	smithyhttp "github.com/aws/smithy-go/transport/http"
)

// MaxAttempts is how often a request is sent before it fails with ErrUnavailable. The pauses
// between the attempts add up to between 20 and 40 seconds.
const MaxAttempts = 10

// bucket is a Store in S3.
type bucket struct {
	name, prefix string
	client       *s3.Client
	source       source
	reached      atomic.Bool // the service has answered a request
}

func openS3(location string, env environment) (Store, error) {
	location = strings.TrimSuffix(strings.TrimPrefix(location, "s3://"), "/")
	if checkName(location) != nil || strings.ContainsAny(location, "?#@") {
		return nil, errors.New("an S3 location has the form s3://BUCKET/PREFIX")
	}
	service, err := env.endpoint("AWS_ENDPOINT_URL_S3", "AWS_ENDPOINT_URL")
	if err != nil {
		return nil, err
	}
	b := &bucket{}
	b.name, b.prefix, _ = strings.Cut(location+"/", "/")
	if b.source, err = env.source(); err != nil {
		return nil, err
	}
	o := s3.Options{
		BaseEndpoint: new(service.url.String()), HTTPClient: service, Region: env.region(),
		UsePathStyle: true, DisableS3ExpressSessionAuth: new(true), ContinueHeaderThresholdBytes: -1,
		// Many compatible services refuse the SDK's default checksums. All accept Content-MD5.
		RequestChecksumCalculation: aws.RequestChecksumCalculationWhenRequired,
		ResponseChecksumValidation: aws.ResponseChecksumValidationWhenRequired,
		Retryer: retry.NewStandard(func(o *retry.StandardOptions) {
			o.MaxAttempts, o.RateLimiter = MaxAttempts, ratelimit.None
			o.Backoff = retry.BackoffDelayerFunc(pause)
			o.Retryables = slices.Insert(o.Retryables, 0,
				retry.IsErrorRetryable(retry.IsErrorRetryableFunc(b.retryable)))
		}),
	}
	if b.source.CredentialsCache != nil {
		o.Credentials = b.source
	}
	b.client = s3.New(o)
	return b, nil
}

// pause has a lower bound, unlike the SDK's, so that an outage of a known length is survived.
func pause(attempt int, _ error) (time.Duration, error) {
	least := time.Second / 16 << min(attempt, 6)
	return least + rand.N(least), nil
}

// reply returns the HTTP status and the error code of a failed request, if it was answered.
func reply(err error) (status int, code string) {
	if e, ok := errors.AsType[*smithyhttp.ResponseError](err); ok && e.Response != nil {
		status = e.HTTPStatusCode()
	}
	if e, ok := errors.AsType[smithy.APIError](err); ok {
		code = e.ErrorCode()
	}
	return status, code
}

func isExpired(code string) bool { return code == "ExpiredToken" || code == "TokenRefreshRequired" }

// retryable decides the cases in which Weir differs from the SDK's defaults.
func (b *bucket) retryable(err error) aws.Ternary {
	status, code := reply(err)
	dial, _ := errors.AsType[*net.OpError](err)
	switch {
	case errors.Is(err, ErrTooLarge), errors.Is(err, errOtherHost), errors.Is(err, errCredentials):
		return aws.FalseTernary
	case dial != nil && dial.Op == "dial" && !b.reached.Load(): // probably a wrong address
		return aws.FalseTernary
	case isExpired(code) && b.source.renews:
		b.source.Invalidate()
		return aws.TrueTernary
	case isExpired(code):
		return aws.FalseTernary
	case code == "BadDigest", status == http.StatusConflict, status == http.StatusTooManyRequests,
		status >= http.StatusInternalServerError && status != http.StatusNotImplemented:
		return aws.TrueTernary
	}
	return aws.UnknownTernary
}

func (b *bucket) URL() string { return "s3://" + path.Join(b.name, b.prefix) }

// finish converts the outcome of a request to the errors of Store.
func (b *bucket) finish(method, name string, err error) error {
	if status, _ := reply(err); err == nil || status != 0 {
		b.reached.Store(true)
	}
	if err == nil {
		return nil
	}
	return fmt.Errorf("%s %s/%s: %w", method, b.URL(), name, b.explain(err))
}

func (b *bucket) explain(err error) error {
	status, code := reply(err)
	cause := fmt.Sprintf("status %d %.60q", status, code)
	if e, ok := errors.AsType[smithy.APIError](err); ok && e.ErrorMessage() != "" {
		cause += fmt.Sprintf(", %.200q", e.ErrorMessage())
	}
	if e, ok := errors.AsType[*smithyhttp.RequestSendError](err); ok {
		status = 0
		if !errors.Is(err, errCredentials) {
			err = e.Err
		}
	}
	_, exhausted := errors.AsType[*retry.MaxAttemptsError](err)
	switch {
	case errors.Is(err, ErrTooLarge), errors.Is(err, errOtherHost):
		return err
	case status == 0, errors.Is(err, errCredentials):
		return fmt.Errorf("%w: %w", ErrUnavailable, err)
	case exhausted:
		return fmt.Errorf("%w after %d attempts: %s", ErrUnavailable, MaxAttempts, cause)
	case code == "NoSuchBucket":
		return fmt.Errorf("the bucket %q does not exist: create it first", b.name)
	case status == http.StatusNotFound:
		return fs.ErrNotExist
	case status == http.StatusPreconditionFailed:
		return fs.ErrExist
	case status == http.StatusNotImplemented:
		return fmt.Errorf("%w: %s", errors.ErrUnsupported, cause)
	case isExpired(code):
		return fmt.Errorf("%w (%s): AWS_SESSION_TOKEN cannot be renewed, so configure another source "+
			"of credentials, such as AWS_PROFILE", fs.ErrPermission, cause)
	case status == http.StatusForbidden, status == http.StatusUnauthorized:
		return fmt.Errorf("%w (%s): check %s", fs.ErrPermission, cause, b.source.variables)
	}
	return fmt.Errorf("%s: check AWS_ENDPOINT_URL and AWS_REGION", cause)
}

func (b *bucket) Get(ctx context.Context, name string, limit int64) ([]byte, error) {
	if err := checkName(name); err != nil {
		return nil, err
	}
	x := &exchange{limit: limit}
	_, err := b.client.GetObject(x.in(ctx),
		&s3.GetObjectInput{Bucket: &b.name, Key: new(b.prefix + name)})
	if err := b.finish(http.MethodGet, name, err); err != nil {
		return nil, err
	}
	return x.body, nil
}

func (b *bucket) Put(ctx context.Context, name string, data []byte) error {
	return b.put(ctx, name, data, nil)
}

func (b *bucket) Create(ctx context.Context, name string, data []byte) error {
	x := &exchange{limit: maxReplyBytes}
	err := b.put(x.in(ctx), name, data, new("*"))
	switch {
	case errors.Is(err, errors.ErrUnsupported):
		return fmt.Errorf("%w: use a service that supports If-None-Match on PUT", err)
	case errors.Is(err, fs.ErrExist) && x.attempts > 1:
		// An attempt whose response was lost may have created the object.
		stored, failed := b.Get(ctx, name, int64(len(data)))
		if failed == nil && bytes.Equal(stored, data) {
			return nil
		}
	}
	return err
}

func (b *bucket) put(ctx context.Context, name string, data []byte, ifNoneMatch *string) error {
	if err := checkName(name); err != nil {
		return err
	}
	sum := md5.Sum(data)
	_, err := b.client.PutObject(ctx, &s3.PutObjectInput{
		Bucket: &b.name, Key: new(b.prefix + name), IfNoneMatch: ifNoneMatch,
		Body: bytes.NewReader(data), ContentMD5: new(base64.StdEncoding.EncodeToString(sum[:])),
	})
	return b.finish(http.MethodPut, name, err)
}

func (b *bucket) Delete(ctx context.Context, name string) error {
	if err := checkName(name); err != nil {
		return err
	}
	_, err := b.client.DeleteObject(ctx,
		&s3.DeleteObjectInput{Bucket: &b.name, Key: new(b.prefix + name)})
	return ignoreMissing(b.finish(http.MethodDelete, name, err))
}

func (b *bucket) List(ctx context.Context, dir string) (names []string, err error) {
	if err := checkName(dir); err != nil {
		return nil, err
	}
	prefix := b.prefix + strings.TrimPrefix(dir+"/", "./")
	in := &s3.ListObjectsV2Input{Bucket: &b.name, Prefix: &prefix, Delimiter: new("/")}
	for {
		x := &exchange{limit: maxReplyBytes}
		page, err := b.client.ListObjectsV2(x.in(ctx), in)
		if err := b.finish(http.MethodGet, dir, err); err != nil {
			return nil, err
		}
		// The SDK takes any document, such as a web page, for an empty listing.
		more, next := aws.ToBool(page.IsTruncated), aws.ToString(page.NextContinuationToken)
		if !bytes.Contains(x.body, []byte("ListBucketResult")) ||
			more && (next == "" || next == aws.ToString(in.ContinuationToken)) {
			return nil, fmt.Errorf("the listing of %s is invalid: check AWS_ENDPOINT_URL", b.URL())
		}
		for _, object := range page.Contents {
			if key := aws.ToString(object.Key); key != prefix { // some tools mark directories
				names = append(names, strings.TrimPrefix(key, b.prefix))
			}
		}
		if !more {
			slices.Sort(names)
			return names, nil
		}
		in.ContinuationToken = &next
	}
}
