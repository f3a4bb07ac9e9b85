package evidence

import (
	"bytes"
	"context"
	"errors"
	"fmt"

	applink "weir/app/link"
	"weir/client/api"
	"weir/client/verify/comet"
	"weir/consensus"
)

// LinkHeaders returns the headers that take a linked network from its trusted header to the one at
// height, or to the newest if that is 0. If whole is false, they end earlier, and must be imported
// alone: they have too many changes of validators, or contradict the trusted header.
//
// Unlike Way, it needs the trusted header only for the first import, so a link outlasts pruning.
func (p *Prover) LinkHeaders(ctx context.Context, q *applink.Request, height int64) (
	c comet.Chain, whole bool, err error,
) {
	if height == 0 {
		least := max(q.After, p.Initial) + 1
		if q.Anchor {
			least = max(least, q.Trust+1)
		}
		if err := p.Heights.Reach(ctx, least); err != nil {
			return c, false, err
		}
		height = p.App.Snapshot().Height()
	}
	if own, err := p.Chain.LightBlock(q.Trust); err == nil && !bytes.Equal(own.Hash(), q.Hash) {
		return comet.Chain{Final: ConvertSigned(own.SignedHeader)}, false, nil
	}
	if q.Anchor {
		c, err = p.chainFrom(q.Trust, height)
	} else {
		c, err = p.changesSince(q.Trust, height)
	}
	if errors.Is(err, consensus.ErrNoBlock) {
		err = &api.Error{
			SQLState: "55000", Message: fmt.Sprintf("no headers lead from %d to %d here", q.Trust, height),
			Hint: "Ask a node that has run for longer, or trust a newer header with ALTER SERVER.",
		}
	}
	votes := 0
	for i, l := range c.Links { // each change must leave room for a header of its set
		votes += max(len(l.Commit.Signatures), len(l.Next))
		if i > 0 && !l.Long() && (i >= applink.MaxChanges || votes+len(l.Next) > applink.MaxVotes) {
			c.Links, c.Final = c.Links[:i], l.SignedHeader
			return c, false, err
		}
	}
	return c, true, err
}

// SignedHeader returns a header with the signatures that a chain has for it.
func SignedHeader(c Chain, height int64) (comet.SignedHeader, error) {
	b, err := c.LightBlock(height)
	if err != nil {
		return comet.SignedHeader{}, err
	}
	return ConvertSigned(b.SignedHeader), nil
}

// changesSince returns a header with all changes of validators between trust and it.
func (p *Prover) changesSince(trust, height int64) (c comet.Chain, err error) {
	if c, err = p.chainFrom(height, height); err != nil || height <= trust {
		return c, err
	}
	changes, err := p.Chain.Transitions(trust+1, height)
	if err != nil {
		return c, err
	}
	list, err := setChanges(changes)
	for _, s := range list {
		c.Links = append(c.Links, comet.Link{SignedHeader: s.before, Next: s.set})
	}
	return c, err
}
