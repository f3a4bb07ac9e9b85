package bench

import (
	"bytes"
	"context"
	"fmt"
	"io"
	"net"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"time"

	"github.com/creack/pty"
)

// FORMER PACKAGE linebench measures serial lines: how much later a program gets by the gateway what
// a device has said, beside ser2net and socat, and what it costs to record many lines.
//
// The devices are virtual ports, which hand bytes on at once, so all delay is that of the server.
// The gateway is a process of its own, as the others are: Child runs there.

const (
	// speed is what the ports are set to: servers wait for two characters of it.
	speed    = 115_200
	message  = 32
	interval = 5 * time.Millisecond
	warm     = 50 // messages that do not count
)

// SerialConfig says what to measure with.
type SerialConfig struct {
	Messages int // for each server
	Lines    int // that are recorded
	Seconds  int // for which they are
	// Self is the program and its arguments that call Child with what is appended.
	Self []string
}

// Check refuses what cannot be measured.
func (c *SerialConfig) Check() error {
	switch {
	case c.Messages < 100 || c.Messages > 1_000_000:
		return fmt.Errorf("%d messages, but there must be 100 to 1000000", c.Messages)
	case c.Lines < 1 || c.Lines > 512:
		return fmt.Errorf("%d lines, but there must be 1 to 512", c.Lines)
	case c.Seconds < 1 || c.Seconds > 3600:
		return fmt.Errorf("%d seconds, but there must be 1 to 3600", c.Seconds)
	}
	return nil
}

// server is a program that serves a port by TCP.
type server struct {
	name    string
	command func(dir, port, host, number string) ([]string, error)
}

func (c *SerialConfig) servers() []server {
	return []server{
		{"weir", func(_, port, host, number string) ([]string, error) {
			return append(slices.Clone(c.Self), "serve", port, net.JoinHostPort(host, number)), nil
		}},
		{"ser2net", func(dir, port, host, number string) ([]string, error) {
			file := filepath.Join(dir, "ser2net.yaml")
			text := fmt.Sprintf("connection: &c\n  accepter: tcp,%s,%s\n"+
				"  connector: serialdev,%s,%dn81,local\n", host, number, port, speed)
			return []string{"ser2net", "-n", "-c", file}, os.WriteFile(file, []byte(text), 0o600)
		}},
		{"socat", func(_, port, host, number string) ([]string, error) {
			return []string{
				"socat", fmt.Sprintf("%s,rawer,b%d", port, speed),
				fmt.Sprintf("TCP-LISTEN:%s,bind=%s,reuseaddr,nodelay", number, host),
			}, nil
		}},
	}
}

// Delays measures how long a message is on its way, by each server that is installed.
func Delays(ctx context.Context, cfg SerialConfig, progress func()) ([]Figure, error) {
	var out []Figure
	for _, s := range cfg.servers() {
		if _, err := exec.LookPath(s.name); err != nil && s.name != "weir" {
			continue
		}
		took, err := s.measure(ctx, cfg.Messages, progress)
		if err != nil {
			return nil, fmt.Errorf("%s: %w", s.name, err)
		}
		slices.Sort(took)
		for _, p := range []int{50, 99} {
			out = append(out, Figure{
				Name: fmt.Sprintf("line to TCP client by %s, p%d", s.name, p), Unit: "ms",
				Value: float64(took[len(took)*p/100]) / float64(time.Millisecond),
			})
		}
	}
	return out, nil
}

func (s *server) measure(
	ctx context.Context, messages int, progress func(),
) (took []time.Duration, err error) {
	device, port, err := pty.Open()
	if err != nil {
		return nil, err
	}
	defer device.Close()
	defer port.Close()
	free, err := net.Listen("tcp", "127.0.0.1:0")
	if err != nil {
		return nil, err
	}
	at := free.Addr().String()
	free.Close()
	dir, err := os.MkdirTemp("", "weir-bench-")
	if err != nil {
		return nil, err
	}
	defer os.RemoveAll(dir)
	host, number, _ := net.SplitHostPort(at)
	args, err := s.command(dir, port.Name(), host, number)
	if err != nil {
		return nil, err
	}
	cmd := exec.CommandContext(ctx, args[0], args[1:]...)
	var said bytes.Buffer
	cmd.Stderr = &said
	if err := cmd.Start(); err != nil {
		return nil, err
	}
	defer func() {
		_ = cmd.Process.Kill()
		_ = cmd.Wait()
		if err != nil {
			err = fmt.Errorf("%w: %s", err, said.String())
		}
	}()
	conn, err := connect(ctx, at)
	if err != nil {
		return nil, err
	}
	defer conn.Close()
	time.Sleep(time.Second) // until the port is open and set
	return exchange(device, conn, messages, progress)
}

func connect(ctx context.Context, at string) (conn net.Conn, err error) {
	for end := time.Now().Add(20 * time.Second); ; time.Sleep(50 * time.Millisecond) {
		var d net.Dialer
		if conn, err = d.DialContext(ctx, "tcp", at); err == nil || time.Now().After(end) {
			return conn, err
		}
	}
}

func exchange(
	device io.Writer, conn net.Conn, messages int, progress func(),
) ([]time.Duration, error) {
	took := make([]time.Duration, 0, messages)
	sent, got := make([]byte, message), make([]byte, message)
	for i := range messages + warm {
		began := time.Now()
		if _, err := device.Write(sent); err != nil {
			return nil, err
		}
		_ = conn.SetReadDeadline(began.Add(10 * time.Second))
		if _, err := io.ReadFull(conn, got); err != nil {
			return nil, err
		}
		if i >= warm {
			took = append(took, time.Since(began))
			progress()
		}
		time.Sleep(interval)
	}
	return took, nil
}
