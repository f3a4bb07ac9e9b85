package light

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"sync"
	"sync/atomic"
	"time"

	"weir/client/lightclient"
	"weir/node/pgwire"
	"weir/node/session"
	"weir/stream/catalog"
	"weir/stream/plan"
	"weir/stream/value"
)

// MaxNetworks limits the networks that one light node follows.
const MaxNetworks = 100

// Network is one of several networks that a light node reads. Its relations appear in a schema with
// its name.
type Network struct {
	Name   string
	Follow lightclient.Options
}

// federation presents several networks as one read-only database. Each has a Light of its own,
// which verifies its rows against its own trust root.
type federation struct {
	names   []string
	members []*Light
	last    atomic.Pointer[federatedCatalog]
}

var (
	_ session.Node      = (*federation)(nil)
	_ session.Freshness = (*federation)(nil)
)

func newFederation(networks []Network, lag time.Duration) (*federation, error) {
	if len(networks) > MaxNetworks {
		return nil, fmt.Errorf("a light node follows at most %d networks: use a parent", MaxNetworks)
	}
	f, schemas := &federation{}, catalog.New()
	for _, n := range networks {
		if err := schemas.CreateSchema(&catalog.Schema{Name: n.Name}); err != nil {
			return nil, fmt.Errorf("network %s needs another name: %w", n.Name, err)
		}
		follower, err := lightclient.New(n.Follow)
		if err != nil {
			return nil, fmt.Errorf("network %s: %w", n.Name, err)
		}
		f.names, f.members = append(f.names, n.Name), append(f.members, New(follower, lag))
	}
	return f, nil
}

// attributed returns a copy of an error or a notice that names its network.
func attributed(network string, e *pgwire.Error) *pgwire.Error {
	out := *e
	out.Message, out.Position = "network "+network+": "+e.Message, 0
	return &out
}

func (f *federation) failed(member int, err error) error {
	if err == nil {
		return nil
	}
	if e, ok := errors.AsType[*pgwire.Error](session.ClientError(err)); ok {
		return attributed(f.names[member], e)
	}
	return fmt.Errorf("network %s: %w", f.names[member], err)
}

// each calls do for all members concurrently, and returns the error of the first that failed.
func (f *federation) each(do func(i int, l *Light) error) error {
	errs := make([]error, len(f.members))
	var wg sync.WaitGroup
	for i, l := range f.members {
		wg.Go(func() { errs[i] = do(i, l) })
	}
	wg.Wait()
	for i, err := range errs {
		if err != nil {
			return f.failed(i, err)
		}
	}
	return nil
}

// memberNoticesKey is the key of a session's notices about one member.
type memberNoticesKey int

// Newest implements session.Node.
func (f *federation) Newest(ctx context.Context, _ int64) (session.State, error) {
	ctx, cancel := context.WithTimeout(ctx, requestTimeout)
	defer cancel()
	s := &federatedState{f: f, states: make([]*state, len(f.members))}
	catalogs := make([]*catalog.Catalog, len(f.members))
	err := f.each(func(i int, l *Light) error {
		notices := &sessionNotices{}
		if values := pgwire.Locals(ctx); values != nil {
			v, _ := values.LoadOrStore(memberNoticesKey(i), notices)
			notices = v.(*sessionNotices)
		}
		newest, err := l.Newest(context.WithValue(ctx, noticesKey{}, notices), 0)
		if err == nil {
			s.states[i], catalogs[i] = stateOf(newest), newest.Catalog()
		}
		return err
	})
	if err != nil {
		return nil, err
	}
	if s.federatedCatalog = f.last.Load(); s.federatedCatalog == nil || !slices.Equal(s.of, catalogs) {
		if s.federatedCatalog, err = federate(f.names, catalogs); err != nil {
			return nil, err
		}
		f.last.Store(s.federatedCatalog)
	}
	return s, nil
}

// needsOneNetwork returns the error for a feature that a federation lacks.
func needsOneNetwork(what string) *pgwire.Error {
	return &pgwire.Error{
		SQLState: "0A000", Message: "a light node for several networks does not support " + what,
		Hint: "Use a light node for one network, which weir light --trust starts.",
	}
}

// At implements session.Node.
func (f *federation) At(context.Context, int64) (session.State, error) {
	return nil, needsOneNetwork("heights")
}

// HasRole implements session.Node. Each network checks privileges by its token instead.
func (f *federation) HasRole(string) (bool, error) { return true, nil }

// AcceptsAnyRole implements session.RolelessNode.
func (f *federation) AcceptsAnyRole() {}

// Lag implements session.Freshness with the greatest lag of any member.
func (f *federation) Lag(ctx context.Context, limit time.Duration) time.Duration {
	ctx, cancel := context.WithTimeout(ctx, time.Second) // Newest reports a network without a header
	defer cancel()
	lags := make([]time.Duration, len(f.members))
	_ = f.each(func(i int, l *Light) error {
		lags[i] = freshness{l.Follower}.Lag(ctx, limit)
		return nil
	})
	return slices.Max(lags)
}

// Sync implements session.Freshness.
func (f *federation) Sync(ctx context.Context) error {
	return f.each(func(_ int, l *Light) error { return freshness{l.Follower}.Sync(ctx) })
}

// federatedCatalog has a foreign table for each relation of each member.
type federatedCatalog struct {
	of      []*catalog.Catalog
	catalog *catalog.Catalog
	origins map[uint32]origin
}

type origin struct {
	member int
	def    *catalog.Relation
}

func federate(names []string, of []*catalog.Catalog) (*federatedCatalog, error) {
	c := &federatedCatalog{of: of, origins: map[uint32]origin{}}
	var schemas []*catalog.Schema
	var tables []*catalog.Relation
	next := uint32(catalog.FirstUserID)
	for member, from := range of {
		ids := map[uint32]uint32{}
		for _, r := range from.All() {
			if r.Kind == catalog.Enum || r.Kind == catalog.Numbers {
				continue
			}
			if ids[r.Schema] == 0 {
				name := names[member]
				if r.Schema != catalog.Public {
					name += "." + from.SchemaName(r.Schema)
				}
				schemas = append(schemas, &catalog.Schema{ID: next, Name: name, Owner: r.Owner})
				ids[r.Schema], next = next, next+1
			}
			table := foreignTable(r)
			table.ID, table.Schema = next, ids[r.Schema]
			tables, c.origins[next], next = append(tables, table), origin{member, r}, next+1
		}
	}
	var err error
	c.catalog, err = catalog.LoadSchemas(schemas, tables, nil, nil, next)
	return c, err
}

// foreignTable returns a table with the visible columns of r. Enums become text, because each
// network defines its own.
func foreignTable(r *catalog.Relation) *catalog.Relation {
	table := &catalog.Relation{Name: r.Name, Kind: catalog.Table, Owner: r.Owner, Version: 1}
	for _, c := range r.Columns {
		if plan.HasEnum(c.Type) {
			c.Type = value.Of(value.Text)
		}
		if !c.Hidden {
			table.Columns = append(table.Columns, catalog.Column{Name: c.Name, Type: c.Type})
		}
	}
	return table
}
