package webhook

import (
	"bytes"
	"context"
	"errors"
	"fmt"
	"io"
	"net/http"
	"net/url"
	"strconv"
	"time"

	"weir/edge/sink"
	"weir/internal/backoff"
)

// The delay between attempts doubles from minBackoff up to maxBackoff.
const (
	minBackoff = 250 * time.Millisecond
	maxBackoff = time.Minute
)

// post retries a request until it is accepted. A response that rejects the request itself stops the
// sink, because a retry would be rejected too.
func (t *Target) post(ctx context.Context, id string, body []byte) error {
	logged := ""
	for delays := backoff.Between(minBackoff, maxBackoff); ; {
		wait, err := t.try(ctx, id, body)
		if err == nil || ctx.Err() != nil {
			return errors.Join(err, ctx.Err())
		}
		if _, rejected := errors.AsType[*rejection](err); rejected {
			return sink.Permanent("%w for request %s: the sink has stopped there and skips nothing",
				err, id)
		}
		if text := err.Error(); text != logged {
			t.log("%s for request %s; trying again", text, id)
			logged = text
		}
		select {
		case <-time.After(max(delays.NextBackOff(), wait)):
		case <-ctx.Done():
			return ctx.Err()
		}
	}
}

// rejection is a failure that a retry cannot fix.
type rejection struct{ error }

// try sends a request once. wait is the delay that the receiver asked for with Retry-After.
func (t *Target) try(ctx context.Context, id string, body []byte) (wait time.Duration, err error) {
	r, err := http.NewRequestWithContext(ctx, http.MethodPost, t.address, bytes.NewReader(body))
	if err != nil {
		return 0, &rejection{err}
	}
	seconds := t.now().Unix()
	signed, err := signature(ctx, t.key, id, seconds, body)
	if err != nil {
		return 0, err
	}
	r.Header = http.Header{
		"Content-Type":      {"application/json"},
		"Idempotency-Key":   {id},
		"User-Agent":        {"weir"},
		"Webhook-Id":        {id},
		"Webhook-Signature": {signed},
		"Webhook-Timestamp": {strconv.FormatInt(seconds, 10)},
	}
	host := r.URL.Host // the path and query may contain a secret
	res, err := t.http.Do(r)
	if err != nil {
		if of, ok := errors.AsType[*url.Error](err); ok {
			err = of.Err
		}
		return 0, fmt.Errorf("no answer from %s: %w", host, err)
	}
	defer res.Body.Close()
	text, _ := io.ReadAll(io.LimitReader(res.Body, 4<<10)) // a partial body is enough for the message
	switch code := res.StatusCode; {
	case code >= 200 && code < 300:
		return 0, nil
	case code >= 300 && code < 400:
		return 0,
			&rejection{fmt.Errorf("%s answered %s, and redirects are not followed: write the final "+
				"address", host, res.Status)}
	case code >= 500, code == http.StatusRequestTimeout, code == http.StatusTooEarly,
		code == http.StatusTooManyRequests:
		if after, err := strconv.Atoi(res.Header.Get("Retry-After")); err == nil {
			wait = min(time.Duration(min(max(after, 0), 3600))*time.Second, maxBackoff)
		}
		return wait, fmt.Errorf("%s answered %s", host, res.Status)
	}
	return 0, &rejection{fmt.Errorf("%s answered %s %s", host, res.Status, excerpt(text))}
}
