package webhook

import (
	"context"
	"fmt"
	"net/http"
	"net/url"
	"os"
	"path/filepath"
	"strings"
	"time"

	"weir/client/api"
	"weir/client/keys"
	"weir/edge/settings"
	"weir/edge/sink"
)

const (
	// RequestChanges is the maximum number of changes in a request.
	RequestChanges = 100
	// RequestBytes is the body size at which no more changes are added to a request.
	RequestBytes = 256 << 10
	// RequestWait is the timeout of a request.
	RequestWait = 30 * time.Second
)

// Target is a sink.Target that posts changes to an HTTP endpoint.
type Target struct {
	name, address string
	dir           string
	log           func(format string, args ...any)
	http          *http.Client
	now           func() time.Time

	key          *keys.Key
	positionFile sink.PositionFile
	body         body
}

// Open implements sink.Open for addresses such as webhook:https://example.org/changes. The sink has
// no options of its own; the query string is part of the URL.
func Open(_ context.Context, name string, at settings.Address, env sink.Env) (sink.Target, error) {
	address := at.Target
	if len(at.Options) > 0 {
		address += "?" + at.Options.Encode()
	}
	u, err := url.Parse(address)
	if err != nil || u.Scheme != "https" && u.Scheme != "http" || u.Host == "" {
		return nil, fmt.Errorf("%q is not a webhook URL: write it as "+
			"webhook:https://example.org/changes", at.Target)
	}
	if env.Dir == "" {
		return nil, fmt.Errorf("a webhook needs a directory for its key and its position")
	}
	return &Target{
		name: name, address: address, dir: env.Dir, log: env.Log, now: time.Now,
		http: &http.Client{
			Timeout: RequestWait,
			CheckRedirect: func(*http.Request, []*http.Request) error {
				return http.ErrUseLastResponse
			},
		},
	}, nil
}

// CommitPolicy implements sink.Target.
func (t *Target) CommitPolicy() sink.CommitPolicy { return sink.CommitPolicy{} }

// Position implements sink.Target.
func (t *Target) Position(context.Context) (at sink.Position, err error) {
	if t.key == nil {
		if err := os.MkdirAll(t.dir, 0o700); err != nil {
			return at, sink.Permanent("%w", err)
		}
		if t.key, err = loadOrCreateKey(t.dir, t.name); err != nil {
			return at, sink.Permanent("%w", err)
		}
	}
	if err := t.positionFile.Open(filepath.Join(t.dir, t.name+".place")); err != nil {
		return at, err
	}
	return t.positionFile.Load()
}

// Begin implements sink.Target.
func (t *Target) Begin(_ context.Context, rel *api.Relation) error {
	return t.body.begin(t.name, rel)
}

// Write implements sink.Target.
func (t *Target) Write(ctx context.Context, p *sink.Chunk) error {
	for i := range p.Changes.Changes {
		if err := t.body.add(p, i); err != nil {
			return sink.Permanent("%w", err)
		}
		if t.body.changes == RequestChanges || t.body.buf.Len() >= RequestBytes {
			if err := t.send(ctx); err != nil {
				return err
			}
		}
	}
	return nil
}

// Commit implements sink.Target.
func (t *Target) Commit(ctx context.Context, at sink.Position) error {
	if t.body.changes > 0 {
		if err := t.send(ctx); err != nil {
			return err
		}
	}
	return t.positionFile.Save(at)
}

// send posts the pending changes until they are accepted, and then saves the position after them.
func (t *Target) send(ctx context.Context) error {
	if t.body.first == -1 {
		begun := t.body.last
		begun.Index = sink.SnapshotStarted
		if err := t.positionFile.Save(begun); err != nil {
			return err
		}
	}
	id := fmt.Sprintf("%s-%d-%d", t.name, t.body.last.Height, t.body.first)
	if database := t.body.last.Database(); database != "" { // others have the same names and heights
		id += "-" + database
	}
	if err := t.post(ctx, id, t.body.bytes()); err != nil {
		return err
	}
	t.body.reset()
	return t.positionFile.Save(t.body.last)
}

// Close implements sink.Target.
func (t *Target) Close() error {
	t.http.CloseIdleConnections()
	return t.positionFile.Close()
}

// excerpt quotes the start of a response body for an error message.
func excerpt(text []byte) string {
	line := strings.ToValidUTF8(string(text), "\ufffd")
	if len(line) > 200 {
		line = strings.ToValidUTF8(line[:200], "") + "..."
	}
	return fmt.Sprintf("%q", line)
}
