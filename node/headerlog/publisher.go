package headerlog

import (
	"context"
	"errors"
	"fmt"
	"io/fs"
	"log/slog"
	"path/filepath"
	"strings"
	"sync"
	"time"

	"golang.org/x/mod/sumdb/note"
	"golang.org/x/mod/sumdb/tlog"

	"weir/client/witness"
	"weir/internal/atomicfile"
)

// The time between two checkpoints.
const (
	idleInterval = 10 * time.Second
	busyInterval = time.Second // while a client waits for one
)

// Headers are the hashes of a node's headers.
type Headers interface {
	// HeaderLog returns the size and the hashes of the tree over the headers from a height on.
	HeaderLog(ctx context.Context, first int64) (int64, tlog.HashReader, error)
}

// Publisher submits checkpoints to the witnesses in a home's policy, which it reads in every round.
type Publisher struct {
	home    string
	chainID string
	initial int64 // the chain's first height
	headers Headers
	log     *slog.Logger
	wanted  chan struct{} // a client waits for a round

	mu      sync.Mutex
	last    outcome
	remotes map[string]*remote // by name; replaced, never changed
}

// outcome is the state after a round.
type outcome struct {
	origin     witness.Origin
	checkpoint *witness.Checkpoint // the newest that satisfies the policy, or nil
	err        error
	superseded chan struct{} // closed after the next round
}

var errNoPolicy = errors.New("this node has no " + PolicyFile)

// New returns the publisher of a node.
func New(home, chainID string, initial int64, headers Headers, log *slog.Logger) *Publisher {
	return &Publisher{
		home: home, chainID: chainID, initial: initial, headers: headers, log: log,
		wanted: make(chan struct{}, 1), last: outcome{superseded: make(chan struct{})},
	}
}

// Run publishes until ctx ends.
func (p *Publisher) Run(ctx context.Context) {
	var logged time.Time
	for ctx.Err() == nil {
		next := p.round(ctx)
		if next.err != nil && !errors.Is(next.err, errNoPolicy) && ctx.Err() == nil &&
			time.Since(logged) > time.Minute {
			p.log.Warn("not all witnesses have cosigned", "why", next.err)
			logged = time.Now()
		}
		p.mu.Lock()
		close(p.last.superseded)
		p.last = next
		p.mu.Unlock()
		sleep(ctx, busyInterval, nil)
		sleep(ctx, idleInterval-busyInterval, p.wanted)
	}
}

func sleep(ctx context.Context, d time.Duration, wake <-chan struct{}) {
	select {
	case <-ctx.Done():
	case <-wake:
	case <-time.After(d):
	}
}

// round publishes one checkpoint. If that fails, the stored one remains.
func (p *Publisher) round(ctx context.Context) outcome {
	policy, stored, err := LastCosigned(p.home)
	next := outcome{checkpoint: stored, err: err, superseded: make(chan struct{})}
	if policy == nil {
		if errors.Is(err, fs.ErrNotExist) {
			next.err = errNoPolicy
			p.track(&witness.Policy{})
		}
		return next
	}
	p.track(policy)
	next.origin = policy.Origin
	signed, failures := p.submit(ctx, policy)
	if next.err = failures; signed == nil {
		return next
	}
	c, err := policy.Open(signed)
	if err == nil {
		next.checkpoint, err = c, atomicfile.Write(filepath.Join(p.home, checkpointFile), signed)
	}
	next.err = errors.Join(failures, err)
	return next
}

// track keeps a remote for each witness of the policy.
func (p *Publisher) track(policy *witness.Policy) {
	p.mu.Lock()
	defer p.mu.Unlock()
	remotes := map[string]*remote{}
	for _, w := range policy.Witnesses {
		if remotes[w.Name] = p.remotes[w.Name]; remotes[w.Name] == nil || policy.Origin != p.last.origin {
			remotes[w.Name] = &remote{}
		}
	}
	p.remotes = remotes
}

// submit returns the newest checkpoint with the cosignatures that it could get, and why it could
// not get the others.
func (p *Publisher) submit(ctx context.Context, policy *witness.Policy) ([]byte, error) {
	key, _, err := readKey(p.home)
	if err != nil {
		return nil, err
	}
	if policy.Origin.ChainID != p.chainID || key.Name() != policy.Origin.String() {
		return nil, fmt.Errorf("the policy names the log %s, but the node has chain %s and a key for %s",
			policy.Origin, p.chainID, key.Name())
	}
	size, hashes, err := p.headers.HeaderLog(ctx, policy.Origin.First)
	if err != nil {
		return nil, err
	}
	root, err := tlog.TreeHash(size, hashes)
	if err != nil {
		return nil, err
	}
	signed, err := note.Sign(&note.Note{Text: policy.Origin.Text(tlog.Tree{N: size, Hash: root})}, key)
	if err != nil {
		return nil, err
	}
	lines, failures := make([]string, len(policy.Witnesses)), make([]error, len(policy.Witnesses))
	var running sync.WaitGroup
	for i, w := range policy.Witnesses {
		running.Go(func() {
			var err error
			if lines[i], err = p.remotes[w.Name].cosign(ctx, w, signed, size, hashes); err != nil {
				failures[i] = fmt.Errorf("witness %s: %w", w.Name, err)
			}
		})
	}
	running.Wait()
	return append(signed, strings.Join(lines, "")...), errors.Join(failures...)
}
