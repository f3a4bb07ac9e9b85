package node

import (
	"cmp"
	"context"
	"errors"
	"time"

	"weir/app"
	"weir/app/auth"
	"weir/app/members"
	"weir/app/tx"
	"weir/app/units"
	"weir/client/api"
	"weir/node/authn"
	"weir/node/httpapi"
	"weir/node/migrate"
	"weir/node/pgwire"
	"weir/stream/plan"
	"weir/stream/value"
)

var _ httpapi.Migrator = (*backend)(nil)

// Definitions implements httpapi.Migrator.
func (b *backend) Definitions(_ context.Context, schemas []string) (_ *api.Definitions, err error) {
	defer app.Recover(&err)
	s := b.app.Snapshot()
	if s == nil {
		return nil, apiError(&pgwire.Error{SQLState: "57P03", Message: "the network has no block yet"})
	}
	return migrate.Definitions(s, schemas)
}

// Plan implements httpapi.Migrator.
func (b *backend) Plan(ctx context.Context, a *api.Application) (p *api.Plan, _ error) {
	err := b.rehearse(ctx, func(m *migrate.Migrator) (err error) {
		p, err = m.Plan(ctx, a)
		return err
	})
	return p, apiError(err)
}

// Preview implements httpapi.Migrator.
func (b *backend) Preview(ctx context.Context, r *api.PreviewRequest) (p *api.Preview, _ error) {
	err := b.rehearse(ctx, func(m *migrate.Migrator) (err error) {
		p, err = m.Preview(ctx, r)
		return err
	})
	return p, apiError(err)
}

// Outdated implements httpapi.Migrator.
func (b *backend) Outdated(ctx context.Context, version uint32, role string) (
	o *api.Outdated, _ error,
) {
	err := b.migrate(ctx, func(m *migrate.Migrator) (err error) {
		o, err = m.Outdated(ctx, version, role)
		return err
	})
	return o, apiError(err)
}

// rehearse is migrate for a request that executes the caller's statements, which the rules of an
// old protocol version must not do.
func (b *backend) rehearse(ctx context.Context, do func(*migrate.Migrator) error) error {
	return b.migrate(ctx, func(m *migrate.Migrator) error {
		if rules := m.Fork.Snapshot().Rules(); !rules.Writable() {
			return tx.NeedsUpgrade(rules)
		}
		return do(m)
	})
}

// forkRetry is how long a request waits before it tries again to fork the state between two blocks.
const forkRetry = time.Millisecond

// migrate runs a request on a fork. Forks take turns, so that together they use one core.
func (b *backend) migrate(ctx context.Context, do func(*migrate.Migrator) error) (err error) {
	defer app.Recover(&err)
	for !b.forking.TryLock() {
		if err := sleep(ctx, forkRetry); err != nil {
			return err
		}
	}
	defer b.forking.Unlock()
	fork, err := b.app.Fork()
	for errors.Is(err, app.ErrInBlock) {
		if err = sleep(ctx, forkRetry); err == nil {
			fork, err = b.app.Fork()
		}
	}
	if err != nil {
		return err
	}
	defer fork.Close()
	account := b.sessions.Queries.Start()
	defer account.Close()
	// The privileges are those of the real state, whatever the request does to the fork.
	today, caller := &state{Snapshot: fork.Snapshot(), app: b.app}, authn.CallerOf(ctx)
	roles := today.Reader(units.KindAuth)
	membership, _ := auth.LoadMembership(roles, caller.Role)
	return do(&migrate.Migrator{
		Fork: fork, Role: cmp.Or(caller.Role, members.OrgOfNode(today.Snapshot, b.moniker), "weir"),
		Member: caller.Trusted ||
			caller.Role != "" && membership.Org == caller.Role && caller.Subject == "",
		MayRead: func(id uint32) error { return authn.MayRead(ctx, today, &plan.Scan{Relation: id}) },
		BindOwn: func(query string) (plan.Node, error) {
			p, err := migrate.BindAs(today.Snapshot, today, caller.Role, caller.Subject, query)
			if err != nil {
				return nil, err
			}
			return p, authn.MayRead(ctx, today, p)
		},
		Query:  b.queryFork,
		Charge: func(bytes int64) error { return account.Set(ctx, bytes) },
	})
}

func (b *backend) queryFork(ctx context.Context, s *app.Snapshot, p plan.Node) (
	[][]value.Datum, func(), error,
) {
	a, err := b.sessions.Queries.Answer(ctx, &state{Snapshot: s, app: b.app}, p)
	if err != nil {
		return nil, nil, err
	}
	all, err := a.AllRows()
	if err != nil {
		a.Free()
		return nil, nil, err
	}
	for i, row := range all.Rows { // a table without a key has a hidden column
		if len(row) > len(all.Visible) {
			all.Rows[i] = make([]value.Datum, len(all.Visible))
			for to, from := range all.Visible {
				all.Rows[i][to] = row[from]
			}
		}
	}
	return all.Rows, a.Free, nil
}

func sleep(ctx context.Context, d time.Duration) error {
	select {
	case <-time.After(d):
		return nil
	case <-ctx.Done():
		return ctx.Err()
	}
}
