package serialserver

import (
	"context"
	"errors"
	"net"
	"net/netip"
	"sync"

	"weir/edge/serialport"
	"weir/edge/settings"
)

// DefaultDatagram is the largest UDP payload that fits in an Ethernet frame.
const DefaultDatagram = 1472

// udpEndpoint sends each packet from the device as a datagram, and treats each incoming datagram as
// a request.
type udpEndpoint struct {
	address string
	to      []string
	reply   bool // also send to the most recent sender
	allow   settings.Networks
	packets serialport.Options
}

func parseUDP(at settings.Address, o *settings.OptionReader) Endpoint {
	u := &udpEndpoint{
		address: listenAt(at, o), to: o.List("to"), reply: o.Bool("reply"), allow: o.Allowed(),
		packets: packetOptions(o, DefaultDatagram),
	}
	for _, host := range u.to {
		o.Host(host)
	}
	return u
}

func (u *udpEndpoint) run(ctx context.Context, cfg *Config) error {
	var targets []netip.AddrPort
	for _, host := range u.to {
		at, err := net.ResolveUDPAddr("udp", host)
		if err != nil {
			return err
		}
		targets = append(targets, at.AddrPort())
	}
	var how net.ListenConfig
	socket, err := how.ListenPacket(ctx, "udp", u.address)
	if err != nil {
		return err
	}
	conn := socket.(*net.UDPConn)
	cfg.listens("udp", conn.LocalAddr())
	defer conn.Close()
	client := cfg.Line.Join("udp "+u.address, u.packets)
	defer client.Close()
	defer context.AfterFunc(ctx, func() { conn.Close(); client.Close() })()

	var mu sync.Mutex
	var last netip.AddrPort
	go func() {
		defer conn.Close()
		for {
			p, err := client.Next(ctx)
			if err != nil {
				return
			}
			mu.Lock()
			sender := last
			mu.Unlock()
			for _, at := range targets {
				_, _ = conn.WriteToUDPAddrPort(p.Data, at) // the target need not be listening
			}
			if u.reply && sender.IsValid() {
				_, _ = conn.WriteToUDPAddrPort(p.Data, sender)
			}
		}
	}()
	buf := make([]byte, 64<<10)
	for {
		n, from, err := conn.ReadFromUDPAddrPort(buf)
		if errors.Is(err, net.ErrClosed) {
			return err
		}
		if err != nil || !u.allow.Allows(from.Addr()) {
			continue // an unreachable target, or a sender that is not allowed
		}
		mu.Lock()
		last = from
		mu.Unlock()
		_, _ = client.Write(buf[:n]) // dropped if the port is unavailable, as UDP permits
	}
}
