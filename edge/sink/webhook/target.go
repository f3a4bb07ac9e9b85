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
	// RequestChanges is how many changes a request has at most.
	RequestChanges = 100
	// RequestBytes is from how many bytes on a request gets no further change.
	RequestBytes = 256 << 10
	// RequestWait is how long a request may take.
	RequestWait = 30 * time.Second
)

// Target is a sink into a program that takes requests.
type Target struct {
	name, address string
	dir           string
	log           func(format string, args ...any)
	http          *http.Client
	now           func() time.Time

	key  *keys.Key
	kept *sink.File
	body body
}

// Open implements sink.Open: webhook:https://example.org/changes. Its options are those of the
// address, which goes out as it is.
func Open(_ context.Context, name string, at settings.Address, env sink.Env) (sink.Target, error) {
	address := at.Target
	if len(at.Options) > 0 {
		address += "?" + at.Options.Encode()
	}
	u, err := url.Parse(address)
	if err != nil || u.Scheme != "https" && u.Scheme != "http" || u.Host == "" {
		return nil, fmt.Errorf("%q is no address to post to: write it as "+
			"webhook:https://example.org/changes", at.Target)
	}
	if env.Dir == "" {
		return nil, fmt.Errorf("a webhook needs a folder for its key and its place")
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

// Group implements sink.Target.
func (t *Target) Group() sink.Group { return sink.Group{} }

// Place implements sink.Target.
func (t *Target) Place(context.Context) (at sink.Place, err error) {
	if t.key == nil {
		if err := os.MkdirAll(t.dir, 0o700); err != nil {
			return at, sink.Refuse("%w", err)
		}
		if t.key, err = signer(t.dir, t.name); err != nil {
			return at, sink.Refuse("%w", err)
		}
	}
	if t.kept == nil {
		file, err := sink.OpenPosition(filepath.Join(t.dir, t.name+".place"))
		if err != nil {
			return at, err
		}
		t.kept = file
	}
	return t.kept.Place()
}

// Begin implements sink.Target.
func (t *Target) Begin(_ context.Context, rel *api.Relation) error {
	return t.body.begin(t.name, rel)
}

// Write implements sink.Target.
func (t *Target) Write(ctx context.Context, p *sink.Part) error {
	for i := range p.Changes.Changes {
		if err := t.body.add(p, i); err != nil {
			return sink.Refuse("%w", err)
		}
		if t.body.changes == RequestChanges || t.body.size() >= RequestBytes {
			if err := t.send(ctx); err != nil {
				return err
			}
		}
	}
	return nil
}

// Commit implements sink.Target.
func (t *Target) Commit(ctx context.Context, at sink.Place) error {
	if t.body.changes > 0 {
		if err := t.send(ctx); err != nil {
			return err
		}
	}
	return t.kept.Keep(at)
}

// send posts what was gathered until it is taken, and keeps the place behind it.
func (t *Target) send(ctx context.Context) error {
	if t.body.first == -1 {
		begun := t.body.last
		begun.Index = sink.Begun
		if err := t.kept.Keep(begun); err != nil {
			return err
		}
	}
	id := fmt.Sprintf("%s-%d-%d", t.name, t.body.last.Height, t.body.first)
	if err := t.post(ctx, id, t.body.bytes()); err != nil {
		return err
	}
	t.body.reset()
	return t.kept.Keep(t.body.last)
}

// Close implements sink.Target.
func (t *Target) Close() error {
	t.http.CloseIdleConnections()
	if t.kept == nil {
		return nil
	}
	err := t.kept.Close()
	t.kept = nil
	return err
}

// short is the beginning of what somebody answered, for people.
func short(text []byte) string {
	line := strings.ToValidUTF8(string(text), "\ufffd")
	if len(line) > 200 {
		line = strings.ToValidUTF8(line[:200], "") + "..."
	}
	return fmt.Sprintf("%q", line)
}
