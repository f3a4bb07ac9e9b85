package consensus

import (
	"context"
	"sync"
	"time"

	cfg "github.com/cometbft/cometbft/config"
	"github.com/cometbft/cometbft/node"
	"github.com/cometbft/cometbft/p2p"
	ssproto "github.com/cometbft/cometbft/proto/tendermint/statesync"
)

// A network sleeps while no node has clients and nothing is due: its empty blocks are then further
// apart. This affects only when a node starts a round, never what it accepts.
//
// The time of a block is that of the votes for the block before, so the block that ends a sleep has
// an outdated time. It is proposed without transactions, and clients wait for the next one.

// Timed is an application that knows when block time will next change its state.
type Timed interface {
	// QuietFor returns a duration from now, at most limit, in which empty blocks would change nothing.
	QuietFor(now time.Time, limit time.Duration) time.Duration
}

const (
	// maxSleep is the longest gap between empty blocks. Block time lags by up to twice as much, which
	// must stay below the 30 s of the alert for a halted network.
	maxSleep = 12 * time.Second
	// awakeFor is how long a network stays awake after a request. It outlasts the lease of an advisory
	// lock, whose end changes no state.
	awakeFor = 90 * time.Second
	// announceEvery is the least interval between a node's wake messages, its own or forwarded.
	announceEvery = 10 * time.Second
	// wakeWait bounds the wait for a current block time, in case the network has halted in its sleep.
	wakeWait = 10 * time.Second
	// askDivisor bounds the share of its time that a node spends to learn that it cannot sleep.
	askDivisor = 50

	wakeChannel = byte(0x5c)
)

// sleeper decides when a node sleeps, and is the reactor through which nodes wake each other.
type sleeper struct {
	p2p.BaseReactor
	live     *cfg.ConsensusConfig // see pacemaker
	interval time.Duration        // between the empty blocks of a network that is awake

	quietFor   func(now time.Time, limit time.Duration) time.Duration // nil if the node never sleeps
	needed     func() bool                                            // the node needs blocks
	startRound func()                                                 // must not wait
	announce   func()                                                 // must not wait
	due        func(time.Time)                                        // is told when a block is due

	mu         sync.Mutex
	awakeUntil time.Time
	announced  time.Time
	askAfter   time.Time     // quietFor is not called before
	timer      *time.Timer   // the next step of a height that may sleep; nil in other heights
	overslept  bool          // this height has lasted longer than interval
	current    chan struct{} // closed when block time is current again; nil while it is
	waitUntil  time.Time     // clients wait for current until then
}

// installSleeper must be called before the node starts.
func (n *Node) installSleeper(app any) {
	sw, conf := n.node.Switch(), n.node.Config().Consensus
	s := &sleeper{
		live: conf, interval: conf.CreateEmptyBlocksInterval, due: n.book.expect,
		awakeUntil: time.Now().Add(awakeFor), announce: func() { sw.BroadcastAsync(wakeMessage) },
	}
	s.BaseReactor = *p2p.NewBaseReactor("Wake", s)
	// CometBFT starts a round when its mempool signals transactions.
	signal := *privateField(n.node.Mempool(), "txsAvailable").(*chan struct{})
	s.startRound = func() {
		select {
		case signal <- struct{}{}:
		default:
		}
	}
	s.needed = func() bool {
		needed := conf.CreateEmptyBlocks || n.CatchingUp()
		for _, p := range sw.Peers().Copy() { // an earlier release cannot wake the network
			info, _ := p.NodeInfo().(p2p.DefaultNodeInfo)
			needed = needed || !info.HasChannel(wakeChannel)
		}
		return needed
	}
	if timed, ok := app.(Timed); ok && s.interval > 0 && s.interval < maxSleep {
		s.quietFor = func(now time.Time, limit time.Duration) (d time.Duration) {
			n.unlessStopping(func() { d = timed.QuietFor(now, limit) })
			return d
		}
	}
	n.sleeper = s
	node.CustomReactors(map[string]p2p.Reactor{"WAKE": s})(n.node)
}

// Wake keeps the network awake for a client. If it was asleep, Wake waits briefly for a block with
// a current time.
func (n *Node) Wake(ctx context.Context) { n.sleeper.wake(ctx) }

