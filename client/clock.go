package client

import (
	"context"
	"fmt"
	"net/http"
	"time"

	"weir/client/api"
)

// Clock returns the time of the current node, with a resolution of one second. It adds half of the
// round-trip time.
func (c *Client) Clock(ctx context.Context) (time.Time, error) {
	ctx, cancel := context.WithTimeout(ctx, requestWait)
	defer cancel()
	node, _, err := c.present(ctx)
	if err != nil {
		return time.Time{}, err
	}
	req, err := http.NewRequestWithContext(ctx, http.MethodGet, node+api.PathStatus, nil)
	if err == nil {
		err = c.authorize(req, node)
	}
	if err != nil {
		return time.Time{}, err
	}
	asked := time.Now()
	res, err := c.http.Do(req)
	if err != nil {
		return time.Time{}, fmt.Errorf("no answer from %s: %w", node, err)
	}
	_ = res.Body.Close() // only the Date header is needed
	at, err := http.ParseTime(res.Header.Get("Date"))
	if err != nil {
		return time.Time{}, fmt.Errorf("%s did not send a valid Date header", node)
	}
	return at.Add(time.Since(asked) / 2), nil
}
