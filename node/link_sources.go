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
	"weir/app/units"
	"weir/client/api"
	"weir/client/verify/comet"
	"weir/ledger"
	"weir/node/evidence"
	"weir/node/linkrelay"
	"weir/node/private"
	"weir/node/ranges"
	"weir/stream/plan"
)

// linkReader is a database, from which another imports as one role.
type linkReader struct {
	app  *app.App
	role string
}

// linkSource is such a database of this node.
type linkSource struct {
	*assembly
	server *link.Server
	role   string
}

func unreadable(format string, args ...any) error {
	return &linkrelay.StallError{Stall: link.Unreadable, Err: fmt.Errorf(format, args...)}
}

// checkLinkOwner checks in the network's state that a role of an organisation may read the database
// of a server. A database can have roles of its own, so the name must belong to the same
// organisation in the reader, the network and the source.
func checkLinkOwner(network *app.App, s *link.Server, role, org string) error {
	r := registry.Registry{Overlay: network.Snapshot().Reader(units.KindAuth)}
	if of, err := network.OrganisationOf(role); err != nil {
		return err
	} else if exists, _ := auth.RoleExists(r, role); !exists || of != org {
		return unreadable("%q is no role of organisation %q in the database weir", role, org)
	}
	if s.Database == registry.SharedName {
		return nil
	}
	if def := r.Database(s.Database); def == nil || def.ID != s.DatabaseID {
		return unreadable("database %q has been dropped", s.Database)
	} else if !def.Has(org) {
		return unreadable("organisation %q is not in database %q", org, s.Database)
	}
	return nil
}

// Source implements linkrelay.Databases.
func (d *databases) Source(ctx context.Context, s *link.Server, role, org string) (
	_ linkrelay.Source, err error,
) {
	defer app.Recover(&err)
	if d.CatchingUp() {
		return nil, errors.New("this node is catching up")
	}
	if err := checkLinkOwner(d.shared.app, s, role, org); err != nil {
		return nil, err
	}
	if s.Database == registry.SharedName {
		return &linkSource{d.shared, s, role}, nil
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
func (s *linkSource) Ask(ctx context.Context, q *link.Request) ([]byte, error) {
	if q.Source == 0 && s.private == nil { // the relation may be newer than the newest header
		q.After = s.app.Snapshot().Height()
	}
	return linkReader{s.app, s.role}.ask(ctx, q, s)
}

func (s linkReader) ask(ctx context.Context, q *link.Request, headers ranges.LinkHeaders) (
	_ []byte, err error,
) {
	defer app.Recover(&err)
	m, err := (&ranges.Server{App: s.app, Headers: headers}).Link(ctx, q, s.mayRead)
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

func (s linkReader) mayRead(at *ledger.Version, relation uint32) error {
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
