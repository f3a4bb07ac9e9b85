package node

import (
	"context"

	"weir/app/auth"
	"weir/node/authn"
	"weir/stream/catalog"
)

// owns reports whether the caller of ctx is trusted, or acts for the owner of a relation. Nobody
// else gets the values of its dropped columns in a proof.
func (n *assembly) owns(ctx context.Context, def *catalog.Relation) bool {
	caller := authn.CallerOf(ctx)
	if caller.Trusted {
		return true
	}
	owns, err := auth.ReadsAsOwner(n.app.Snapshot().AuthReader(), def.Owner, caller.Role)
	return err == nil && owns && caller.Subject == ""
}
