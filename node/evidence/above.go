package evidence

import (
	"context"
	"errors"
	"fmt"
	"net/http"

	"weir/app"
	"weir/app/headertree"
	"weir/app/units"
	"weir/client/api"
	"weir/client/verify"
	"weir/consensus"
)

// maxBlocksAhead is how far beyond its newest block a node waits for a header. The proof file may
// come from a node that is slightly ahead.
const maxBlocksAhead = 10

// Above proves the header at height from a trust root, so that an existing proof file can be
// verified against that root. It uses the header tree of the newest state if that includes the
// header, and otherwise a chain of validator signatures. The trust root is the header at height
// trust, or genesis if trust is 0.
//
// Errors: *api.Error for headers that this node cannot prove.
func (p *Prover) Above(ctx context.Context, height, trust int64) (b []byte, err error) {
	defer p.explainPruned(&err)
	defer app.Recover(&err)
	if err := p.needsNetwork("renewing a proof"); err != nil {
		return nil, err
	}
	snap := p.App.Snapshot()
	if snap == nil {
		return nil, &api.Error{SQLState: "57P03", Message: "the network has no block yet"}
	}
	if height > snap.Height()+maxBlocksAhead {
		return nil, &api.Error{
			Status: http.StatusNotFound, SQLState: "55000", Hint: "Ask a node that has caught up.",
			Message: fmt.Sprintf("height %d has not been committed yet", height),
		}
	}
	a := &verify.Above{}
	top := height
	tree, err := headerTree(snap)
	if err != nil {
		return nil, err
	}
	if tree != nil && tree.Has(uint64(height)) {
		top = snap.Height() + 1
		if a.Tree, err = p.proveHeader(ctx, snap, tree, height); err != nil {
			return nil, err
		}
	}
	if trust > top {
		return nil, &api.Error{
			SQLState: "22023", Message: fmt.Sprintf(
				"header %d is newer than header %d, at which this proof ends", trust, top),
			Hint: "Trust an older header, or ask again after the next checkpoint.",
		}
	}
	if err := p.Heights.Reach(ctx, top); err != nil {
		return nil, fmt.Errorf("waiting for header %d: %w", top, err)
	}
	if a.Chain, err = p.chainFrom(trust, top); err != nil {
		return nil, err
	}
	return a.Append(nil), nil
}

// headerTree returns the header tree of a state, or nil if it has none.
func headerTree(snap *app.Snapshot) (*headertree.Tree, error) {
	unit, leaf := units.System(units.KindMeta), []byte(nil)
	end := append(append([]byte(nil), units.MetaHeaders...), 0)
	snap.Version.Reader(unit).Scan(units.MetaHeaders, end, func(_, value []byte) bool {
		leaf = append(leaf, value...)
		return false
	})
	if leaf == nil {
		return nil, nil
	}
	return headertree.Decode(leaf)
}

// proveHeader proves an old header against the app hash of a state.
func (p *Prover) proveHeader(
	ctx context.Context, snap *app.Snapshot, tree *headertree.Tree, height int64,
) (a verify.Tree, err error) {
	unit := units.System(units.KindMeta)
	if a.Path, err = p.Node.Path(ctx, tree, height); err != nil {
		return a, err
	}
	if a.Units, err = snap.Version.ProveUnits(unit); err != nil {
		return a, err
	}
	a.Leaf, err = snap.Version.ProveKey(unit, units.MetaHeaders)
	return a, err
}

// explainPruned, when deferred, converts the lack of a block into an error for clients.
func (p *Prover) explainPruned(err *error) {
	if !errors.Is(*err, consensus.ErrNoBlock) {
		return
	}
	hint := "Ask a node that has run for longer."
	if st, failure := p.Chain.Status(); failure == nil && len(st.Hash) > 0 {
		hint += fmt.Sprintf(" A light node or an export can instead start here with --trust %d:%X, "+
			"once another member has confirmed that header.", st.Height, st.Hash)
	}
	*err = &api.Error{SQLState: "55000", Message: (*err).Error(), Hint: hint}
}
