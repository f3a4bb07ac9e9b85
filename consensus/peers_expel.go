package consensus

import (
	"slices"
	"strings"
	"time"

	"github.com/cometbft/cometbft/p2p"
	"github.com/cometbft/cometbft/types"
)

// expelEvery is how long a peer can stay connected after it has lost the right to connect.
const expelEvery = 250 * time.Millisecond

// expelPeers closes the connections of peers that may no longer connect, until the node stops.
// CometBFT asks the application about a peer only when it connects.
func (n *Node) expelPeers(c *Config) {
	tick := time.NewTicker(expelEvery)
	defer tick.Stop()
	for {
		select {
		case <-n.node.Quit():
			return
		case <-tick.C:
		}
		if n.node.ConsensusReactor().WaitSync() { // an old state does not know today's members
			continue
		}
		sw := n.node.Switch()
		var ids []string
		n.unlessStopping(func() { ids = n.expelled(c) })
		for _, id := range ids {
			if peer := sw.Peers().Get(p2p.ID(id)); peer != nil {
				c.Logger.Warn("disconnected a node that no longer belongs to a member", "id", id)
				sw.StopPeerGracefully(peer)
			}
		}
	}
}

// expelled returns the peers to disconnect now. A removed member's validator keeps its power until
// an election, so they stay unless the other connected validators can commit a block.
func (n *Node) expelled(c *Config) []string {
	var peers []string
	for _, p := range n.node.Switch().Peers().Copy() {
		peers = append(peers, string(p.ID()))
	}
	if len(peers) == 0 {
		return nil
	}
	ids, nodes := c.Expelled(slices.Clone(peers))
	if len(ids) == 0 {
		return nil
	}
	remaining := connected(nodes, append(peers, string(n.node.NodeInfo().ID())))
	st, err := n.states.Load()
	if err != nil || !canCommit(st.Validators, remaining) || !canCommit(st.NextValidators, remaining) {
		return nil
	}
	return ids
}

// connected returns the validators whose nodes are among the IDs. Any other may be down, or may run
// on a node that is about to be expelled.
func connected(nodes map[string]string, ids []string) (validators []string) {
	for validator, id := range nodes {
		if slices.Contains(ids, id) {
			validators = append(validators, validator)
		}
	}
	return validators
}

// canCommit reports whether the validators with the addresses have more than two thirds of a set's
// power.
func canCommit(set *types.ValidatorSet, addresses []string) bool {
	var power int64
	for _, v := range set.Validators {
		address := v.Address.String()
		if slices.ContainsFunc(addresses, func(a string) bool { return strings.EqualFold(a, address) }) {
			power += v.VotingPower
		}
	}
	return power > set.TotalVotingPower()*2/3
}
