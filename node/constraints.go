package node

import (
	"context"

	"weir/app"
	"weir/node/pgwire"
)

// awaitValidation waits until the existing rows of a table have been validated against the
// constraints that were added at the given height. If a row violates them, the constraints are
// dropped again and the violation is returned.
func (s sender) awaitValidation(ctx context.Context, table uint32, height int64) error {
	for {
		if err := s.hub.Reach(ctx, height); err != nil {
			return &pgwire.Error{
				SQLState: "57014", Message: "canceling statement: the rows are still being checked",
				Detail: "The constraints stay if all rows fit.",
			}
		}
		snap := s.app.Snapshot()
		if done, fault := app.Checked(snap, table); fault != nil {
			return fault
		} else if done {
			return nil
		}
		height = snap.Height() + 1
	}
}
