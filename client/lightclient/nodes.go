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
	"sync"
	"sync/atomic"
	"time"
	"unicode"

	"weir/client"
	"weir/client/api"
	"weir/client/verify/refusal"
)

// Limits on the delay that a faulty node can cause.
const (
	AnswerWait = 10 * time.Second // default timeout of a request to one node
	LeftOut    = time.Hour        // how long a node is banned after an invalid response
)

// Node is an untrusted node.
type Node struct {
	URL string
	*client.Client
	bannedUntil atomic.Int64 // end of its ban, in Unix nanoseconds
}

// Present reports whether the node may be asked, that is, whether it is not banned.
func (n *Node) Present() bool { return time.Now().UnixNano() >= n.bannedUntil.Load() }

// Nodes is the set of nodes that a light client queries.
type Nodes struct {
	All  []*Node
	Dir  string        // directory in which invalid responses are saved
	Log  *slog.Logger  // receives warnings about invalid responses
	Wait time.Duration // timeout of a request to one node
	// Banned, if set, is called after a node has been banned. It must not call Ask or Try.
	Banned  func(*FaultyNode)
	banning sync.Mutex // held from a ban until Banned has returned
	next    atomic.Uint32
}

// Dial returns the nodes at the given URLs, without connecting to them. dial creates the client for
// one URL.
func Dial(
	urls []string, dial func(...string) (*client.Client, error), dir string, log *slog.Logger,
) (*Nodes, error) {
	if _, err := client.DatabaseOf(urls); err != nil {
		return nil, err
	}
	out := &Nodes{Dir: dir, Log: log, Wait: AnswerWait}
	for i, u := range urls {
		same := func(o string) bool { return strings.TrimRight(o, "/") == strings.TrimRight(u, "/") }
		if slices.ContainsFunc(urls[:i], same) { // a node must not be its own witness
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
		return nil, errors.New("no node is specified: add --node URL")
	}
	return out, nil
}

// InvalidResponse is the error for a response whose proof fails verification.
type InvalidResponse struct {
	About  string // what was requested, such as "rows of usage"
	Height int64
	File   []byte // the raw response
	Why    error
}

// Error implements error.
func (l *InvalidResponse) Error() string {
	return fmt.Sprintf("%s fail verification: %v", l.About, l.Why)
}

// ErrNobody reports that no node returned a verifiable response. It is wrapped together with the
// error of the last node, or of the first that denied permission.
var ErrNobody = errors.New("no node gave a provable answer")

// Ask calls ask for each node in turn until it succeeds. A node that sends an invalid proof is
// banned for LeftOut. The next call starts with the node that succeeded.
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
		switch {
		case errors.Is(last, errIdle), last != nil && refusedWith(err, client.StateUnproven):
		case errors.Is(err, errIdle), !refusedWith(last, "42501"):
			last = err // a missing privilege explains more than a node that is down
		}
	}
	if last == nil {
		n.banning.Lock() // the owner must learn the cause before this error
		defer n.banning.Unlock()
		return fmt.Errorf("%w: each of them has sent an invalid proof within the last hour", ErrNobody)
	}
	return fmt.Errorf("%w: %w", ErrNobody, last)
}

// Try calls ask for one node, with a timeout, and bans the node if its proof is invalid.
func (n *Nodes) Try(
	ctx context.Context, node *Node, ask func(ctx context.Context, from *Node) error,
) error {
	one, cancel := context.WithTimeout(ctx, n.Wait)
	defer cancel()
	err := ask(one, node)
	if invalid, ok := errors.AsType[*InvalidResponse](err); ok {
		n.banning.Lock()
		savedAs := n.ban(node, invalid)
		if n.Banned != nil {
			n.Banned(&FaultyNode{node.URL, invalid, savedAs})
		}
		n.banning.Unlock()
		if handler, ok := ctx.Value(handlerKey{}).(func(*FaultyNode)); ok {
			handler(&FaultyNode{node.URL, invalid, savedAs})
		}
	}
	return err
}

// FaultyNode identifies a node together with its invalid response.
type FaultyNode struct {
	URL string
	*InvalidResponse
	Kept string // the file in which the response is saved
}

// Error implements error.
func (c *FaultyNode) Error() string {
	return fmt.Sprintf("%s sent %s that fail verification", c.URL, c.About)
}

type handlerKey struct{}

// OnInvalidResponse returns a context that makes requests report each invalid response to handler.
func OnInvalidResponse(ctx context.Context, handler func(*FaultyNode)) context.Context {
	return context.WithValue(ctx, handlerKey{}, handler)
}

// ban excludes a node for LeftOut, saves its invalid response, and returns the name of the file.
func (n *Nodes) ban(node *Node, invalid *InvalidResponse) (savedAs string) {
	node.bannedUntil.Store(time.Now().Add(LeftOut).UnixNano())
	host := node.URL
	if u, err := url.Parse(node.URL); err == nil {
		host = u.Host
	}
	name := filepath.Join(n.Dir, "lies", fmt.Sprintf("%d-%s.weir", invalid.Height,
		strings.Map(fileNameRune, host)))
	err := os.MkdirAll(filepath.Dir(name), 0o700)
	if err == nil {
		err = os.WriteFile(name, invalid.File, 0o600)
	}
	if err != nil {
		name = "nowhere: " + err.Error()
	}
	n.Log.Warn((&FaultyNode{URL: node.URL, InvalidResponse: invalid}).Error(),
		"why", Plain(invalid.Why.Error()), "kept in", name, "left out for", LeftOut)
	return name
}

// fileNameRune replaces characters that are unsafe in a file name.
func fileNameRune(c rune) rune {
	switch {
	case c >= '0' && c <= '9', c >= 'a' && c <= 'z', c >= 'A' && c <= 'Z', c == '.', c == '-':
		return c
	}
	return '_'
}

// plainRunes is the length at which Plain truncates a text.
const plainRunes = 300

// Plain sanitises untrusted text from a node for display. It replaces non-printable characters,
// which could control a terminal or spoof other output, and truncates the text.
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

// AsInvalidResponse wraps a verification failure in an *InvalidResponse, and returns other errors
// unchanged.
func AsInvalidResponse(err error, about string, height int64, file []byte) error {
	if _, ok := errors.AsType[*refusal.Error](err); ok {
		return &InvalidResponse{About: about, Height: height, File: file, Why: err}
	}
	return err
}

// refusedWith reports whether err is a node's error with the given SQLSTATE.
func refusedWith(err error, state string) bool {
	e, ok := errors.AsType[*api.Error](err)
	return ok && e.SQLState == state
}
