package node

import (
	"context"
	"net/http"

	"weir/app"
	"weir/client/api"
	"weir/node/authn"
	"weir/node/evidence"
	"weir/node/session"
	"weir/stream/catalog"
	"weir/stream/plan"
	"weir/stream/value"
)

// Restricting implements sql.RowSecurity. Like privileges, the newest policies apply to past
// states in addition to their own.
func (s *state) Restricting(relation uint32, role string) *catalog.Relation {
	return s.Snapshot.Restricting(s.app.Snapshot(), relation, role)
}

// Past implements statement.PastState.
func (s *state) Past() bool { return s.past }

// Restricting implements sql.RowSecurity.
func (t *txnState) Restricting(relation uint32, role string) *catalog.Relation {
	return t.Txn.Restricting(relation, role)
}

// proveQuery checks what the proof of a query would reveal to the caller, and makes it.
func (b *backend) proveQuery(ctx context.Context, q *session.Query, text string) ([]byte, error) {
	at, own := q.State.(*state), evidence.OwnKeys{}
	for _, read := range plan.Readings(q.Plan) {
		if read.Policies == "" {
			continue
		}
		if read.By != "" && read.By != authn.CallerOf(ctx).Role {
			return nil, &api.Error{
				SQLState: "42501", Message: "a view whose owner is restricted by policies cannot be proven",
			}
		}
		key, err := authn.OwnKey(ctx, at, at.Catalog().ByID(read.Relation))
		if err != nil {
			return nil, err
		}
		own[read.Relation] = key
	}
	others := &plan.UnionAll{}
	for _, id := range plan.Inputs(q.Plan) {
		if _, blinded := own[id]; !blinded {
			others.Inputs = append(others.Inputs, &plan.Scan{Relation: id})
		}
	}
	if err := authn.MayProve(ctx, at, others); err != nil {
		return nil, err
	}
	if len(own) > 0 {
		return b.prover.ProveOwn(ctx, at.Snapshot, q.Select, text, own)
	}
	return b.prover.Prove(ctx, at.Snapshot, q.Select, text)
}

// ownKey is ranges.Server.OwnKey.
func (b *backend) ownKey(
	r *http.Request, at *app.Snapshot, def *catalog.Relation,
) (value.Datum, error) {
	key, err := authn.OwnKey(r.Context(), &state{Snapshot: at, app: b.app}, def)
	return key, apiError(err)
}
