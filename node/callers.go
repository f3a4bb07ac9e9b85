package node

import (
	"context"
	"net/http"
	"slices"

	"weir/app/auth"
	"weir/app/tx"
	"weir/app/units"
	"weir/client/api"
	"weir/ledger"
	"weir/node/authn"
	"weir/stream/plan"
)

// This file decides what the caller of an HTTP request may learn about relations without a query.

// newest returns the newest state.
func (b *backend) newest() *state {
	return &state{Snapshot: b.app.Snapshot(), app: b.app, key: b.prover.Gateway}
}

// mayReadAt is ranges.Server.MayRead.
func (b *backend) mayReadAt(r *http.Request, at *ledger.Version, relation uint32) (err error) {
	ctx, s := r.Context(), b.newest()
	if at != nil && s.Catalog().ByID(relation) == nil { // dropped: a token names it as it was then
		if s.Snapshot, err = b.app.SnapshotAt(int64(at.Height())); err != nil {
			return apiError(err)
		}
	}
	if err = authn.MayFetch(ctx, s, relation); err == nil && at != nil && at != s.Version {
		err = b.app.MayReadAt(at, authn.Role(ctx), relation)
	}
	return apiError(err)
}

// readsAll is pgcatalog.Source.ReadsAll for the caller.
func readsAll(ctx context.Context, at *state) func(relations []uint32) bool {
	return func(relations []uint32) bool {
		return !slices.ContainsFunc(relations, func(id uint32) bool {
			return authn.MayRead(ctx, at, &plan.Scan{Relation: id}) != nil
		})
	}
}

// seesBlocks reports whether the caller is trusted or an organisation, which receives all blocks.
func (b *backend) seesBlocks(ctx context.Context) bool {
	c, s := authn.CallerOf(ctx), b.app.Snapshot()
	if c.Trusted || s == nil || c.Role == "" || c.Relations != nil || c.Subject != "" {
		return c.Trusted
	}
	m, err := auth.LoadMembership(s.AuthReader(), c.Role)
	return err == nil && m.Org == c.Role
}

// detailOf returns the detail of a rejected transaction. It can contain rows, and the caller may be
// a relay rather than the signer.
func (b *backend) detailOf(ctx context.Context, rej *tx.Reject) string {
	if rej.Example != nil && readsAll(ctx, b.newest())([]uint32{rej.Example.Relation}) {
		return rej.Example.Detail
	}
	if rej.Context != "" || rej.Detail != "" && b.seesBlocks(ctx) {
		return rej.Detail
	}
	return ""
}

// producer is ranges.Server.Producer. A customer is none, since all customers of a role share its
// lanes. Nor is a token that is limited to some relations.
func (b *backend) producer(r *http.Request) string {
	c := authn.CallerOf(r.Context())
	if c.Role == "" || c.Subject != "" || c.Relations != nil {
		return ""
	}
	keys, err := auth.KeysOf(b.app.Snapshot().Reader(units.KindAuth), c.Role)
	if err != nil || len(keys) == 0 {
		return ""
	}
	return c.Role
}

// mayReadHashes returns an error unless the caller may know how many rows a relation has received,
// and the hashes of its batches, which confirm a guess of them.
func (b *backend) mayReadHashes(ctx context.Context, relation uint32) error {
	at := b.newest()
	def := at.Catalog().ByID(relation)
	if b.seesBlocks(ctx) || def != nil && !def.System() && readsAll(ctx, at)([]uint32{relation}) {
		return nil
	}
	return &api.Error{
		Status: http.StatusForbidden, SQLState: "42501",
		Message: "permission denied for the row counts and hashes of this relation",
		Hint: "That needs SELECT on all its rows and columns, which its owner can grant. " +
			"The role of a producer can see that producer's lane without it.",
	}
}
