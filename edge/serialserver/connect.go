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
	// MaxHosts is how many hosts an address names at most.
	MaxHosts = 8
	// DefaultRetry is the pause between two attempts to reach a host.
	DefaultRetry = time.Second
	// DefaultWaiting and MaxWaiting are how many MiB wait for a host on disk.
	DefaultWaiting = 16
	MaxWaiting     = 1 << 20
	dialWait       = 10 * time.Second
)

// hosts get what the device sends, each by a connection of its own.
type hosts struct {
	addresses []string
	onData    bool // connect when there is something to send
	retry     time.Duration
	idle      time.Duration
	alive     time.Duration
	waiting   int64
	packets   serialport.Options
}

func parseConnect(at settings.Address, o *settings.SetQuery) Mode {
	h := &hosts{
		retry: o.Duration("retry", DefaultRetry), idle: o.Duration("idle", 0),
		alive:   o.Duration("keepalive", DefaultKeepalive),
		waiting: int64(o.Number("waiting", DefaultWaiting, 1, MaxWaiting)) << 20,
		packets: packets(o, 0),
	}
	switch when := o.Text("when"); when {
	case "", "start":
	case "data":
		h.onData = true
	default:
		o.Fail("when=%s: it is start or data", when)
	}
	h.addresses = hostsOf(at.Target, o)
	return h
}

// hostsOf reads host:port,host:port.
func hostsOf(target string, o *settings.SetQuery) (all []string) {
	all = settings.Split(target)
	if len(all) == 0 || len(all) > MaxHosts {
		o.Fail("%d hosts: name 1 to %d, as host:4001,other:4001", len(all), MaxHosts)
	}
	for _, host := range all {
		o.Host(host)
	}
	return all
}

func (h *hosts) run(ctx context.Context, cfg *Config) error {
	ctx, stop := context.WithCancel(ctx)
	defer stop()
	ended := make(chan error, len(h.addresses))
	for _, address := range h.addresses {
		go func() { ended <- h.host(ctx, cfg, address) }()
	}
	var err error
	for range h.addresses {
		err = errors.Join(err, <-ended)
		stop() // all begin anew together
	}
	return err
}

// host sends to one host until ctx ends.
func (h *hosts) host(ctx context.Context, cfg *Config, address string) error {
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
				cancel(err) // such as that the disk was too slow
				return
			}
			if err := waiting.add(p.Data); err != nil {
				cfg.Log("keeping bytes for %s: %v", address, err)
			}
		}
	})
	said := ""
	for ctx.Err() == nil {
		if h.onData && !waiting.await(ctx) {
			break
		}
		err := h.connection(ctx, cfg, address, client, waiting)
		if ctx.Err() != nil {
			break
		}
		if err != nil && err.Error() != said {
			said = err.Error()
			cfg.Log("%v: what comes waits for %s, which is tried each %v", err, address,
				h.retry)
		}
		if n := waiting.takeLost(); n > 0 {
			cfg.Log("%d bytes for %s are lost: %d MiB are waiting already", n, address,
				h.waiting>>20)
		}
		select {
		case <-time.After(h.retry):
		case <-ctx.Done():
		}
	}
	return context.Cause(ctx)
}

// connection connects to a host and talks until that ends.
func (h *hosts) connection(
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
				_, _ = client.Write(buf[:n]) // a line that is absent logs itself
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
			if err := errors.Join(err, waiting.sent(sent)); err != nil {
				return err
			}
			continue
		}
		if !waiting.await(ctx) {
			return context.Cause(ctx)
		}
	}
}
