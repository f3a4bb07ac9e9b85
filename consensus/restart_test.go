package consensus

import (
	"log/slog"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"github.com/cometbft/cometbft/p2p"
)

// unreachablePeers is a switch that records when it dials or broadcasts, both in vain.
type unreachablePeers struct {
	p2p.Switcher
	began time.Time
	calls []time.Duration
}

func (*unreachablePeers) Peers() p2p.IPeerSet         { return p2p.NewPeerSet() }
func (*unreachablePeers) NodeInfo() p2p.NodeInfo      { return p2p.DefaultNodeInfo{} }
func (*unreachablePeers) IsRunning() bool             { return true }
func (s *unreachablePeers) TryBroadcast(p2p.Envelope) { s.record() }

func (s *unreachablePeers) record() { s.calls = append(s.calls, time.Since(s.began)) }

func (s *unreachablePeers) DialPeerWithAddress(*p2p.NetAddress) error {
	s.record()
	return errClosed
}

// A peer refuses a restarted node until it has noticed the end of the old connection.
func TestRestartedNodeDoesNotWaitSecondsForPeers(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		sw, end := &unreachablePeers{began: time.Now()}, make(chan struct{})
		time.AfterFunc(time.Minute, func() { close(end) })
		redial(sw, strings.Repeat("ab", 20)+"@127.0.0.1:1", nil, slog.New(slog.DiscardHandler), end)
		last := len(sw.calls) - 1
		if sw.calls[2] > 2*time.Second || sw.calls[last]-sw.calls[last-1] < redialEvery {
			t.Errorf("dialled at %v", sw.calls)
		}
	})
}

func TestBlockSyncDoesNotStopAtStaleHeights(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		sw := &unreachablePeers{began: time.Now()}
		pollPeerHeights(sw, func() bool { return time.Since(sw.began) < 4*time.Second }, nil)
		if n := len(sw.calls); n == 0 || sw.calls[n-1] < 3*time.Second || sw.calls[n-1] > 4*time.Second {
			t.Errorf("asked for the peers' heights at %v", sw.calls)
		}
	})
}
