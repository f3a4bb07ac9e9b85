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

// witnessWait is how long a witness may take.
const witnessWait = 2 * time.Second

// Fork is that a network has two headers of one height. More than a third of its voting power has
// signed both.
type Fork struct {
	Height int64
	File   string // has both: weir report hands it in
}

// Error implements error.
func (e *Fork) Error() string {
	return fmt.Sprintf("the network has two headers of height %d: more than a third of the voting "+
		"power signed both. Hand %s in with weir report, and ask the organisations which one holds",
		e.Height, e.File)
}

// ExitCode is the exit status of a process that ends with it.
func (e *Fork) ExitCode() int { return 3 }

// witness asks other nodes for the header of the same height. No answer counts as no witness.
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

// compare asks a node for its header of a height, which must be the same one. Another one is a fork
// if it holds too, from where ours does or from the root of all trust, else a lie.
func (f *Follower) compare(ctx context.Context, n *Node, root comet.Root, h *Head) error {
	other, err := fetch(ctx, n, root, h.Header.Height)
	if _, lies := errors.AsType[*Lie](err); lies && root.Height != f.Root.Height {
		if again, err2 := fetch(ctx, n, f.Root, h.Header.Height); err2 == nil {
			other, err = again, nil
		}
	}
	if err != nil || other.Header.Hash() == h.Header.Hash() {
		return err
	}
	return f.fork(h, other)
}

// fork writes down two headers of one height.
func (f *Follower) fork(a, b *Head) error {
	attack := verify.Attack{a.Signed, b.Signed}
	name := filepath.Join(f.Dir, fmt.Sprintf("fork-%d.weir", a.Header.Height))
	if err := os.WriteFile(name, attack.Append(nil), 0o600); err != nil {
		name = "(" + err.Error() + ")"
	}
	return &Fork{Height: a.Header.Height, File: name}
}
