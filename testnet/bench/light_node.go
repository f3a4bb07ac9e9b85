package bench

import (
	"bufio"
	"bytes"
	"context"
	"errors"
	"fmt"
	"io"
	"net"
	"os"
	"os/exec"
	"strings"
	"sync/atomic"
	"time"

	"github.com/jackc/pgx/v5"

	"weir/client"
	"weir/testnet"
)

// lightNode is a weir light process with its own home.
type lightNode struct {
	home  string
	began time.Time
	sql   *pgx.Conn
	api   *client.Client
}

// withLight runs use with a new light node. If that fails, the error includes the output of the
// process.
func withLight(ctx context.Context, weir string, args []string, use func(*lightNode) error) error {
	home, err := os.MkdirTemp("", "weir-bench-light-")
	if err != nil {
		return err
	}
	defer os.RemoveAll(home)
	alive, end := context.WithCancel(ctx)
	defer end()
	cmd := exec.CommandContext(alive, weir, append([]string{
		"light", "--home", home, "--pg", "127.0.0.1:0", "--http", "127.0.0.1:0",
	}, args...)...)
	testnet.OwnGroup(cmd)
	var log bytes.Buffer
	cmd.Stderr = &log
	out, err := cmd.StdoutPipe()
	if err != nil {
		return err
	}
	n := &lightNode{home: home, began: time.Now()}
	if err := cmd.Start(); err != nil {
		return err
	}
	if err = n.connect(ctx, out); err == nil {
		err = use(n)
		n.api.Close()
		_ = n.sql.Close(ctx) // the process is about to be killed
	}
	end()
	_ = cmd.Wait() // it was killed
	if err != nil && ctx.Err() == nil && log.Len() > 0 {
		err = fmt.Errorf("%w; output of weir light:\n%s", err, log.Bytes())
	}
	return err
}

// connect reads the addresses that the process prints, and connects to them.
func (n *lightNode) connect(ctx context.Context, out io.Reader) (err error) {
	lines := bufio.NewScanner(out)
	var at [2]string
	for i := range at {
		if !lines.Scan() {
			return errors.Join(errors.New("weir light exited"), lines.Err())
		}
		at[i] = strings.TrimPrefix(lines.Text(), "psql ")
	}
	if n.api, err = client.New(at[1]); err != nil {
		return err
	}
	ctx, cancel := context.WithTimeout(ctx, upWait)
	defer cancel()
	n.sql, err = pgx.Connect(ctx, at[0]+"?sslmode=disable")
	return err
}

// reach waits until the light node has verified the state at height.
func (n *lightNode) reach(ctx context.Context, height int64) error {
	return poll(ctx, func() (bool, error) {
		now, err := n.api.AppHash(ctx, 0)
		return err == nil && now.Height >= height, err
	})
}

// poll calls done until it returns true or fails, for at most upWait.
func poll(ctx context.Context, done func() (bool, error)) error {
	ctx, cancel := context.WithTimeout(ctx, upWait)
	defer cancel()
	for {
		if ok, err := done(); ok || err != nil {
			return err
		}
		select {
		case <-ctx.Done():
			return ctx.Err()
		case <-time.After(5 * time.Millisecond):
		}
	}
}

// countingProxy is a TCP proxy that counts the bytes that light nodes receive from a node.
type countingProxy struct {
	net.Listener
	node  string
	bytes atomic.Int64
}

func newCountingProxy(node string) (*countingProxy, error) {
	ln, err := net.Listen("tcp", "127.0.0.1:0")
	if err != nil {
		return nil, err
	}
	w := &countingProxy{Listener: ln, node: node}
	go func() {
		for {
			c, err := ln.Accept()
			if err != nil {
				return // the listener was closed
			}
			go w.forward(c)
		}
	}()
	return w, nil
}

// forward relays a connection to the node until either side closes it.
func (w *countingProxy) forward(light net.Conn) {
	defer light.Close()
	node, err := net.Dial("tcp", w.node)
	if err != nil {
		return // closing the connection passes the failure on
	}
	go func() {
		defer node.Close()
		_, _ = io.Copy(node, light)
	}()
	_, _ = io.Copy(io.MultiWriter(w, light), node)
}

// Write implements io.Writer.
func (w *countingProxy) Write(b []byte) (int, error) {
	w.bytes.Add(int64(len(b)))
	return len(b), nil
}
