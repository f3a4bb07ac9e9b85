package node

import (
	"cmp"
	"context"

	"weir/app"
	"weir/app/auth"
	"weir/app/execute"
	"weir/app/tx"
	"weir/app/units"
	"weir/node/session"
)

// replicatedLocks implements advisory locks on top of the replicated state, so that they exclude
// the sessions of all nodes.
type replicatedLocks struct {
	*states
	send session.Sender
}

var _ session.AdvisoryNetwork = replicatedLocks{}

// Namespace implements session.AdvisoryNetwork.
func (a replicatedLocks) Namespace(role string) (_ string, err error) {
	defer app.Recover(&err)
	m, err := auth.LoadMembership(a.app.Snapshot().Reader(units.KindAuth), role)
	return cmp.Or(m.Org, role), err
}

// Apply implements session.AdvisoryNetwork.
func (a replicatedLocks) Apply(
	ctx context.Context, role string, steps []tx.LockStep,
) ([]bool, error) {
	done, err := a.send.Send(ctx, session.Write{Role: role, SideEffects: tx.Beside{Locks: steps}})
	if err != nil {
		return nil, err
	}
	succeeded := make([]bool, len(steps))
	for i := range steps {
		succeeded[i] = done.Changed[i] > 0
	}
	return succeeded, nil
}

// List implements session.AdvisoryNetwork.
func (a replicatedLocks) List(space string) (out []session.AdvisoryLockInfo, err error) {
	defer app.Recover(&err)
	for _, h := range execute.ListLocks(a.app.Snapshot().Reader(units.KindLanes), space) {
		t := session.AdvisoryLockInfo{Lock: h.Lock}
		if h.Signer == a.key {
			t.PID = h.Session
		}
		out = append(out, t)
	}
	return out, nil
}

// AwaitRelease implements session.AdvisoryNetwork. It checks the lock again after each new block.
func (a replicatedLocks) AwaitRelease(
	ctx context.Context, space string, l tx.Lock, session uint32,
) (err error) {
	defer app.Recover(&err)
	own := execute.LockOwner{Signer: a.key, Session: session}
	for {
		s := a.app.Snapshot()
		_, taken := execute.LockHolder(s.Reader(units.KindLanes), space, l, own, s.TimeMicros)
		if !taken {
			return nil
		}
		if err := a.hub.Reach(ctx, s.Height()+1); err != nil {
			return context.Cause(ctx)
		}
	}
}
