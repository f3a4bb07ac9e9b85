package subscribe

import (
	"context"
	"errors"
	"fmt"

	"weir/node/pgwire"
	"weir/node/session"
)

// StateAt returns the state at which a changefeed starts: the state at height, or the newest state
// if height is negative. A client that comes from another node may be ahead of this one, so StateAt
// waits for a height in the near future.
func StateAt(ctx context.Context, node session.Node, height int64) (session.State, error) {
	now, err := node.Newest(ctx, 0)
	if height < 0 || err != nil {
		return now, err
	}
	if height > now.Height() && height <= now.Height()+aheadBlocks {
		short, cancel := context.WithTimeout(ctx, AheadWait)
		defer cancel()
		later, err := node.Newest(short, height)
		switch {
		case ctx.Err() != nil:
			return nil, context.Cause(ctx)
		case err == nil:
			now = later
		case short.Err() == nil:
			return nil, err
		}
	}
	if height > now.Height() {
		return nil, &pgwire.Error{
			SQLState: "55000",
			Message: fmt.Sprintf("block %d has not been committed yet: the newest is %d", height,
				now.Height()),
		}
	}
	s, err := node.At(ctx, height)
	if e, ok := errors.AsType[*pgwire.Error](err); ok && e.SQLState == "22023" {
		return nil, &pgwire.Error{
			SQLState: "55000", Message: e.Message,
			Hint: "Try another node, or start with a snapshot at a newer height.",
		}
	}
	return s, err
}
