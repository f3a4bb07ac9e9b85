package serialserver

import (
	"context"
	"errors"
	"fmt"
	"net"
	"sync"
	"time"

	"weir/edge/serialport"
	"weir/edge/settings"
)

const (
	// MaxHosts is the maximum number of hosts in a connect address.
	MaxHosts = 8
	// DefaultRetry is the default delay between connection attempts.
	DefaultRetry = time.Second
	// DefaultWaiting and MaxWaiting are the default and maximum size of a host's backlog, in MiB.
	DefaultWaiting = 16
	MaxWaiting     = 1 << 20
	dialWait       = 10 * time.Second
)

// connectEndpoint sends the device's output to several hosts, over one outgoing connection each.
type connectEndpoint struct {
	addresses []string
	onData    bool // connect only when there is data to send
	retry     time.Duration
	idle      time.Duration
	alive     time.Duration
	waiting   int64
	packets   serialport.Options
}

func parseConnect(at settings.Address, o *settings.OptionReader) Endpoint {
	h := &connectEndpoint{
		retry: o.Duration("retry", DefaultRetry), idle: o.Duration("idle", 0),
		alive:   o.Duration("keepalive", DefaultKeepalive),
		waiting: int64(o.Number("waiting", DefaultWaiting, 1, MaxWaiting)) << 20,
		packets: packetOptions(o, 0),
	}
	switch when := o.Text("when"); when {
	case "", "start":
	case "data":
		h.onData = true
	default:
		o.Fail("when=%s: it must be start or data", when)
	}
	h.addresses = parseHosts(at.Target, o)
	return h
}

// parseHosts parses a comma-separated list of host:port.
func parseHosts(target string, o *settings.OptionReader) (all []string) {
	all = settings.Split(target)
	if len(all) == 0 || len(all) > MaxHosts {
		o.Fail("%d hosts: name 1 to %d, as host:4001,other:4001", len(all), MaxHosts)
	}
	for _, host := range all {
		o.Host(host)
	}
	return all
}

func (h *connectEndpoint) run(ctx context.Context, cfg *Config) error {
	ctx, stop := context.WithCancel(ctx)
	defer stop()
	ended := make(chan error, len(h.addresses))
	for _, address := range h.addresses {
		go func() { ended <- h.serveHost(ctx, cfg, address) }()
	}
	var err error
	for range h.addresses {
		err = errors.Join(err, <-ended)
		stop() // restart all hosts together
	}
	return err
}

// serveHost sends to one host, reconnecting as needed, until ctx is done.
func (h *connectEndpoint) serveHost(ctx context.Context, cfg *Config, address string) error {
	waiting, err := openBacklog(cfg.Dir, cfg.Name+"-"+address, h.waiting)
	if err != nil {
		return err
	}
	defer waiting.file.Close()
	client := cfg.Line.Join("connect "+address, h.packets)
	var collecting sync.WaitGroup
	defer collecting.Wait()
	defer client.Close()
	ctx, cancel := context.WithCancelCause(ctx)
	defer cancel(nil)
	collecting.Go(func() {
		for {
			p, err := client.Next(ctx)
			if err != nil {
				cancel(err) // for example, disconnected because the disk was too slow
				return
			}
			if err := waiting.add(p.Data); err != nil {
				cfg.Log("buffering data for %s: %v", address, err)
			}
		}
	})
	logged := ""
	for ctx.Err() == nil {
		if h.onData && !waiting.await(ctx) {
			break
		}
		err := h.connection(ctx, cfg, address, client, waiting)
		if ctx.Err() != nil {
			break
		}
		if err != nil && err.Error() != logged {
			logged = err.Error()
			cfg.Log("%v: buffering data for %s and retrying every %v", err, address,
				h.retry)
		}
		if n := waiting.takeLost(); n > 0 {
			cfg.Log("%d bytes for %s are lost: the buffer of %d MiB is full; the option waiting sets its "+
				"size", n, address,
				h.waiting>>20)
		}
		select {
		case <-time.After(h.retry):
		case <-ctx.Done():
		}
	}
	return context.Cause(ctx)
}

// connection connects to a host, and exchanges data until the connection ends.
func (h *connectEndpoint) connection(
	ctx context.Context, cfg *Config, address string, client *serialport.Client, waiting *backlog,
) error {
	dialer := net.Dialer{Timeout: dialWait, KeepAliveConfig: keepalive(h.alive)}
	raw, err := dialer.DialContext(ctx, "tcp", address)
	if err != nil {
		return err
	}
	cfg.Log("connected to %s", address)
	conn := &idleConn{raw, h.idle}
	defer conn.Close()
	ctx, cancel := context.WithCancelCause(ctx)
	defer cancel(nil)
	defer context.AfterFunc(ctx, func() { conn.Close() })()
	go func() {
		buf := make([]byte, 4096)
		for {
			n, err := conn.Read(buf)
			if n > 0 {
				_, _ = client.Write(buf[:n]) // the line itself logs a disconnected port
			}
			if err != nil {
				cancel(fmt.Errorf("the connection to %s ended: %w", address, err))
				return
			}
		}
	}()
	buf := make([]byte, serialport.MaxPacket)
	for {
		n, err := waiting.peek(buf)
		if err != nil {
			return err
		}
		if n > 0 {
			sent, err := conn.Write(buf[:n])
			if err := errors.Join(err, waiting.consume(sent)); err != nil {
				return err
			}
			continue
		}
		if !waiting.await(ctx) {
			return context.Cause(ctx)
		}
	}
}
