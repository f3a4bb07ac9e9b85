package abcisim

import (
	"bytes"
	"context"
	"errors"
	"fmt"

	abci "github.com/cometbft/cometbft/abci/types"
	"github.com/cometbft/cometbft/types"
)

// check compares a replica's execution of a block with that of a reference node, which never
// crashes.
func (c *cluster) check(e execution) error {
	if e.request.Height > int64(len(c.chain)) {
		if err := c.extend(e.request); err != nil {
			return err
		}
	}
	switch want := c.chain[e.request.Height-1]; {
	case !bytes.Equal(e.request.Hash, want.request.Hash):
		return fmt.Errorf("fork: block %X, but %X was committed", e.request.Hash, want.request.Hash)
	case agreedPart(e.response) != agreedPart(want.response):
		return fmt.Errorf("the outcome is %s, but the reference has %s", agreedPart(e.response),
			agreedPart(want.response))
	}
	return nil
}

func agreedPart(r *abci.ResponseFinalizeBlock) string {
	return fmt.Sprintf("app hash %X, results %X, %v", r.AppHash, types.NewResults(r.TxResults).Hash(),
		&abci.ResponseFinalizeBlock{
			ValidatorUpdates: r.ValidatorUpdates, ConsensusParamUpdates: r.ConsensusParamUpdates,
		})
}

// extend executes a new block on the reference node, and checks the state after it.
func (c *cluster) extend(request *abci.RequestFinalizeBlock) error {
	n := c.nodes[0]
	response, err := n.app.FinalizeBlock(context.Background(), request)
	if err == nil {
		_, err = n.app.Commit(context.Background(), nil)
	}
	if err != nil {
		return err
	}
	c.chain = append(c.chain, execution{request, response})
	c.logf("block %d is %X, with %d transactions", request.Height, request.Hash, len(request.Txs))
	c.counts["blocks"]++
	c.counts["equivocations"] += len(request.Misbehavior)
	c.counts["changes of validators"] += min(1, len(response.ValidatorUpdates))
	c.counts["later rounds"] += min(1, int(request.DecidedLastCommit.Round))
	c.counts["upgrades"] += int(n.app.NextVersion() - n.rules)
	n.rules = n.app.NextVersion()
	for i, raw := range request.Txs {
		result := response.TxResults[i]
		if c.world.settled(raw, result.Code == 0); result.Code != 0 {
			c.logf("rejected: %.200s", result.Log)
			continue
		}
		c.counts["transactions"]++
		if done, ok := c.increments[string(raw)]; ok && !done {
			c.increments[string(raw)], c.counter = true, c.counter+1
		}
	}
	snap := n.app.Snapshot()
	return errors.Join(c.checkEvidence(request), c.checkCounter(), c.checkViews(), checkIndexes(snap),
		checkNames(snap), checkStored(snap))
}

// checkEvidence checks that no loss of power has made an honest validator sign twice.
func (c *cluster) checkEvidence(block *abci.RequestFinalizeBlock) error {
	for _, m := range block.Misbehavior {
		for _, r := range c.replicas {
			if !r.twin && r.name == c.council.names[fmt.Sprintf("%X", m.Validator.Address)] {
				return fmt.Errorf("%s has signed twice at height %d", r.name, m.Height)
			}
		}
	}
	return nil
}

// checkCounter checks that each acknowledged increment has been applied exactly once.
func (c *cluster) checkCounter() error {
	if len(c.world.setup) > 0 {
		return nil
	}
	snap := c.nodes[0].app.Snapshot()
	rows, err := contents(snap, snap.Catalog.Lookup("counter"))
	if err == nil && (len(rows) != 1 || rows[0].Vals[1].I != c.counter) {
		err = fmt.Errorf("the counter is %v after %d increments", visible(rows), c.counter)
	}
	return err
}