func (s *sleeper) wake(ctx context.Context) {
	s.mu.Lock()
	s.demand()
	current, until := s.current, s.waitUntil
	s.mu.Unlock()
	if current != nil {
		select {
		case <-current:
		case <-ctx.Done():
		case <-time.After(time.Until(until)):
		}
	}
}

// demand keeps this node and its peers awake. s.mu must be held.
func (s *sleeper) demand() {
	now := time.Now()
	s.stayAwake(now)
	if now.Sub(s.announced) >= announceEvery {
		s.announced = now
		s.announce()
	}
}

// stayAwake is demand for this node only.
func (s *sleeper) stayAwake(now time.Time) {
	if !now.Before(s.awakeUntil) {
		s.waitUntil = now.Add(wakeWait)
	}
	s.awakeUntil = now.Add(awakeFor)
	if s.timer != nil {
		s.endSleep()
	}
}

// endSleep starts the round of a height that may sleep. s.mu must be held.
func (s *sleeper) endSleep() {
	s.cancelTimer()
	s.startRound()
}

func (s *sleeper) cancelTimer() {
	if s.timer != nil {
		s.timer.Stop()
		s.timer = nil
		s.due(time.Now())
	}
}

// outdated reports whether a block that is proposed now would have an outdated time.
func (s *sleeper) outdated() bool {
	s.mu.Lock()
	defer s.mu.Unlock()
	return s.overslept
}

// committed plans the next height. active means that all nodes have reason to stay awake.
func (s *sleeper) committed(active bool) {
	needed, now := s.needed(), time.Now()
	s.mu.Lock()
	defer s.mu.Unlock()
	s.cancelTimer()
	if needed {
		s.demand()
	} else if active {
		s.stayAwake(now)
	}
	outdated := s.overslept
	if s.overslept = false; !outdated && s.current != nil {
		close(s.current)
		s.current = nil
	}
	if s.quietFor == nil {
		return
	}
	if now.Before(s.awakeUntil) || now.Before(s.askAfter) {
		if s.live.CreateEmptyBlocksInterval = s.interval; outdated {
			s.startRound()
		}
		return
	}
	s.live.CreateEmptyBlocksInterval = maxSleep + s.interval // the timer comes first
	s.after(0, func() { s.plan(now) })
}

// after calls step with s.mu held, unless the timer is cancelled first. s.mu must be held.
func (s *sleeper) after(d time.Duration, step func()) {
	var timer *time.Timer
	timer = time.AfterFunc(d, func() {
		s.mu.Lock()
		defer s.mu.Unlock()
		if s.timer == timer {
			step()
		}
	})
	s.timer = timer
}

// plan asks the application how long the height that began at a time may sleep. It releases s.mu
// meanwhile.
func (s *sleeper) plan(began time.Time) {
	timer := s.timer
	s.mu.Unlock()
	end := began.Add(s.quietFor(began, maxSleep))
	s.mu.Lock()
	if s.timer != timer {
		return
	}
	usual := began.Add(s.interval)
	if !end.After(usual) {
		s.askAfter = began.Add(askDivisor * time.Since(began))
		s.after(time.Until(usual), s.endSleep)
		return
	}
	s.due(end)
	s.after(time.Until(usual), func() {
		if s.overslept = true; s.current == nil {
			s.current = make(chan struct{})
		}
		s.after(time.Until(end), s.endSleep)
	})
}

// wakeMessage reuses a message of state sync that has no fields.
var wakeMessage = p2p.Envelope{ChannelID: wakeChannel, Message: &ssproto.SnapshotsRequest{}}

// GetChannels implements p2p.Reactor.
func (*sleeper) GetChannels() []*p2p.ChannelDescriptor {
	return []*p2p.ChannelDescriptor{{
		ID: wakeChannel, Priority: 10, SendQueueCapacity: 1, RecvBufferCapacity: 64,
		RecvMessageCapacity: 64, MessageType: &ssproto.Message{},
	}}
}

// AddPeer implements p2p.Reactor.
func (s *sleeper) AddPeer(peer p2p.Peer) {
	s.mu.Lock()
	defer s.mu.Unlock()
	if time.Now().Before(s.awakeUntil) {
		peer.TrySend(wakeMessage)
	}
}

// Receive implements p2p.Reactor.
func (s *sleeper) Receive(p2p.Envelope) {
	s.mu.Lock()
	defer s.mu.Unlock()
	s.demand()
}
