package lightclient

import (
	"context"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"sync"
	"time"

	"weir/client/verify"
	"weir/client/verify/comet"
)

// witnessWait is the timeout for a witness to respond.
const witnessWait = 2 * time.Second

// Fork reports two valid headers for the same height, which implies that more than a third of the
// voting power signed both.
type Fork struct {
	Height int64
	File   string // contains both headers, for weir report to submit
}

// Error implements error.
func (e *Fork) Error() string {
	return fmt.Sprintf("the network has two headers of height %d: more than a third of the voting "+
		"power signed both. Submit %s with weir report, and ask the organisations which one is valid",
		e.Height, e.File)
}

// ExitCode returns the exit status of a process that fails with this error.
func (e *Fork) ExitCode() int { return 3 }

// witness asks other nodes for the header of the same height and counts those that confirm it. A
// node that does not respond is not counted.
func (f *Follower) witness(ctx context.Context, root comet.Root, h *Head, from *Node) error {
	ctx, cancel := context.WithTimeout(ctx, witnessWait)
	defer cancel()
	want := max(f.Witnesses, Witnesses)
	var asked []*Node
	for _, n := range f.Nodes.All {
		if n != from && n.Present() && len(asked) < want {
			asked = append(asked, n)
		}
	}
	found := make([]error, len(asked))
	var running sync.WaitGroup
	for i, n := range asked {
		running.Go(func() {
			found[i] = f.Nodes.Try(ctx, n, func(ctx context.Context, n *Node) error {
				return f.compare(ctx, n, root, h)
			})
		})
	}
	running.Wait()
	for _, err := range found {
		if fork, ok := errors.AsType[*Fork](err); ok {
			return fork
		}
		if err == nil {
			h.Witnesses++
		}
	}
	if h.Witnesses < f.Witnesses {
		return fmt.Errorf("header %d has %d of %d witnesses", h.Header.Height, h.Witnesses, f.Witnesses)
	}
	return nil
}

// compare checks that a node has the same header as h. A different header is a fork if it verifies
// too, either from root or from the original trust root; otherwise it is an InvalidResponse.
func (f *Follower) compare(ctx context.Context, n *Node, root comet.Root, h *Head) error {
	other, err := f.fetch(ctx, n, root, h.Header.Height)
	_, invalid := errors.AsType[*InvalidResponse](err)
	if invalid && f.network == nil && root.Height != f.Root.Height {
		if again, err2 := f.fetch(ctx, n, f.Root, h.Header.Height); err2 == nil {
			other, err = again, nil
		}
	}
	if err != nil || other.Header.Hash() == h.Header.Hash() {
		return err
	}
	return f.fork(h, other)
}

// fork saves two conflicting headers to a file and returns a *Fork.
func (f *Follower) fork(a, b *Head) error {
	attack := verify.Attack{a.Signed, b.Signed}
	name := filepath.Join(f.Dir, fmt.Sprintf("fork-%d.weir", a.Header.Height))
	if err := os.WriteFile(name, attack.Append(nil), 0o600); err != nil {
		name = "(" + err.Error() + ")"
	}
	return &Fork{Height: a.Header.Height, File: name}
}
