package client

import (
	"bufio"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"net/http"
	"strings"

	"weir/client/api"
	"weir/internal/backoff"
)

// errFeedEnded says that a node ended its feed; the caller goes on with another connection.
var errFeedEnded = errors.New("the node closed the stream of blocks")

// Follow calls deliver for every block above height after, in order; after < 0 begins with the
// next one. It reconnects, to another node if need be, and goes on where it was. It returns
// deliver's error, a node's refusal, or ctx.Err().
func (c *Client) Follow(ctx context.Context, after int64, deliver func(api.Block) error) error {
	wait := backoff.New()
	for {
		var stop error // what ends Follow rather than the connection
		err := c.follow(ctx, after, func(b api.Block) error {
			if b.Height <= after {
				return nil
			}
			stop = deliver(b)
			after = b.Height
			wait.Reset()
			return stop
		})
		var refused *api.Error
		switch {
		case ctx.Err() != nil:
			return ctx.Err()
		case stop != nil:
			return stop
		case errors.As(err, &refused) && refused.Status < http.StatusInternalServerError:
			return err
		}
		if err := wait.Wait(ctx); err != nil {
			return err
		}
	}
}

// follow reads one connection's events.
func (c *Client) follow(ctx context.Context, after int64, deliver func(api.Block) error) error {
	header := http.Header{}
	if after >= 0 {
		header.Set("Last-Event-ID", fmt.Sprint(after))
	}
	body, leave, err := c.Stream(ctx, api.PathEvents, header)
	if err != nil {
		return err
	}
	defer body.Close()
	err = readEvents(bufio.NewScanner(body), deliver)
	if errors.Is(err, errFeedEnded) {
		leave()
	}
	return err
}

// Stream asks the present node for an answer that goes on. After leave, later calls go to the next
// node, as they do if this one cannot answer.
func (c *Client) Stream(ctx context.Context, path string, header http.Header) (
	body io.ReadCloser, leave func(), err error,
) {
	node, at, err := c.present(ctx)
	leave = func() { c.next.CompareAndSwap(at, at+1) }
	if err != nil {
		return nil, leave, err
	}
	req, err := http.NewRequestWithContext(ctx, http.MethodGet, node+path, nil)
	if err != nil {
		return nil, leave, err
	}
	req.Header = header
	api.AddOptions(ctx, req.URL)
	if err = c.authorize(req, node); err != nil {
		return nil, leave, err
	}
	res, err := c.http.Do(req)
	if err != nil {
		leave()
		return nil, leave, fmt.Errorf("no answer from %s: %w", node, errors.Unwrap(err))
	}
	if res.StatusCode == http.StatusOK {
		return res.Body, leave, nil
	}
	defer res.Body.Close()
	if res.StatusCode >= http.StatusInternalServerError {
		leave()
	}
	why, _ := io.ReadAll(io.LimitReader(res.Body, maxRefusal)) // what is cut is told by its status
	return nil, leave, readError(res, why)
}

// maxRefusal is how much of a refusal is read.
const maxRefusal = 64 << 10

// readEvents parses server-sent events and delivers the blocks among them.
func readEvents(sc *bufio.Scanner, deliver func(api.Block) error) error {
	var name string
	for sc.Scan() {
		field, value, _ := strings.Cut(sc.Text(), ":")
		value = strings.TrimPrefix(value, " ")
		switch {
		case field == "event":
			name = value
		case field == "data" && name == "block":
			var b api.Block
			if err := json.Unmarshal([]byte(value), &b); err != nil {
				return fmt.Errorf("read an event: %w", err)
			}
			if err := deliver(b); err != nil {
				return err
			}
		case field == "data" && name == "error":
			e := &api.Error{Status: http.StatusGone}
			if json.Unmarshal([]byte(value), e) == nil {
				return e
			}
		case field == "":
			name = ""
		}
	}
	return errors.Join(errFeedEnded, sc.Err())
}
