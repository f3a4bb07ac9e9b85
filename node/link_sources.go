package node

import (
	"bytes"
	"context"
	"errors"
	"fmt"

	"weir/app"
	"weir/app/auth"
	"weir/app/link"
	"weir/app/registry"
	"weir/app/tx"
	"weir/client/api"
	"weir/client/verify/comet"
	"weir/ledger"
	"weir/node/evidence"
	"weir/node/linkrelay"
	"weir/node/private"
	"weir/node/ranges"
	"weir/stream/plan"
)

// linkSource is a database of this node, from which another imports as one role.
type linkSource struct {
	*assembly
	server *link.Server
	role   string
}

func unreadable(format string, args ...any) error {
	return &linkrelay.StallError{Stall: link.Unreadable, Err: fmt.Errorf(format, args...)}
}

// Source implements linkrelay.Databases. A database can have roles of its own, so the name must
// belong to the same organisation in the reader, the network and the source.
func (d *databases) Source(ctx context.Context, s *link.Server, role, org string) (
	_ linkrelay.Source, err error,
) {
	defer app.Recover(&err)
	if d.CatchingUp() {
		return nil, errors.New("this node is catching up")
	}
	if of, err := d.shared.app.OrganisationOf(role); err != nil {
		return nil, err
	} else if exists, _ := auth.RoleExists(d.registry(), role); !exists || of != org {
		return nil, unreadable("%q is no role of organisation %q in the database weir", role, org)
	}
	if s.Database == registry.SharedName {
		return &linkSource{d.shared, s, role}, nil
	}
	if def := d.registry().Database(s.Database); def == nil || def.ID != s.DatabaseID {
		return nil, unreadable("database %q has been dropped", s.Database)
	} else if !def.Has(org) {
		return nil, unreadable("organisation %q is not in database %q", org, s.Database)
	}
	db, err := d.find(ctx, s.Database, role)
	if err != nil {
		return nil, err
	}
	if db.def.ID != s.DatabaseID || db.chain.Lag() > MaxLag {
		return nil, fmt.Errorf("this node is catching up with database %q", s.Database)
	}
	if of, err := db.app.OrganisationOf(role); err != nil {
		return nil, err
	} else if of != org && of != "" { // an idle database has not heard of a new role
		return nil, unreadable("%q is another role in database %q", role, s.Database)
	}
	return &linkSource{db.assembly, s, role}, nil
}

// Ask implements linkrelay.Source. It neither wakes the database nor needs its signatures.
func (s *linkSource) Ask(ctx context.Context, q *link.Request) (_ []byte, err error) {
	defer app.Recover(&err)
	if q.Source == 0 && s.private == nil { // the relation may be newer than the newest header
		q.After = s.app.Snapshot().Height()
	}
	m, err := (&ranges.Server{App: s.app, Headers: s}).Link(ctx, q, s.mayRead)
	rej := tx.AsReject(err)
	e, _ := errors.AsType[*api.Error](err)
	switch {
	case rej != nil && rej.SQLState == "42501", e != nil && e.SQLState == "42501":
		return nil, unreadable("%w", err)
	case err != nil:
		return nil, err
	}
	return m.Encode(), nil
}

func (s *linkSource) mayRead(at *ledger.Version, relation uint32) error {
	if at != nil {
		return s.app.MayReadAt(at, s.role, relation)
	}
	now := s.app.Snapshot()
	return now.MayRead(now, s.role, &plan.Scan{Relation: relation})
}

// LinkHeaders implements ranges.LinkHeaders. If no header follows q.After in time, it returns the
// newest all the same.
func (s *linkSource) LinkHeaders(ctx context.Context, q *link.Request, height int64) (
	c comet.Chain, whole bool, err error,
) {
	var heights evidence.Heights = s.hub
	var chain evidence.Chain = s.chain
	if s.private != nil {
		derived := private.Derived{Chain: s.private.chain}
		heights, chain = derived, derived
	}
	if height == 0 {
		if err := heights.Reach(ctx, q.After+1); err != nil && !errors.Is(err, context.DeadlineExceeded) {
			return c, false, err
		}
		if height = s.app.Snapshot().Height(); s.private != nil {
			at, _ := s.private.chain.Position()
			height = at.Newest
		}
	}
	c.Final, err = evidence.SignedHeader(chain, height)
	return c, true, err
}

// Sign implements linkrelay.Source.
func (s *linkSource) Sign(ctx context.Context, message []byte) (_ []byte, err error) {
	defer app.Recover(&err)
	m, err := link.Decode(message)
	if err != nil {
		return nil, err
	}
	h, network := &m.Chain.Final.Header, s.databases.Snapshot()
	signers := registry.AsOf{Registry: s.databases.registry(), Height: network.Height()}.
		Signers(s.server.Database)
	if signers == nil {
		return nil, unreadable("database %q has been dropped", s.server.Database)
	}
	if hash := signers.Set.Hash(); !bytes.Equal(h.ValidatorsHash, hash[:]) {
		s.Wake(ctx)
		return nil, linkrelay.ErrNewSigners
	}
	if s.private == nil {
		return message, nil
	}
	signed := private.Signed{Chain: s.private.chain}
	if err = signed.Reach(ctx, h.Height); err == nil {
		m.Chain.Final, err = evidence.SignedHeader(signed, h.Height)
	}
	if e, unsigned := errors.AsType[*api.Error](err); unsigned {
		err = &linkrelay.StallError{Stall: link.Unsigned, Err: errors.New(e.Message)}
	}
	return m.Encode(), err
}

// Wake implements linkrelay.Source.
func (s *linkSource) Wake(ctx context.Context) { s.wake(ctx) }
