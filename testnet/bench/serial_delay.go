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

// The serial benchmarks measure the latency from a serial device to a TCP client through the
// gateway, compared with ser2net and socat, and the cost of recording many serial ports.
//
// The devices are pseudo-terminals, which pass bytes on immediately, so all latency is the
// server's. Like the other servers, the gateway runs in a separate process (SerialChild).

const (
	// serialBaud is the speed of the ports. Servers wait for two character times at this speed.
	serialBaud      = 115_200
	messageBytes    = 32
	messageInterval = 5 * time.Millisecond
	warmUpMessages  = 50 // initial messages that are not measured
)

// SerialConfig configures SerialDelays and SerialRecording.
type SerialConfig struct {
	Messages int // messages per server
	Lines    int // number of ports to record
	Seconds  int // duration of the recording
	// Self is a command line that calls SerialChild with any further arguments.
	Self []string
}

// Check validates the configuration.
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

// serialServer is a program that serves a serial port over TCP.
type serialServer struct {
	name    string
	command func(dir, port, host, number string) ([]string, error)
}

func (c *SerialConfig) servers() []serialServer {
	return []serialServer{
		{"weir", func(_, port, host, number string) ([]string, error) {
			return append(slices.Clone(c.Self), "serve", port, net.JoinHostPort(host, number)), nil
		}},
		{"ser2net", func(dir, port, host, number string) ([]string, error) {
			file := filepath.Join(dir, "ser2net.yaml")
			text := fmt.Sprintf("connection: &c\n  accepter: tcp,%s,%s\n"+
				"  connector: serialdev,%s,%dn81,local\n", host, number, port, serialBaud)
			return []string{"ser2net", "-n", "-c", file}, os.WriteFile(file, []byte(text), 0o600)
		}},
		{"socat", func(_, port, host, number string) ([]string, error) {
			return []string{
				"socat", fmt.Sprintf("%s,rawer,b%d", port, serialBaud),
				fmt.Sprintf("TCP-LISTEN:%s,bind=%s,reuseaddr,nodelay", number, host),
			}, nil
		}},
	}
}

// SerialDelays measures the latency of messages through each server that is installed.
func SerialDelays(ctx context.Context, cfg SerialConfig, progress func()) ([]Figure, error) {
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

func (s *serialServer) measure(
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
	var stderr bytes.Buffer
	cmd.Stderr = &stderr
	if err := cmd.Start(); err != nil {
		return nil, err
	}
	defer func() {
		_ = cmd.Process.Kill()
		_ = cmd.Wait()
		if err != nil {
			err = fmt.Errorf("%w: %s", err, stderr.String())
		}
	}()
	conn, err := connect(ctx, at)
	if err != nil {
		return nil, err
	}
	defer conn.Close()
	time.Sleep(time.Second) // let the server open and configure the port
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
	sent, got := make([]byte, messageBytes), make([]byte, messageBytes)
	for i := range messages + warmUpMessages {
		began := time.Now()
		if _, err := device.Write(sent); err != nil {
			return nil, err
		}
		_ = conn.SetReadDeadline(began.Add(10 * time.Second))
		if _, err := io.ReadFull(conn, got); err != nil {
			return nil, err
		}
		if i >= warmUpMessages {
			took = append(took, time.Since(began))
			progress()
		}
		time.Sleep(messageInterval)
	}
	return took, nil
}
