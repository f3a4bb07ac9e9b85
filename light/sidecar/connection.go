package sidecar

import (
	"cmp"
	"context"
	"crypto/ed25519"
	"errors"
	"strings"
	"time"

	"weir/client"
	"weir/client/api"
	"weir/node/authn"
)

// connection is a network, with the user's credentials and trust root.
type connection struct {
	// ctx ends with the sidecar, or with the reason why no node can be verified any more.
	ctx      context.Context
	timeout  time.Duration
	key      *client.Key // nil if the connection only reads
	role     string
	subject  string         // the customer whom a token names, if any
	direct   *client.Client // the nodes themselves
	reader   *client.Client // the verifier if there is one, else direct
	verifier *verifier      // nil without a trust root
}

type connectArgs struct {
	URLs    []string          `json:"urls"`
	Tokens  map[string]string `json:"tokens"` // by URL
	TLSCA   string            `json:"tls_ca"`
	Timeout float64           `json:"timeout"` // in seconds
	Seed    api.Hex           `json:"seed"`
	KeyFile *keyFileArgs      `json:"key_file"` // instead of Seed
	Role    string            `json:"role"`
	PathOf  string            `json:"search_path_of"` // the role whose search path resolves names
	Trust   *trustRoot        `json:"trust"`
	Home    string            `json:"home"`

	AllowStale   bool   `json:"allow_stale"`
	MaxMemoryMiB uint32 `json:"max_memory_mib"` // see verifyArgs
}

// dial returns a client of some of the nodes.
func (a *connectArgs) dial(urls ...string) (*client.Client, error) {
	c, err := client.New(urls...)
	if err != nil {
		return nil, err
	}
	c.Wary()
	for url, token := range a.Tokens {
		err = errors.Join(err, c.Authorize(token, url))
	}
	if a.TLSCA != "" {
		err = errors.Join(err, c.Trust(a.TLSCA))
	}
	return c, err
}

// connect configures the connection. It does not wait for any node.
func (s *server) connect(_ context.Context, a connectArgs, _ []byte) (_ reply, err error) {
	ctx := api.WithSearchPath(s.ctx, api.SearchPath{Role: a.PathOf})
	if a.AllowStale {
		ctx = api.AllowStale(ctx)
	}
	c := &connection{ctx: ctx, timeout: seconds(a.Timeout), role: a.Role}
	for _, url := range a.URLs {
		c.subject = cmp.Or(c.subject, authn.SubjectOf(strings.TrimSpace(a.Tokens[url])))
	}
	if a.Seed != nil {
		if c.key, err = keyOf(a.Seed); err != nil {
			return reply{}, err
		}
	}
	if a.KeyFile != nil {
		if c.key, err = a.KeyFile.load(); err != nil {
			return reply{}, err
		}
	}
	if c.direct, err = a.dial(a.URLs...); err != nil {
		return reply{}, fail("22023", "%v", err)
	}
	c.reader = c.direct
	if a.Trust != nil {
		if c.verifier, err = startVerifier(ctx, &a); err != nil {
			return reply{}, err
		}
		c.direct.RequireMembers(c.verifier.Members)
		c.ctx, c.reader = c.verifier.ctx, client.NewWithTransport("http://localhost", c.verifier)
	}
	s.conn.Store(c)
	return reply{}, nil
}

func seconds(n float64) time.Duration { return time.Duration(n * float64(time.Second)) }

// close waits until the verifier has saved its newest header. c.ctx must have ended.
func (c *connection) close() {
	if c.verifier != nil {
		<-c.verifier.stopped
	}
}

// catchUp makes the next read see everything that the node has committed, unless the
// connection accepts stale rows: a halted network never signs its last state.
func (c *connection) catchUp(ctx context.Context) error {
	if c.verifier == nil || api.AllowsStale(c.ctx) {
		return nil
	}
	return c.verifier.catchUp(ctx)
}

var errNoKey = fail("25006", "this connection only reads, because it has no key to sign with").
	withHint("Pass key= to connect().")

// bounded makes an op end at the connection's timeout, or as soon as verification has failed.
func bounded[A any](
	c *connection, op func(context.Context, A, []byte) (reply, error),
) func(context.Context, A, []byte) (reply, error) {
	return func(request context.Context, args A, body []byte) (reply, error) {
		ctx, cancel := context.WithTimeout(c.ctx, c.timeout)
		defer cancel()
		defer context.AfterFunc(request, cancel)()
		out, err := op(ctx, args, body)
		switch {
		case err == nil:
		case c.ctx.Err() != nil:
			err = context.Cause(c.ctx)
		case ctx.Err() != nil && !errors.Is(err, client.ErrOutcomeUnknown):
			err = timedOut(c.timeout)
		}
		return out, err
	}
}

func keyOf(seed []byte) (*client.Key, error) {
	if len(seed) != ed25519.SeedSize {
		return nil, fail("22023", "a private key has %d bytes, not %d", ed25519.SeedSize, len(seed))
	}
	return &client.Key{Private: ed25519.NewKeyFromSeed(seed)}, nil
}

// publicKey derives the public key from the seed in the body.
func publicKey(_ context.Context, _ struct{}, seed []byte) (reply, error) {
	key, err := keyOf(seed)
	if err != nil {
		return reply{}, err
	}
	return reply{result: fields{"public": key.Public()}}, nil
}
