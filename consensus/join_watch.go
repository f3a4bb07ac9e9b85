package consensus

import (
	"errors"
	"fmt"
	"log/slog"
	"time"

	cs "github.com/cometbft/cometbft/consensus"
	"github.com/cometbft/cometbft/proxy"
	sm "github.com/cometbft/cometbft/state"
)

// Intervals for supervising a join.
const (
	joinPollInterval = time.Second     // between progress checks
	joinLogInterval  = time.Minute     // between identical log messages
	joinStallTimeout = 3 * time.Minute // without a chunk, before old offers count as new
)

// joinSnapshot is how long a joining node waits for a snapshot offer before it falls back on block
// sync. It is a variable for tests.
var joinSnapshot = 15 * time.Second

// joining supervises a node's state sync until the node has a state.
type joining struct {
	*Node
	headers *headerSource
	app     *fetchApp
	log     *slog.Logger
	begin   time.Time
}

// watch logs what the join is waiting for, abandons a snapshot that the peers have withdrawn, and
// falls back on block sync if no peer offers any.
func (j *joining) watch() {
	logged, when := "", time.Time{}
	for !j.fetch.ended.Load() {
		select {
		case <-j.node.Quit():
			return
		case <-time.After(joinPollInterval):
		}
		if text := j.waitingFor(); text != "" && (text != logged || time.Since(when) > joinLogInterval) {
			j.log.Warn("joining: waiting for " + text)
			logged, when = text, time.Now()
		}
		if j.node.Switch().Peers().Size() == 0 { // without peers there can be no offer
			j.begin = time.Now()
		}
		j.fetch.pollOffers(j.node.Switch())
		moved := time.Unix(0, j.fetch.moved.Load())
		if j.fetch.offered.Load() && time.Since(moved) > joinStallTimeout &&
			j.headers.WaitingFor() == "" {
			j.fetch.round.Add(1)
			j.fetch.moved.Store(time.Now().UnixNano())
		}
		if !j.fetch.offered.Load() && time.Since(j.begin) > joinSnapshot && j.headers.AllBlocks() {
			var err error
			if j.unlessStopping(func() { err = j.switchToBlockSync() }); err != nil {
				j.alarm.Raise(fmt.Errorf("consensus: joining by blocks: %w", err))
				return
			}
		}
	}
}

// waitingFor describes what the join is waiting for, or returns "" if it is making progress.
func (j *joining) waitingFor() string {
	switch text := j.headers.WaitingFor(); {
	case text != "":
		return text
	case j.fetch.ended.Load():
		return ""
	case j.node.Switch().Peers().Size() == 0:
		return "a peer: none of persistent_peers in config.toml is connected. Do they allow this node?"
	case !j.fetch.offered.Load():
		return "a snapshot: no peer has one yet"
	case j.fetch.now.Load() == nil:
		return "a snapshot that can be verified"
	}
	return ""
}

// joining returns the progress of the join, or the zero value if the node is not joining.
func (n *Node) joining() Joining {
	j := n.fetch.standing()
	if n.join != nil {
		j.Waits = n.join.waitingFor()
	}
	if text := n.past.WaitingFor(); text != "" {
		j.Waits = text
	}
	return j
}

// switchToBlockSync abandons state sync and executes the chain from genesis, as if state sync had
// never been enabled. It does nothing unless the application is empty.
func (j *joining) switchToBlockSync() error {
	genesis := j.node.GenesisDoc()
	info, err := j.node.ProxyApp().Query().Info(j.headers.Context(), proxy.RequestInfo)
	if err != nil || info.LastBlockHeight > 0 || genesis.InitialHeight != 1 {
		return err
	}
	j.app.offer.Lock() // a snapshot that is accepted concurrently takes precedence
	taken := j.fetch.now.Load() != nil
	if !taken {
		j.fetch.ended.Store(true)
	}
	j.app.offer.Unlock()
	if taken {
		return nil
	}
	j.log.Info("no peer has a snapshot yet: fetching and executing all blocks")
	st, err := sm.MakeGenesisState(genesis)
	if err != nil {
		return err
	}
	h := cs.NewHandshaker(j.states, st, j.node.BlockStore(), genesis)
	h.SetEventBus(j.node.EventBus())
	if err := h.Handshake(j.node.ProxyApp()); err != nil {
		return err
	}
	if st, err = j.states.Load(); err != nil {
		return err
	}
	r, _ := j.node.Switch().Reactor("BLOCKSYNC")
	blocks, ok := r.(interface{ Enable(sm.State) error })
	if !ok {
		return errors.New("CometBFT's block sync cannot be started")
	}
	return blocks.Enable(st)
}
