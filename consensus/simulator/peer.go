package simulator

import (
	"fmt"
	"net"
	"runtime"
	"runtime/debug"
	"slices"
	"sync"

	"github.com/cometbft/cometbft/p2p"
	"github.com/cometbft/cometbft/p2p/mock"
	ssproto "github.com/cometbft/cometbft/proto/tendermint/statesync"
	"github.com/cosmos/gogoproto/proto"
)

// Packet is an encoded message of a reactor.
type Packet struct {
	Channel byte
	Bytes   []byte
	// Kind is the type of the message, such as "blocksync.BlockResponse". Weir's own channels share
	// one type, so theirs is the channel and the format, such as "5a/2".
	Kind string
}

// Conn is a machine's end of a connection. It takes the place of CometBFT's peer, whose encoding
// and decoding it repeats, without the encryption and multiplexing.
type Conn struct {
	*mock.Peer
	machine *Machine
	info    p2p.NodeInfo
	send    func(Packet)
	values  sync.Map
}

// Connect adds another machine as a peer. Both must have reactors, and each needs its own end.
// send is called from many goroutines, and must not wait.
func (m *Machine) Connect(other *Machine, send func(Packet)) *Conn {
	c := &Conn{
		Peer: mock.NewPeer(net.IPv4zero), machine: m, info: other.Comet.NodeInfo(), send: send,
	}
	sw := m.Comet.Switch().(*p2p.Switch)
	reactors := m.Reactors()
	for _, r := range reactors {
		r.InitPeer(c)
	}
	p2p.AddPeerToSwitchPeerSet(sw, c)
	for _, r := range reactors {
		r.AddPeer(c)
	}
	return c
}

// Disconnect removes the peer, unless a reactor has done so already.
func (c *Conn) Disconnect() { c.machine.Comet.Switch().StopPeerForError(c, net.ErrClosed) }

// Receive passes a packet to its reactor, and may wait for it. As in CometBFT, a panic ends the
// connection. One of the Go runtime is also returned, since a reactor may have held a lock.
func (c *Conn) Receive(p Packet) (bug error) {
	sw := c.machine.Comet.Switch().(*p2p.Switch)
	defer func() {
		reason := recover()
		if _, ok := reason.(runtime.Error); ok {
			bug = fmt.Errorf("%v at the message %x on channel %x\n%s", reason, p.Bytes, p.Channel,
				debug.Stack())
		}
		if reason != nil {
			sw.StopPeerForError(c, reason)
		}
	}()
	reactor, m := c.machine.Channel(p.Channel)
	var err error
	if filter, ok := reactor.(p2p.MsgBytesFilter); ok {
		err = filter.FilterMsgBytes(p.Channel, c, p.Bytes)
	}
	if err == nil {
		err = proto.Unmarshal(p.Bytes, m)
	}
	if wrapper, ok := m.(p2p.Unwrapper); ok && err == nil {
		m, err = wrapper.Unwrap()
	}
	if err != nil {
		sw.StopPeerForError(c, err)
		return nil
	}
	reactor.Receive(p2p.Envelope{ChannelID: p.Channel, Src: c, Message: m})
	return nil
}

// Send implements p2p.Peer.
func (c *Conn) Send(e p2p.Envelope) bool {
	if !c.IsRunning() || !slices.Contains(c.info.(p2p.DefaultNodeInfo).Channels, e.ChannelID) {
		return false
	}
	m, kind := e.Message, fmt.Sprintf("%T", e.Message)[1:]
	if own, ok := m.(*ssproto.ChunkResponse); ok {
		kind = fmt.Sprintf("%x/%d", e.ChannelID, own.Format)
	}
	if wrapper, ok := m.(p2p.Wrapper); ok {
		m = wrapper.Wrap()
	}
	b, err := proto.Marshal(m)
	if err == nil {
		c.send(Packet{e.ChannelID, b, kind})
	}
	return err == nil
}

// TrySend implements p2p.Peer.
func (c *Conn) TrySend(e p2p.Envelope) bool { return c.Send(e) }

// ID implements p2p.Peer.
func (c *Conn) ID() p2p.ID { return c.info.ID() }

// NodeInfo implements p2p.Peer.
func (c *Conn) NodeInfo() p2p.NodeInfo { return c.info }

// Get implements p2p.Peer.
func (c *Conn) Get(key string) any {
	v, _ := c.values.Load(key)
	return v
}

// Set implements p2p.Peer.
func (c *Conn) Set(key string, v any) { c.values.Store(key, v) }
