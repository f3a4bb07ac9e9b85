package light

import (
	"context"
	"fmt"

	"weir/app/auth"
	"weir/app/entries"
	"weir/app/protocol"
	"weir/app/units"
	"weir/client/lightclient"
	"weir/ledger/proof"
	"weir/stream/catalog"
	"weir/stream/engine"
	"weir/stream/plan"
	"weir/stream/value"
)

// known is what the network says of itself at one height: relations, roles, parameters, and what
// streams have kept. It is made of whole units, so nothing of it can be left out.
type known struct {
	of       [3]proof.Hash // the roots of the units that it was made of
	catalog  *catalog.Catalog
	statuses map[uint32]*catalog.Status
	indexes  map[uint32][]*catalog.Index // by relation: those that have every row
	roles    sortedEntries
	kept     map[uint32]*keptRows // by stream
	rules    protocol.Rules
	params   auth.Parameters
	queries  *engine.Engine // evaluates queries; no view of it runs

	learned int                          // of the unsealer
	stored  map[uint32]*catalog.Relation // those of which columns are opened, as the network has them
	opened  map[uint32][]cells
}

// systemUnits are fetched whole.
var systemUnits = [...]struct {
	kind  byte
	about string
}{
	{units.KindCatalog, "the catalog"},
	{units.KindAuth, "roles"},
	{units.KindKept, "what streams keep"},
}

// allKeys has every key of a unit.
var allKeys = keyRange{lo: []byte{proof.SentinelLow + 1}, hi: []byte{proof.SentinelHigh}}

// whole asks for all entries of a unit.
func whole(u proof.Unit, about string) *rangeFetch {
	return &rangeFetch{
		id:    rangeID{unit: u, lo: string(allKeys.lo), hi: string(allKeys.hi)},
		about: about,
	}
}

// know returns what the network says of itself at a height.
func (l *Light) know(ctx context.Context, at *lightclient.Head) (*known, error) {
	var wants []*rangeFetch
	for _, u := range systemUnits {
		wants = append(wants, whole(units.System(u.kind), u.about))
	}
	if err := l.fetch(ctx, at, wants); err != nil {
		return nil, err
	}
	roots := [3]proof.Hash{wants[0].got.root, wants[1].got.root, wants[2].got.root}
	learned := 0
	if l.unsealer != nil {
		var err error
		if learned, err = l.unsealer.learn(ctx, at.State()); err != nil {
			return nil, err
		}
	}
	if last := l.last.Load(); last != nil && last.of == roots && last.learned == learned {
		return last, nil
	}
	k, err := read(wants[0].got.rows, wants[1].got.rows, wants[2].got.rows, l.unsealer)
	if err != nil {
		return nil, fmt.Errorf("light: the state of height %d is not one that this release reads: %w",
			at.State(), err)
	}
	k.of, k.learned = roots, learned
	l.last.Store(k)
	return k, nil
}

func read(defs, roles, kept sortedEntries, u *unsealer) (*known, error) {
	k := &known{
		roles: roles, kept: map[uint32]*keptRows{}, indexes: map[uint32][]*catalog.Index{},
		queries: engine.New(engine.Config{}),
	}
	version, err := auth.LoadProtocol(roles)
	if err != nil {
		return nil, err
	}
	k.rules = protocol.For(version)
	if k.params, err = auth.LoadParameters(roles); err != nil {
		return nil, err
	}
	err = entries.ReadKept(kept, func(id uint32, s *entries.Segment, e *entries.Erased) error {
		if k.kept[id] == nil {
			k.kept[id] = &keptRows{}
		}
		if e != nil {
			k.kept[id].erased = append(k.kept[id].erased, *e)
		} else {
			k.kept[id].segments = append(k.kept[id].segments, *s)
		}
		return nil
	})
	if err != nil {
		return nil, err
	}
	return k, k.define(defs, u)
}

// define reads the catalog, and makes the engine know its relations.
func (k *known) define(defs sortedEntries, u *unsealer) error {
	c, err := entries.ReadCatalog(defs)
	if err != nil {
		return err
	}
	next := uint32(0) // nothing is created here: the next id only has to be above all others
	for _, r := range c.Relations {
		r.Plan = c.Plans[r.ID]
		next = max(next, r.ID)
	}
	for _, f := range c.Functions {
		next = max(next, f.ID)
	}
	for _, x := range c.Indexes {
		next = max(next, x.ID)
		if _, filling := c.Fills[x.ID]; !filling {
			k.indexes[x.Of] = append(k.indexes[x.Of], x)
		}
	}
	for _, s := range c.Schemas {
		next = max(next, s.ID)
	}
	if k.catalog, err = c.Set(next + 1); err != nil {
		return err
	}
	if u != nil {
		k.stored, k.opened = u.show(c.Relations, k.catalog.Find)
		if k.catalog, err = c.Set(next + 1); err != nil {
			return err
		}
	}
	k.statuses = c.Statuses
	all, _ := k.catalog.InOrder()
	for _, def := range all {
		if def.Static() {
			continue // it runs nowhere
		}
		var p plan.Node
		if def.Kind == catalog.View {
			if p, err = plan.Decode(def.Plan); err != nil {
				return fmt.Errorf("the plan of view %d: %w", def.ID, err)
			}
		}
		if err := k.queries.Define(def, p); err != nil {
			return fmt.Errorf("relation %d: %w", def.ID, err)
		}
	}
	return nil
}

// rowTypes are the column types of a relation's row space.
func rowTypes(def *catalog.Relation) (out []value.Type) {
	for _, c := range def.RowSpace() {
		out = append(out, c.Type)
	}
	return out
}
