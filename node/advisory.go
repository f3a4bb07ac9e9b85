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

// agreedLocks are the advisory locks that all nodes agree on.
type agreedLocks struct {
	*states
	send session.Sender
}

var _ session.Network = agreedLocks{}

// Space implements advisory.Network.
func (a agreedLocks) Space(role string) (_ string, err error) {
	defer app.Recover(&err)
	m, err := auth.LoadMembership(a.app.Snapshot().Reader(units.KindAuth), role)
	return cmp.Or(m.Org, role), err
}

// Do implements advisory.Network.
func (a agreedLocks) Do(ctx context.Context, role string, steps []tx.LockStep) ([]bool, error) {
	done, err := a.send.Send(ctx, session.Write{Role: role, Beside: tx.Beside{Locks: steps}})
	if err != nil {
		return nil, err
	}
	had := make([]bool, len(steps))
	for i := range steps {
		had[i] = done.Changed[i] > 0
	}
	return had, nil
}

// List implements advisory.Network.
func (a agreedLocks) List(space string) (out []session.Taken, err error) {
	defer app.Recover(&err)
	for _, h := range execute.List(a.app.Snapshot().Reader(units.KindLanes), space) {
		t := session.Taken{Lock: h.Lock}
		if h.Signer == a.key {
			t.PID = h.Session
		}
		out = append(out, t)
	}
	return out, nil
}

// Freed implements advisory.Network: it looks at each block that comes.
func (a agreedLocks) Freed(
	ctx context.Context, space string, l tx.Lock, session uint32,
) (err error) {
	defer app.Recover(&err)
	own := execute.Owner{Signer: a.key, Session: session}
	for {
		s := a.app.Snapshot()
		_, taken := execute.Holder(s.Reader(units.KindLanes), space, l, own, s.TimeMicros)
		if !taken {
			return nil
		}
		if err := a.hub.Reach(ctx, s.Height()+1); err != nil {
			return context.Cause(ctx)
		}
	}
}
