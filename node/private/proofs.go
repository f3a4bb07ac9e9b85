package private

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"
	"time"

	abci "github.com/cometbft/cometbft/abci/types"
	"github.com/cometbft/cometbft/types"

	"weir/app"
	"weir/client/api"
	"weir/consensus"
)

// This file answers what provers and submitters would ask of CometBFT's stores.

// signatureWait is how long a proof waits for the members' signatures.
const signatureWait = 10 * time.Second

// Signed is a chain with a rule for when a header has enough signatures.
type Signed struct {
	*Chain
	// Alone is set if those of the node's own organisations suffice, in place of more than two
	// thirds.
	Alone bool
}

// Reach implements evidence.Heights. It returns once a header has enough signatures.
func (s Signed) Reach(ctx context.Context, height int64) error {
	limited, cancel := context.WithTimeout(ctx, signatureWait)
	defer cancel()
	var failure error
	asked := false
	err := s.await(limited, func(at *Position) bool {
		if height > at.Newest {
			return false
		}
		_, failure = s.LightBlock(height)
		_, unsigned := errors.AsType[*api.Error](failure)
		if unsigned && !asked {
			asked = true
			s.wanted.Store(true)
			s.Notify()
		}
		return !unsigned
	})
	if failure != nil && ctx.Err() == nil {
		return failure
	}
	return err
}

// LightBlock returns a header that has enough signatures.
func (s Signed) LightBlock(height int64) (b *types.LightBlock, err error) {
	defer app.Recover(&err)
	b, missing, err := s.lightBlock(&source{Registry: registryOf(s.network.Snapshot())}, height)
	if err != nil {
		return nil, err
	}
	if all := b.ValidatorSet.Size(); 3*len(missing) < all ||
		s.Alone && len(missing) < all && !slices.ContainsFunc(missing, s.network.ActsFor) {
		return b, nil
	}
	return nil, &api.Error{
		SQLState: "55000", Message: fmt.Sprintf("header %d of database %q lacks the signature of %s",
			height, s.db.Name, strings.Join(missing, ", ")),
		Hint: "A proof needs more than two thirds of the members. With --alone, you get one that shows " +
			"only your own word.",
	}
}

// Epoch returns the epoch whose members sign a header.
func (c *Chain) Epoch(height int64) (uint32, error) {
	_, epoch, err := c.blocks.header(height)
	return epoch, err
}

// Status describes the newest header.
func (c *Chain) Status() (consensus.Status, error) {
	at, _ := c.Position()
	st := consensus.Status{Height: at.Newest, CatchingUp: c.CatchingUp()}
	if at.Newest == 0 {
		return st, nil
	}
	h, _, err := c.blocks.header(at.Newest)
	if err == nil {
		st.Hash = h.Hash()
	}
	return st, err
}

// Results implements submit.Chain.
func (c *Chain) Results(height int64) (_ []*abci.ExecTxResult, kept bool, _ error) {
	results, err := c.blocks.results(height)
	if errors.Is(err, errPruned) {
		return nil, false, nil
	}
	return results, err == nil, err
}

// Block implements submit.Chain. It decrypts the transactions again.
func (c *Chain) Block(height int64) (_ *types.Block, err error) {
	defer app.Recover(&err)
	h, _, err := c.blocks.header(height)
	if err != nil {
		return nil, err
	}
	places, err := c.blocks.places(height)
	if err != nil {
		return nil, err
	}
	src, err := newSource(c.network.Snapshot(), c.db.Stream)
	if err != nil {
		return nil, err
	}
	b := &types.Block{Header: *h}
	for _, at := range places {
		if at.Leaf < src.log.Kept().From {
			return nil, fmt.Errorf("block %d: %w", height, errPruned)
		}
		e, err := src.entry(at)
		if err != nil {
			return nil, err
		}
		raw, err := c.key(e.epoch).open(e)
		if err != nil {
			return nil, err
		}
		b.Txs = append(b.Txs, raw)
	}
	return b, nil
}

// BlockTime returns the time of a block in Unix microseconds.
func (c *Chain) BlockTime(height int64) (int64, error) {
	h, _, err := c.blocks.header(height)
	if err != nil {
		return 0, err
	}
	return h.Time.UnixMicro(), nil
}

// Transitions implements evidence.Chain. Old signers do not sign for new ones, so only a
// certificate leads past a change.
func (c *Chain) Transitions(from, to int64) ([]consensus.Transition, error) {
	first, err := c.Epoch(from - 1)
	if err != nil {
		return nil, err
	}
	last, err := c.Epoch(to)
	if err == nil && first != last {
		err = &api.Error{
			SQLState: "55000", Hint: "Trust a newer header.",
			Message: fmt.Sprintf("the signers of database %q have changed since header %d",
				c.db.Name, from-1),
		}
	}
	return nil, err
}
