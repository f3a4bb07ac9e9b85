package light

import (
	"context"
	"errors"
	"fmt"
	"log/slog"
	"net"
	"net/http"
	"sync"
	"time"

	"filippo.io/age"

	"weir/client/lightclient"
	"weir/node/answers"
	"weir/node/authn"
	"weir/node/commands"
	"weir/node/httpapi"
	"weir/node/pgwire"
	"weir/node/session"
	"weir/node/subscribe"
)

// Memory that queries may hold, from their first row until the client has taken the last.
const (
	queryBytes   = 256 << 20
	queriesBytes = 1 << 30
)

// Options say what a light node serves.
type Options struct {
	Follow  lightclient.Options
	MaxLag  time.Duration // see Light
	PG      net.Listener  // PostgreSQL wire; nil: not served
	HTTP    net.Listener  // HTTP API; nil: not served
	Version string
	Log     *slog.Logger
	// Genesis is the file that is trusted, for readers who ask for it; nil: a header is.
	Genesis []byte
	// Sealed are the columns that Identities open for whoever comes in.
	Sealed     []Sealed
	Identities []age.Identity
	// Sender makes what signs for sessions (see light/write), until ctx ends; nil: they only read.
	Sender func(ctx context.Context, l *Light) (session.Sender, error)
	// Keep are the tables and views of which all rows are kept, in up to KeepBytes of memory.
	Keep      []string
	KeepBytes int64
}

// open makes the light node that is served.
func (o *Options) open() (*Light, error) {
	f, err := lightclient.New(o.Follow)
	if err != nil {
		return nil, err
	}
	l := New(f, o.MaxLag)
	if len(o.Sealed) > 0 {
		if err := l.Open(o.Sealed, o.Identities); err != nil {
			return nil, err
		}
	}
	if len(o.Keep) > 0 {
		l.Keep(o.Keep, o.KeepBytes, o.Follow.Dir, o.Log)
	}
	return l, nil
}

// close closes the listeners that nobody will serve.
func (o *Options) close() {
	for _, at := range []net.Listener{o.PG, o.HTTP} {
		if at != nil {
			_ = at.Close()
		}
	}
}

// Run serves verified states until ctx ends, and returns nil then, or why it could not go on. It
// closes the listeners.
func Run(ctx context.Context, o Options) error {
	l, err := o.open()
	if err != nil {
		o.close()
		return err
	}
	sessions := &session.Sessions{
		Node: l, Sender: reader{}, ReadOnly: errNoKey, Freshness: freshness{l.Follower},
		Queries:  session.Queries{Each: queryBytes, All: queriesBytes},
		Activity: session.Activity{Log: o.Log, Slow: time.Second},
	}
	ctx, cancel := context.WithCancel(ctx)
	defer cancel()
	if o.Sender != nil {
		if sessions.Sender, err = o.Sender(ctx, l); err != nil {
			o.close()
			return err
		}
		sessions.ReadOnly, sessions.Foretell = nil, true
	}
	failures := make(chan error, 3)
	var running sync.WaitGroup
	start := func(run func() error) {
		running.Go(func() {
			if err := run(); err != nil {
				failures <- err
				cancel()
			}
		})
	}
	start(func() error { return l.Run(ctx) })
	if l.kept != nil {
		start(func() error { return l.keepOn(ctx) })
	}
	if o.PG != nil {
		srv := pgwire.New(pgwire.Config{
			Backend: commands.Backend{Backend: &subscribe.Backend{
				Sessions: sessions, Source: feedSource{l}, Stopping: ctx,
			}},
			ParseText: answers.ParseText, Version: o.Version, Logger: o.Log,
		})
		start(func() error { return ended(ctx, srv.Serve(o.PG)) })
		context.AfterFunc(ctx, func() {
			stop, done := context.WithTimeout(context.WithoutCancel(ctx), shutdownWait)
			defer done()
			_ = srv.Shutdown(stop) // whoever is still here had the time to end
		})
	}
	if o.HTTP != nil {
		at := l.door(sessions)
		at.Version, at.Genesis = o.Version, o.Genesis
		if o.PG != nil {
			at.PG = o.PG.Addr().(*net.TCPAddr).Port
		}
		srv := httpapi.New(at, httpapi.Options{Log: o.Log, Routes: at.Routes(o.Log), Guard: own})
		start(func() error { return srv.Serve(ctx, o.HTTP) })
	}
	<-ctx.Done()
	running.Wait()
	sessions.Queries.Wait()
	close(failures)
	for err := range failures {
		return err // the first one ended the others
	}
	return nil
}

// door answers the HTTP API.
func (l *Light) door(sessions *session.Sessions) *httpBackend {
	return &httpBackend{
		Follower: l.Follower, Node: l, MaxLag: l.MaxLag, Sessions: sessions, Changes: feedSource{l},
		ClientError: func(err error) error { return refused(noNodeError(err)) },
	}
}

// own refuses pages of other sites whose names lead to this machine: see doors.Hosts.
func own(next http.Handler) http.Handler { return authn.Hosts(nil, next) }

// shutdownWait is how long clients may take to end after the light node was told to stop.
const shutdownWait = 3 * time.Second

// ended is why a server ended, unless it was told to.
func ended(ctx context.Context, err error) error {
	if ctx.Err() != nil || errors.Is(err, net.ErrClosed) {
		return nil
	}
	return fmt.Errorf("serve PostgreSQL clients: %w", err)
}

// reader is the sender of a light node without a key: it sends nothing.
type reader struct{}

// Send implements session.Sender.
func (reader) Send(context.Context, session.Write) (*session.Outcome, error) {
	return nil, errNoKey
}

var errNoKey = &pgwire.Error{
	SQLState: "25006", Message: "this light node only reads, because it has no key to sign with",
	Hint: "Start it with weir light --key NAME.",
}

// Number implements session.Sender.
func (reader) Number(bool) uint64 { return 0 }

// Forget implements session.Sender.
func (reader) Forget(uint64) {}

// Fate implements session.Sender.
func (reader) Fate(context.Context, uint64) (string, error) { return "", nil }
