package sidecar

import (
	"bytes"
	"context"
	"encoding/hex"
	"errors"
	"fmt"
	"io"
	"log/slog"
	"math"
	"net/http"
	"os"
	"path/filepath"
	"slices"
	"time"

	"weir/client/lightclient"
	"weir/client/verify"
	"weir/client/verify/comet"
	"weir/client/verify/refusal"
	"weir/light"
	"weir/light/write"
)

// trustRoot is a genesis file, or HEIGHT:HASH of a header.
type trustRoot struct {
	Genesis []byte `json:"genesis"`
	Header  string `json:"header"`
}

func (t *trustRoot) parse() (comet.Root, error) {
	root, err := verify.ParseTrust(t.Header, t.Genesis)
	if err != nil {
		return root, fail("22023", "trust is neither a genesis file nor HEIGHT:HASH: %v", err)
	}
	return root, nil
}

// verifier is a light node within the process. It is the http.RoundTripper of its own HTTP API.
type verifier struct {
	*lightclient.Follower
	// ctx ends after a fork, when the trust root has expired, or when every node has been caught
	// lying. The light node would wait for an honest node; a program is better served by an error.
	ctx     context.Context
	stopped chan struct{}
	handler http.Handler
}

// anyAge disables the check of a header's age. The query that follows makes that check.
const anyAge = time.Duration(math.MaxInt64)

func startVerifier(ctx context.Context, a *connectArgs) (*verifier, error) {
	root, err := a.Trust.parse()
	if err != nil {
		return nil, err
	}
	hash := root.Hash
	if root.Genesis != nil {
		hash = root.Genesis.Hash
	}
	dir := filepath.Join(a.Home, "light", hex.EncodeToString(hash[:8])) // shared with weir light
	if err := os.MkdirAll(dir, 0o700); err != nil {
		return nil, fail("58030", "cannot store verified headers: %v", err).
			withHint("Pass a writable directory as home= to connect().")
	}
	log := slog.New(slog.DiscardHandler)
	nodes, err := lightclient.Dial(a.URLs, a.dial, dir, log)
	if err != nil {
		return nil, err
	}
	f, err := lightclient.New(lightclient.Options{
		Root: root, Nodes: nodes, Dir: dir, Log: log,
		Again: func(root string) string { return fmt.Sprintf("weir.connect(url, trust=%q)", root) },
	})
	if err != nil {
		return nil, fail("58030", "%v", err)
	}
	ctx, stop := context.WithCancelCause(ctx)
	nodes.Banned = func(n *lightclient.FaultyNode) {
		if !slices.ContainsFunc(nodes.All, (*lightclient.Node).Present) {
			stop(unverified(n))
		}
	}
	v := &verifier{Follower: f, ctx: ctx, stopped: make(chan struct{})}
	node := light.New(f, 0)
	node.MaxProofMemory, node.Read = int64(a.MaxMemoryMiB)<<20, write.NewReader()
	v.handler = node.Handler()
	go func() {
		defer close(v.stopped)
		stop(fatal(f.Run(ctx)))
	}()
	return v, nil
}

// fatal describes the error with which the light client has stopped, if any.
func fatal(err error) error {
	if err == nil {
		return nil
	}
	reason := "expired"
	if _, ok := errors.AsType[*lightclient.Fork](err); ok {
		reason = "fork"
	}
	return &failure{SQLState: stateUnverified, Message: err.Error(), Reason: reason}
}

func unverified(n *lightclient.FaultyNode) *failure {
	out := fail(stateUnverified, "%v: %s", n, lightclient.Plain(n.Why.Error()))
	if out.Reason = refusal.Proof.String(); refusal.CodeOf(n.Why) != 0 {
		out.Reason = refusal.CodeOf(n.Why).String()
	}
	return out.withHint("Check that trust belongs to this network, and connect to another node. " +
		"The response is saved in " + n.Kept + ".")
}

// catchUp waits for the header that proves the newest state of a node.
func (v *verifier) catchUp(ctx context.Context) error {
	return v.Nodes.Ask(ctx, func(ctx context.Context, n *lightclient.Node) error {
		status, err := n.Client.Status(ctx)
		if err != nil {
			return err
		}
		// The header above an empty block may be seconds away, but the one below proves the same state.
		head, err := v.Newest(ctx, status.Height-1, anyAge)
		if err == nil && !bytes.Equal(head.Header.AppHash, status.AppHash) {
			_, err = v.Newest(ctx, status.Height, anyAge)
		}
		if err != nil && ctx.Err() == nil {
			<-v.stopped // the light client has failed: let v.ctx carry the reason
		}
		return err
	})
}

// RoundTrip implements http.RoundTripper.
func (v *verifier) RoundTrip(r *http.Request) (*http.Response, error) {
	out := v.serve(r)
	if err := context.Cause(r.Context()); err != nil {
		return nil, err
	}
	return &http.Response{
		StatusCode: out.status, Status: http.StatusText(out.status), Header: out.header,
		Body: io.NopCloser(&out.Buffer),
	}, nil
}

// serve runs a request of the light node's HTTP API.
func (v *verifier) serve(r *http.Request) (out *response) {
	out = &response{header: http.Header{}, status: http.StatusOK}
	defer func() {
		if p := recover(); p != nil && p != http.ErrAbortHandler {
			panic(p)
		}
	}()
	v.handler.ServeHTTP(out, r)
	return out
}

// response is an http.ResponseWriter in memory.
type response struct {
	bytes.Buffer
	header http.Header
	status int
}

// Header implements http.ResponseWriter.
func (r *response) Header() http.Header { return r.header }

// WriteHeader implements http.ResponseWriter.
func (r *response) WriteHeader(status int) { r.status = status }

// Flush implements http.Flusher.
func (r *response) Flush() {}
