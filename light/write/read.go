package write

import (
	"cmp"
	"context"

	"weir/app/auth"
	"weir/client/api"
	"weir/light"
	"weir/node/session"
	"weir/node/writepath"
)

// NewReader returns what lets the queries of a light node call routines. These run on this machine,
// and every row that they read is fetched with a proof. It needs no key.
func NewReader() light.Read {
	rules := new(relationCache)
	return func(ctx context.Context, v light.Verified, role string) (_ session.ReadTxn, err error) {
		defer recoverError(&err)
		g, on, err := rules.newBase(ctx, v)
		if err != nil {
			return nil, err
		}
		// A request over HTTP has no role, but may name one. The nodes decide which rows it gets.
		return writepath.BeginRead(on, g.guard, auth.Key{}, cmp.Or(role, api.SearchPathOf(ctx).Role))
	}
}
