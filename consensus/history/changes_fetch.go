package history

import (
	"bytes"
	"context"
	"encoding/binary"
	"errors"
	"fmt"

	"weir/ledger/wire"
)

// A response with changes has the height up to which its sender knows them, as a u64, and then each
// change as a blob, in ascending order. It has no change only if there is none up to that height.

// changes returns the response to a request for the changes above a height.
func (r *Reactor) changes(above int64) []byte {
	defer func() { _ = recover() }() // as in headers
	if r.Store.Advance(r.Window.Blocks.Height()) != nil {
		return nil
	}
	return r.Store.encodeChanges(above, batchBytes)
}

// encodeChanges adds changes until the response has limit bytes. It returns nil if the store does
// not reach back to the height.
func (t *Store) encodeChanges(above int64, limit int) []byte {
	t.mu.Lock()
	defer t.mu.Unlock()
	if above < t.from || above >= t.to {
		return nil
	}
	it, err := t.db.Iterator(transitionKey(above+1), transitionKey(t.to+1))
	if err != nil {
		return nil
	}
	defer it.Close()
	b := binary.BigEndian.AppendUint64(nil, uint64(t.to))
	for ; it.Valid() && len(b) < limit; it.Next() {
		b = wire.AppendBlob(b, it.Value())
	}
	if it.Error() != nil {
		return nil
	}
	return b
}

// FillChanges fetches the changes of the validator set from before the store's first height.
// genesis is the hash of the first set. The store must cover at least one height.
func (r *Reactor) FillChanges(ctx context.Context, genesis []byte) error {
	r.fetchMu.Lock()
	defer r.fetchMu.Unlock()
	start := Changes{From: r.Window.Initial, To: r.Window.Initial, Set: genesis}
	for _, p := range r.Switch.Peers().Copy() {
		err := r.Store.fillChanges(r.Chain, start, func(above int64) ([]byte, error) {
			return r.request(ctx, p, above, formatChanges)
		})
		if err == nil || ctx.Err() != nil {
			return err
		}
		if !errors.Is(err, errMissing) {
			r.Logger.Error("failed to fetch valid changes of the validators from a peer", "peer", p.ID(),
				"err", err)
		}
	}
	return errors.New("no peer has supplied the earlier ones")
}

// fillChanges extends c with responses until it reaches the store's first height, and stores it if
// it ends with the validators that this node has seen there.
func (t *Store) fillChanges(
	chainID string, c Changes, ask func(above int64) ([]byte, error),
) error {
	own, err := t.Changes()
	if err != nil || own.From <= c.From {
		return err
	}
	firstSet := own.Set
	if len(own.List) > 0 {
		first, err := DecodeTransition(own.List[0].Bytes)
		if err != nil {
			return err
		}
		firstSet = first.Before.ValidatorsHash
	}
	for c.To < own.From {
		response, err := ask(c.To)
		if err == nil {
			err = c.extend(chainID, response, own.From)
		}
		if err != nil {
			return err
		}
	}
	if !bytes.Equal(c.Set, firstSet) {
		return fmt.Errorf("the changes do not lead to the validators of height %d", own.From)
	}
	return t.Add(&c)
}

// extend verifies and appends the changes of a response, up to the height end. It raises c.To or
// fails.
func (c *Changes) extend(chainID string, response []byte, end int64) error {
	r := wire.NewReader(response)
	if known := r.I64(); known < end {
		return errMissing
	}
	if r.Len() == 0 {
		c.To = end
	}
	for r.Len() > 0 {
		encoded := r.Blob(maxResponse, "a change")
		t, err := verifyTransition(chainID, encoded)
		switch {
		case err != nil:
			return err
		case t.First.Height > end:
			c.To = end
			return nil
		case t.First.Height <= c.To || !bytes.Equal(t.Before.ValidatorsHash, c.Set):
			return fmt.Errorf("the change at height %d does not follow the one before", t.First.Height)
		}
		c.To, c.Set = t.First.Height, t.First.ValidatorsHash
		c.List = append(c.List, Change{c.To, encoded})
	}
	return nil
}
