package abcisim

import (
	"bytes"
	"cmp"
	"context"
	"errors"
	"fmt"
	"slices"

	abci "github.com/cometbft/cometbft/abci/types"
	"github.com/cometbft/cometbft/types"

	"weir/app/tx"
	"weir/stream/value"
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
	c.chain = append(c.chain, execution{request: request, response: response})
	c.logf("block %d is %X, with %d transactions", request.Height, request.Hash, len(request.Txs))
	c.counts["blocks"]++
	c.counts["equivocations"] += len(request.Misbehavior)
	c.counts["changes of validators"] += min(1, len(response.ValidatorUpdates))
	c.counts["later rounds"] += min(1, int(request.DecidedLastCommit.Round))
	c.counts["upgrades"] += int(n.app.NextVersion() - n.rules)
	n.rules = n.app.NextVersion()
	for i, raw := range request.Txs {
		c.logOperations(raw)
		result := response.TxResults[i]
		if c.world.settled(raw, result.Code == 0); result.Code != 0 {
			c.logf("rejected: %.200s", result.Log)
			continue
		}
		c.counts["transactions"]++
		if effect := c.effects[string(raw)]; effect != nil {
			effect()
			delete(c.effects, string(raw))
		}
	}
	if err := c.feeds.look(); err != nil {
		return err
	}
	snap := n.app.Snapshot()
	return errors.Join(c.checkEvidence(request), c.checkAudited(), c.checkViews(), c.checkLinks(),
		checkConstraints(c.feeds.heights[request.Height-1]), checkIndexes(snap), checkNames(snap),
		checkStored(snap))
}

func (c *cluster) logOperations(raw []byte) {
	if !*clusterLog {
		return
	}
	if t, err := tx.Decode(raw, c.nodes[0].app.Snapshot().TxLimits()); err == nil {
		c.logf("executes %.400s", fmt.Sprint(t.Header.GetOperations()))
	}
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

// rowsAt returns the rows that a relation had at a height, those of a stream in order.
func (c *cluster) rowsAt(height int64, name string) [][]value.Datum {
	def := c.nodes[0].app.Snapshot().Catalog.Lookup(name)
	seen := c.feeds.heights[height-1][def.ID]
	if seen == nil {
		return nil
	}
	if at := offsetColumn(def); at >= 0 {
		slices.SortFunc(seen.rows, func(a, b []value.Datum) int { return cmp.Compare(a[at].I, b[at].I) })
	}
	return seen.rows
}

// checkAudited checks that each acknowledged write has been applied exactly once and as a whole,
// and no other.
func (c *cluster) checkAudited() error {
	if len(c.world.setup) > 0 {
		return nil
	}
	height := int64(len(c.chain))
	var events []int64
	for _, row := range c.rowsAt(height, "events") {
		events = append(events, row[0].I)
	}
	counter := c.rowsAt(height, "counter")[0][1].I
	if !slices.Equal(events, c.events) || counter != int64(len(events)) {
		return fmt.Errorf("the counter is %d and the events are %v, but %v were acknowledged", counter,
			events, c.events)
	}
	sum := int64(0)
	for _, row := range c.rowsAt(height, "accounts") {
		if sum += row[1].I; row[2].I != c.generation {
			return fmt.Errorf("an account is %s after %d large changes", printRow(row), c.generation)
		}
	}
	if sum != accounts*balance {
		return fmt.Errorf("the balances add up to %d", sum)
	}
	return nil
}
