package app

import (
	"encoding/binary"

	"weir/app/auth"
	"weir/app/replicated"
	"weir/app/sysunits"
	"weir/app/units"
	"weir/ledger"
	"weir/stream/catalog"
	"weir/stream/plan"
)

// MayReadAt is Snapshot.MayRead for all rows of a relation in a version. It loads no snapshot,
// because light nodes ask about every height.
func (a *App) MayReadAt(v *ledger.Version, role string, relation uint32) (err error) {
	defer replicated.Recover(&err)
	now := a.Snapshot()
	cat, err := a.catalogOf(v, now)
	if err != nil {
		return err
	}
	return now.PastPrivileges(v, cat).MayRead(now, role, &plan.Scan{Relation: relation})
}

// catalogOf returns the definitions of a version, which may lack their models and modules.
func (a *App) catalogOf(v *ledger.Version, now *Snapshot) (*catalog.Catalog, error) {
	root, _ := v.Root(CatalogUnit())
	if newest, _ := now.Version.Root(CatalogUnit()); root == newest {
		return now.Catalog, nil
	}
	a.pasts.mu.Lock()
	cat, known := a.pasts.catalog, a.pasts.root == root
	a.pasts.mu.Unlock()
	if cat != nil && known {
		return cat, nil
	}
	leaves, err := sysunits.ReadCatalog(v.Reader(CatalogUnit()))
	if err != nil {
		return nil, err
	}
	next := replicated.NewOverlay(v.Reader(units.System(units.KindMeta))).Get(units.MetaNextID)
	if cat, err = leaves.Set(binary.BigEndian.Uint32(next)); err != nil {
		return nil, err
	}
	a.pasts.mu.Lock()
	defer a.pasts.mu.Unlock()
	a.pasts.catalog, a.pasts.root = cat, root
	return cat, nil
}

// NextPrivilegeChange returns the first height above after, and up to last, whose block may have
// changed who can read what. It returns 0 if there is none.
func (a *App) NextPrivilegeChange(after, last int64) (_ int64, err error) {
	defer replicated.Recover(&err)
	changed, lo, hi := false, []byte{1}, []byte{0xff}
	roles := func(key, _ []byte) { changed = changed || !auth.IsQuotaKey(key) }
	definitions := func(key, _ []byte) {
		changed = changed ||
			key[0] == units.Tag && catalog.LeafKind(key[len(key)-1]) == catalog.LeafDefinition
	}
	for height := after + 1; height <= last; height++ {
		err := a.ledger().Wrote(units.System(units.KindAuth), uint64(height), lo, hi, roles)
		if err == nil {
			err = a.ledger().Wrote(CatalogUnit(), uint64(height), lo, hi, definitions)
		}
		if err != nil || changed {
			return height, err
		}
	}
	return 0, nil
}
