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

// DefaultDatagram is what fits an Ethernet frame.
const DefaultDatagram = 1472

// datagrams sends each packet of the device as a datagram, and takes each datagram as a request.
type datagrams struct {
	address string
	to      []string
	reply   bool // also to who has sent last
	allow   settings.Networks
	packets serialport.Options
}

func parseUDP(at settings.Address, o *settings.SetQuery) Mode {
	u := &datagrams{
		address: listenAt(at, o), to: o.List("to"), reply: o.Yes("reply"), allow: o.Allowed(),
		packets: packets(o, DefaultDatagram),
	}
	for _, host := range u.to {
		o.Host(host)
	}
	return u
}

func (u *datagrams) run(ctx context.Context, cfg *Config) error {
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
			asker := last
			mu.Unlock()
			for _, at := range targets {
				_, _ = conn.WriteToUDPAddrPort(p.Data, at) // nobody need be there
			}
			if u.reply && asker.IsValid() {
				_, _ = conn.WriteToUDPAddrPort(p.Data, asker)
			}
		}
	}()
	buf := make([]byte, 64<<10)
	for {
		n, from, err := conn.ReadFromUDPAddrPort(buf)
		if errors.Is(err, net.ErrClosed) {
			return err
		}
		if err != nil || !u.allow.Has(from.Addr()) {
			continue // a target that is not there, or a stranger
		}
		mu.Lock()
		last = from
		mu.Unlock()
		_, _ = client.Write(buf[:n]) // a datagram that finds no device is lost, as others are
	}
}
