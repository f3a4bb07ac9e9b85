package source

import (
	"context"
	"errors"
	"net"
	"time"

	"weir/edge/frame"
	"weir/edge/settings"
	"weir/internal/backoff"
)

// FORMER PACKAGE udp is the source udp: each datagram is a record, or has several lines if the
// frame says line.
//
// Nothing tells a sender whether a datagram has arrived. What the system has no room for, and what
// comes while the gateway does not run, is lost without a trace; what finds the spool full is a
// gap.

// waiting is how many bytes the system is asked to keep while the gateway is busy.
const waiting = 4 << 20

// OpenUDP implements source.Open.
func OpenUDP(
	_ context.Context, s *settings.Source, at settings.Address, env Env,
) (*Opened, error) {
	if err := at.Only(); err != nil {
		return nil, err
	}
	address, err := at.Listen()
	if err != nil {
		return nil, err
	}
	messages, err := NewMessages(s.Frame)
	if err != nil {
		return nil, err
	}
	return &Opened{Receive: func(ctx context.Context, to Receiver) error {
		conn, err := new(net.ListenConfig).ListenPacket(ctx, "udp", address)
		if err != nil {
			return err
		}
		defer context.AfterFunc(ctx, func() { _ = conn.Close() })()
		defer conn.Close()
		if err := conn.(*net.UDPConn).SetReadBuffer(waiting); err != nil {
			env.Log("the system keeps few datagrams: %v", err)
		}
		return receive(ctx, conn, to, messages, env)
	}}, nil
}

func receive(
	ctx context.Context, conn net.PacketConn, to Receiver, messages Messages,
	env Env,
) error {
	wait, piece := backoff.New(), make([]byte, frame.MaxFrame)
	for {
		n, _, err := conn.ReadFrom(piece)
		if ctx.Err() != nil {
			return nil
		}
		if err != nil {
			env.Log("receive a datagram: %v", err)
			if wait.Wait(ctx) != nil {
				return nil
			}
			continue
		}
		wait.Reset()
		var failed error
		messages.Each(piece[:n], func(f frame.Frame) {
			if err := to.Add(f.Record(time.Time{})); err != nil && !errors.Is(err, ErrFull) {
				failed = err
			}
		})
		if failed != nil {
			return failed
		}
	}
}
