package light

import (
	"bytes"
	"context"
	"fmt"

	"weir/app/auth"
	"weir/app/sysunits"
	"weir/app/units"
	"weir/client/lightclient"
	"weir/ledger/proof"
	"weir/protocol"
	"weir/stream/catalog"
	"weir/stream/engine"
	"weir/stream/plan"
	"weir/stream/value"
)

// metadata holds the catalog, roles and parameters at one height. It is built from entire units,
// so a node cannot omit any of it.
type metadata struct {
	unitRoots   [2]proof.Hash // the roots of systemUnits
	definitions sortedEntries // the catalog unit
	catalog     *catalog.Catalog
	statuses    map[uint32]*catalog.Status
	indexes     map[uint32][]*catalog.Index // by relation; excludes indexes that are being backfilled
	roles       sortedEntries
	rules       protocol.Rules
	params      auth.Parameters
	queries     *engine.Engine // for ad hoc queries only; it maintains no views

	learned int                          // unsealer.learned when this was built
	stored  map[uint32]*catalog.Relation // original definitions of relations with decrypted columns
	opened  map[uint32][]decryptedColumn
	sealed  map[uint32]bool // relations with columns to decrypt, even if their types are unknown
}

// systemUnits are the units that make up the metadata. They are always fetched in full.
var systemUnits = [...]struct {
	kind  byte
	about string
}{
	{units.KindCatalog, "the catalog"},
	{units.KindAuth, "roles"},
}

// allKeys is the range of all user keys of a unit.
var allKeys = keyRange{lo: []byte{proof.SentinelLow + 1}, hi: []byte{proof.SentinelHigh}}

// entireUnit returns a fetch of all entries of a unit.
func entireUnit(u proof.Unit, about string) *rangeFetch {
	return &rangeFetch{
		id:    rangeID{unit: u, lo: string(allKeys.lo), hi: string(allKeys.hi)},
		about: about,
	}
}

// skipCursor continues an incomplete range of the catalog after the backfill cursor of an index, if
// it ends at one. A node withholds that entry unless the caller may read the table. Only its
// presence matters here, and a node that invents one merely keeps the index from being used.
func (w *rangeFetch) skipCursor() {
	key := w.got.end
	if w.id.unit == units.System(units.KindCatalog) && len(key) == len(units.CatalogKey(0, 0)) &&
		key[0] == units.Tag && catalog.LeafKind(key[len(key)-1]) == catalog.LeafIndexFill {
		w.got.rows = append(w.got.rows, proof.Entry{Key: key, Value: catalog.AppendIndexFill(nil, nil)})
		w.got.end = append(bytes.Clone(key), 0)
	}
}

// loadMetadata returns the metadata of the state that a header signs. It reuses the previous result
// if nothing has changed.
func (l *Light) loadMetadata(ctx context.Context, at *lightclient.Head) (*metadata, error) {
	var wants []*rangeFetch
	for _, u := range systemUnits {
		wants = append(wants, entireUnit(units.System(u.kind), u.about))
	}
	if err := l.fetch(ctx, at, wants); err != nil {
		return nil, err
	}
	roots := [2]proof.Hash{wants[0].got.root, wants[1].got.root}
	learned := 0
	if l.unsealer != nil {
		var err error
		if learned, err = l.unsealer.learn(ctx, at.State()); err != nil {
			return nil, err
		}
	}
	if last := l.last.Load(); last != nil && last.unitRoots == roots && last.learned == learned {
		return last, nil
	}
	k, err := decodeMetadata(wants[0].got.rows, wants[1].got.rows, l.unsealer)
	if err != nil {
		return nil, fmt.Errorf("light: this release cannot read the state at height %d: %w",
			at.State(), err)
	}
	if err := l.loadBlobs(ctx, at, k.catalog, wants[0].got.rows); err != nil {
		return nil, err
	}
	k.unitRoots, k.learned = roots, learned
	l.last.Store(k)
	return k, nil
}

func decodeMetadata(defs, roles sortedEntries, u *unsealer) (*metadata, error) {
	k := &metadata{
		roles: roles, indexes: map[uint32][]*catalog.Index{},
		queries: engine.New(engine.Config{}), definitions: defs,
	}
	var err error
	if k.rules, err = auth.LoadRules(roles); err != nil {
		return nil, err
	}
	if k.params, err = auth.LoadParameters(roles); err != nil {
		return nil, err
	}
	return k, k.define(defs, u)
}

// define decodes the catalog and defines its relations in the engine.
func (k *metadata) define(defs sortedEntries, u *unsealer) error {
	c, err := sysunits.ReadCatalog(defs)
	if err != nil {
		return err
	}
	next := uint32(0) // nothing is created here, so any id above all others will do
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
		k.sealed = u.relations(k.catalog.Find)
		k.stored, k.opened = u.retype(c.Relations, k.catalog.Find)
		if k.catalog, err = c.Set(next + 1); err != nil {
			return err
		}
	}
	k.statuses = c.Statuses
	all, _ := k.catalog.LoadOrder()
	for _, def := range all {
		if def.Static() {
			continue // it has no circuit
		}
		var p plan.Node
		if def.Kind == catalog.View {
			if p, err = plan.DecodeLinked(def.Plan, k.catalog.Blob); err != nil {
				return fmt.Errorf("the plan of view %d: %w", def.ID, err)
			}
		}
		if err := k.queries.Define(def, p); err != nil {
			return fmt.Errorf("relation %d: %w", def.ID, err)
		}
	}
	return nil
}

// rowTypes returns the column types of a relation's row space.
func rowTypes(def *catalog.Relation) (out []value.Type) {
	for _, c := range def.RowSpace() {
		out = append(out, c.Type)
	}
	return out
}
