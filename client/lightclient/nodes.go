package lightclient

import (
	"context"
	"errors"
	"fmt"
	"log/slog"
	"net/url"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"sync/atomic"
	"time"
	"unicode"

	"weir/client"
	"weir/client/api"
	"weir/client/verify/refusal"
)

// Limits of what a node can cost.
const (
	AnswerWait = 10 * time.Second // for one answer of one node, by default
	LeftOut    = time.Hour        // for which a node that has lied is not asked
)

// Node is one node, which may lie.
type Node struct {
	URL string
	*client.Client
	until atomic.Int64 // unix nanoseconds up to which it is not asked
}

// Present reports whether the node is asked.
func (n *Node) Present() bool { return time.Now().UnixNano() >= n.until.Load() }

// Nodes are those that are asked.
type Nodes struct {
	All  []*Node
	Dir  string        // where lies are kept
	Log  *slog.Logger  // warns of them
	Wait time.Duration // for one answer of one node
	next atomic.Uint32
}

// Dial returns the nodes at some URLs. It connects to none yet; dial makes the client of one.
func Dial(
	urls []string, dial func(...string) (*client.Client, error), dir string, log *slog.Logger,
) (*Nodes, error) {
	out := &Nodes{Dir: dir, Log: log, Wait: AnswerWait}
	for i, u := range urls {
		same := func(o string) bool { return strings.TrimRight(o, "/") == strings.TrimRight(u, "/") }
		if slices.ContainsFunc(urls[:i], same) { // it cannot be a witness of itself
			continue
		}
		c, err := dial(u)
		if err != nil {
			return nil, err
		}
		c.Wary()
		out.All = append(out.All, &Node{URL: u, Client: c})
	}
	if len(out.All) == 0 {
		return nil, errors.New("no node is named: add --node URL")
	}
	return out, nil
}

// Lie is an answer that does not prove what it says.
type Lie struct {
	About  string // "rows of usage"
	Height int64
	File   []byte // the answer
	Why    error
}

// Error implements error.
func (l *Lie) Error() string { return fmt.Sprintf("%s do not prove: %v", l.About, l.Why) }

// ErrNobody is that no node has given a provable answer. What the last one said comes with it.
var ErrNobody = errors.New("no node gave a provable answer")

// Ask lets each node answer in turn until one does. A node that lies is left out for LeftOut, one
// that fails is asked last the next time.
func (n *Nodes) Ask(ctx context.Context, ask func(ctx context.Context, from *Node) error) error {
	var last error
	start := int(n.next.Load())
	for i := range n.All {
		at := (start + i) % len(n.All)
		node := n.All[at]
		if !node.Present() {
			continue
		}
		err := n.Try(ctx, node, ask)
		if err == nil {
			n.next.CompareAndSwap(uint32(start), uint32(at))
			return nil
		}
		if ctx.Err() != nil {
			return context.Cause(ctx)
		}
		if fork, ok := errors.AsType[*Fork](err); ok {
			return fork
		}
		last = err
	}
	if last == nil {
		return fmt.Errorf("%w: each of them has lied within the last hour", ErrNobody)
	}
	return fmt.Errorf("%w: %w", ErrNobody, last)
}

// Try lets one node answer.
func (n *Nodes) Try(
	ctx context.Context, node *Node, ask func(ctx context.Context, from *Node) error,
) error {
	one, cancel := context.WithTimeout(ctx, n.Wait)
	defer cancel()
	err := ask(one, node)
	if lie, ok := errors.AsType[*Lie](err); ok {
		kept := n.leaveOut(node, lie)
		if hear, ok := ctx.Value(earKey{}).(func(*Caught)); ok {
			hear(&Caught{node.URL, lie, kept})
		}
	}
	return err
}

// Caught is a node with its lie.
type Caught struct {
	URL string
	*Lie
	Kept string // where the answer is kept
}

// Error implements error.
func (c *Caught) Error() string {
	return fmt.Sprintf("%s sent %s that do not prove", c.URL, c.About)
}

type earKey struct{}

// Hearing lets whoever asks nodes within ctx hear of the lies that he is told.
func Hearing(ctx context.Context, hear func(*Caught)) context.Context {
	return context.WithValue(ctx, earKey{}, hear)
}

// leaveOut asks a node no more for a while, and keeps what it said in a file that it names.
func (n *Nodes) leaveOut(node *Node, lie *Lie) (kept string) {
	node.until.Store(time.Now().Add(LeftOut).UnixNano())
	host := node.URL
	if u, err := url.Parse(node.URL); err == nil {
		host = u.Host
	}
	name := filepath.Join(n.Dir, "lies", fmt.Sprintf("%d-%s.weir", lie.Height,
		strings.Map(plain, host)))
	err := os.MkdirAll(filepath.Dir(name), 0o700)
	if err == nil {
		err = os.WriteFile(name, lie.File, 0o600)
	}
	if err != nil {
		name = "nowhere: " + err.Error()
	}
	n.Log.Warn((&Caught{URL: node.URL, Lie: lie}).Error(),
		"why", Plain(lie.Why.Error()), "kept in", name, "left out for", LeftOut)
	return name
}

// plain keeps what is safe in the name of a file.
func plain(c rune) rune {
	switch {
	case c >= '0' && c <= '9', c >= 'a' && c <= 'z', c >= 'A' && c <= 'Z', c == '.', c == '-':
		return c
	}
	return '_'
}

// plainRunes is how long a text of a node is told at most.
const plainRunes = 300

// Plain is a text of a node with nothing in it that steers a terminal or imitates other text, and
// not longer than a line.
func Plain(text string) string {
	text = strings.Map(func(c rune) rune {
		if unicode.IsPrint(c) {
			return c
		}
		return '?'
	}, strings.ToValidUTF8(text, "?"))
	if r := []rune(text); len(r) > plainRunes {
		text = string(r[:plainRunes]) + "..."
	}
	return text
}

// Judge turns the refusal of an answer into a lie; other errors stay.
func Judge(err error, about string, height int64, file []byte) error {
	if _, ok := errors.AsType[*refusal.Error](err); ok {
		return &Lie{About: about, Height: height, File: file, Why: err}
	}
	return err
}

// refusedWith reports whether a node has refused with a SQLSTATE.
func refusedWith(err error, state string) bool {
	e, ok := errors.AsType[*api.Error](err)
	return ok && e.SQLState == state
}
