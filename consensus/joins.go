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

// Times of a join.
const (
	joinLook   = time.Second     // between two looks at how it goes
	joinSay    = time.Minute     // between two lines of the log that say the same
	joinStands = 3 * time.Minute // without a chunk, before the offers are taken for new ones
)

// joinSnapshot is how long peers have to offer a snapshot before blocks are taken instead. Tests
// change it.
var joinSnapshot = 15 * time.Second

// joining watches the state sync of a node until that has its state.
type joining struct {
	*Node
	headers *headersSource
	app     *fetchApp
	log     *slog.Logger
	begin   time.Time
}

// watch says what the join waits for, and takes blocks where no peer has a snapshot.
func (j *joining) watch() {
	said, when := "", time.Time{}
	for !j.fetch.ended.Load() {
		select {
		case <-j.node.Quit():
			return
		case <-time.After(joinLook):
		}
		if text := j.waits(); text != "" && (text != said || time.Since(when) > joinSay) {
			j.log.Warn("joining: waiting for " + text)
			said, when = text, time.Now()
		}
		if j.node.Switch().Peers().Size() == 0 { // nobody could offer one
			j.begin = time.Now()
		}
		moved := time.Unix(0, j.fetch.moved.Load())
		if j.fetch.offered.Load() && time.Since(moved) > joinStands && j.headers.Waits() == "" {
			j.fetch.round.Add(1)
			j.fetch.moved.Store(time.Now().UnixNano())
		}
		if !j.fetch.offered.Load() && time.Since(j.begin) > joinSnapshot && j.headers.AllBlocks() {
			if err := j.byBlocks(); err != nil {
				j.alarm.Raise(fmt.Errorf("consensus: joining by blocks: %w", err))
				return
			}
		}
	}
}

// waits says what the join waits for, empty when it goes on.
func (j *joining) waits() string {
	switch text := j.headers.Waits(); {
	case text != "":
		return text
	case j.fetch.ended.Load():
		return ""
	case j.node.Switch().Peers().Size() == 0:
		return "a peer: none of persistent_peers in config.toml is connected. Do they let this node in?"
	case !j.fetch.offered.Load():
		return "a snapshot: no peer has one yet"
	case j.fetch.now.Load() == nil:
		return "a snapshot that can be verified"
	}
	return ""
}

// joining is how far the join has come, zero when there is none.
func (n *Node) joining() Joining {
	j := n.fetch.standing()
	if n.join != nil {
		j.Waits = n.join.waits()
	}
	if text := n.past.Waits(); text != "" {
		j.Waits = text
	}
	return j
}

// byBlocks gives up state sync and executes all blocks of the chain, as a node does that never had
// it set. The application has to be empty.
func (j *joining) byBlocks() error {
	genesis := j.node.GenesisDoc()
	info, err := j.node.ProxyApp().Query().Info(j.headers.Context(), proxy.RequestInfo)
	if err != nil || info.LastBlockHeight > 0 || genesis.InitialHeight != 1 {
		return err
	}
	j.app.offer.Lock() // a snapshot that is accepted in this moment wins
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
