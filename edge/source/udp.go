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

// udpBufferSize is the requested size of the socket's receive buffer, which holds datagrams while
// the gateway is busy.
const udpBufferSize = 4 << 20

// OpenUDP implements Open for UDP. Each datagram is one record, or several if the frame setting
// specifies a framing such as line.
//
// Senders are never acknowledged. Datagrams that overflow the receive buffer, or arrive while the
// gateway is stopped, are lost without a trace. Those dropped because the spool is full are
// recorded as a gap.
func OpenUDP(
	_ context.Context, s *settings.Source, at settings.Address, env Env,
) (*Instance, error) {
	if err := at.Only(); err != nil {
		return nil, err
	}
	address, err := at.Listen()
	if err != nil {
		return nil, err
	}
	messages, err := NewMessageSplitter(s.Frame)
	if err != nil {
		return nil, err
	}
	return &Instance{Lossy: true, Noisy: true, Receive: func(ctx context.Context, to Receiver) error {
		conn, err := new(net.ListenConfig).ListenPacket(ctx, "udp", address)
		if err != nil {
			return err
		}
		defer context.AfterFunc(ctx, func() { _ = conn.Close() })()
		defer conn.Close()
		if err := conn.(*net.UDPConn).SetReadBuffer(udpBufferSize); err != nil {
			env.Log("cannot enlarge the receive buffer for datagrams: %v", err)
		}
		return receiveDatagrams(ctx, conn, to, messages, env)
	}}, nil
}

func receiveDatagrams(
	ctx context.Context, conn net.PacketConn, to Receiver, messages MessageSplitter,
	env Env,
) error {
	wait, buf := backoff.New(), make([]byte, frame.MaxFrame)
	for {
		n, _, err := conn.ReadFrom(buf)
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
		messages.Each(buf[:n], func(f frame.Frame) {
			if err := to.Add(f.Record(time.Time{})); err != nil && !errors.Is(err, ErrFull) {
				failed = err
			}
		})
		if failed != nil {
			return failed
		}
	}
}
