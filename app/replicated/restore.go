package replicated

import (
	"encoding/binary"
	"fmt"

	"weir/app/auth"
	"weir/app/headertree"
	"weir/app/sysunits"
	"weir/app/tx"
	"weir/app/units"
	"weir/internal/txt"
	"weir/ledger"
	"weir/protocol/legacy"
	"weir/stream/catalog"
	"weir/stream/engine"
	"weir/stream/plan"
)

// Restore rebuilds the in-memory state from the ledger's last checkpoint. Package app loads the
// operator state separately.
func Restore(domain tx.Domain, led *ledger.Ledger) (*State, error) {
	x, err := Load(domain, led.Latest())
	if err != nil {
		return nil, err
	}
	return x, x.restoreLogs(led.Latest())
}

// Load rebuilds the in-memory state of a ledger version, without operator state.
func Load(domain tx.Domain, v *ledger.Version) (*State, error) {
	return LoadSharing(domain, v, catalog.New())
}

// LoadSharing is like Load, but shares the blobs that the version has in common with another
// catalog.
func LoadSharing(domain tx.Domain, v *ledger.Version, other *catalog.Catalog) (*State, error) {
	meta := NewOverlay(v.Reader(units.System(units.KindMeta)))
	if err := checkDomain(domain, meta); err != nil {
		return nil, err
	}
	roles := NewOverlay(v.Reader(units.System(units.KindAuth)))
	rules, err := auth.LoadRules(roles)
	if err != nil {
		return nil, err
	}
	params, err := auth.LoadParameters(roles)
	if err != nil {
		return nil, err
	}
	x := NewState(rules, params)
	if leaf := meta.Get(units.MetaHeaders); leaf != nil {
		tree, err := headertree.Decode(leaf)
		if err != nil {
			return nil, err
		}
		x.Headers = *tree
	}
	if x.Attendance, err = DecodeAttendance(meta.Get(units.MetaAttendance)); err != nil {
		return nil, err
	}
	l, err := sysunits.ReadCatalog(v.Reader(units.System(units.KindCatalog)))
	if err != nil {
		return nil, err
	}
	x.Status = l.Statuses
	if err := x.loadSegments(v.Reader(units.System(units.KindRetention))); err != nil {
		return nil, err
	}
	next := meta.Get(units.MetaNextID)
	if len(next) != 4 {
		return nil, fmt.Errorf("the counter of relation ids is missing")
	}
	if x.Catalog, err = l.Set(binary.BigEndian.Uint32(next)); err != nil {
		return nil, err
	}
	chunks := func(*sysunits.Upload) (sysunits.Scanner, error) {
		return v.Reader(units.System(units.KindBlobs)), nil
	}
	err = sysunits.LoadBlobs(x.Catalog, v.Reader(units.System(units.KindCatalog)), other.Blob, chunks)
	if err != nil {
		return nil, err
	}
	x.loadIndexes(l.Fills)
	all, _ := x.Catalog.LoadOrder()
	for _, s := range x.Catalog.Successors() {
		all = append(append(all, s), x.Catalog.Derived(s.ID)...)
	}
	for _, def := range all {
		if err := x.restoreRelation(def, l.Plans[def.ID], v); err != nil {
			return nil, err
		}
	}
	return x, x.restoreSuspensions(all)
}

// checkDomain rejects a store that belongs to another chain or another genesis file.
func checkDomain(domain tx.Domain, meta *Overlay) error {
	if got := string(meta.Get(units.MetaChain)); got != domain.ChainID {
		return txt.Errorf("the data are from chain %q, but the genesis file is from %q", got,
			domain.ChainID)
	}
	if got := meta.Get(units.MetaGenesis); string(got) != string(domain.GenesisHash[:]) &&
		!Unbound(meta) {
		return fmt.Errorf("the data were made with genesis hash %x, but the genesis file has %x",
			got, domain.GenesisHash)
	}
	return nil
}

// Unbound reports whether a meta unit is that of a recovery block, which has no genesis hash yet.
func Unbound(meta *Overlay) bool {
	return string(meta.Get(units.MetaGenesis)) == string(make([]byte, tx.HashSize))
}

// CatalogAt loads the catalog of a ledger version, and the backfill cursors of its indexes.
func CatalogAt(v *ledger.Version) (cat *catalog.Catalog, filling map[uint32][]byte, err error) {
	defer Recover(&err)
	l, err := sysunits.ReadCatalog(v.Reader(units.System(units.KindCatalog)))
	if err != nil {
		return nil, nil, err
	}
	for _, r := range l.Relations {
		r.Plan = l.Plans[r.ID]
	}
	next := NewOverlay(v.Reader(units.System(units.KindMeta))).Get(units.MetaNextID)
	if len(next) != 4 {
		return nil, nil, fmt.Errorf("the counter of relation ids is missing")
	}
	cat, err = l.Set(binary.BigEndian.Uint32(next))
	return cat, l.Fills, err
}

// restoreRelation rebuilds the in-memory state of a relation: its CHECK constraints, watermarks and
// circuit.
func (x *State) restoreRelation(def *catalog.Relation, code []byte, v *ledger.Version) error {
	def.Plan = code
	if err := x.AddRelation(def); err != nil {
		return err
	}
	if p := x.Relations[def.ID].Producers; p != nil {
		err := sysunits.ReadMarks(v.Reader(units.System(units.KindProducers)), def.ID, p)
		if err != nil {
			return err
		}
	}
	if x.Status[def.ID] == nil {
		return fmt.Errorf("relation %d has no status", def.ID)
	}
	if def.Static() {
		return nil // unknown to the engine
	}
	var p plan.Node
	if def.Kind == catalog.View || def.Kind == catalog.Successor {
		var err error
		if p, err = plan.DecodeLinked(code, x.Catalog.Blob); err != nil {
			return fmt.Errorf("plan of view %d: %w", def.ID, err)
		}
	}
	if err := x.Engine.Define(def, p); err != nil {
		return fmt.Errorf("relation %d: %w", def.ID, err)
	}
	return nil
}

// restoreSuspensions runs after all definitions, since each of those invalidates the dependency
// graph that a suspension needs.
func (x *State) restoreSuspensions(all []*catalog.Relation) error {
	for _, def := range all { // first, because a suspension does not pass through a retired view
		if x.Replaced(def.ID) && !x.Rules.Has(legacy.ReplaceRebuildsReaders) {
			x.Engine.Retire(def.ID)
		}
	}
	for _, def := range all {
		reason := x.Status[def.ID].Reason
		if x.Replaced(def.ID) {
			reason = engine.ReasonReplaced
		}
		if reason == "" || reason == sysunits.ReasonHandover || def.Static() {
			continue
		}
		if _, err := x.Engine.Suspend(def.ID, reason); err != nil {
			return fmt.Errorf("view %d: %w", def.ID, err)
		}
	}
	return nil
}

// Replaced reports whether a view is paused, and unreadable, until its successor has been
// backfilled.
func (x *State) Replaced(id uint32) bool {
	next, st := catalog.SuccessorOf(id), x.Status[id]
	return next != id && st.State == catalog.Backfilling && st.Reason == "" && st.Watermark == nil &&
		x.Catalog.ByID(next) != nil
}
