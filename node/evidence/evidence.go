package evidence

import (
	"slices"

	"weir/app"
	"weir/client/verdict"
	"weir/client/verify"
	"weir/protocol/feature"
	"weir/stream/access"
	"weir/stream/catalog"
	"weir/stream/engine"
	"weir/stream/fn/library"
	"weir/stream/plan"
	"weir/stream/sql"
	"weir/stream/state"
)

// Of makes the evidence of a bound query's answer over committed state: all of the file but the
// chain, its name and its headers.
//
// Errors: *api.Error for what cannot be proven; those of relations that do not answer;
// app.ErrProofTooLarge; those of a damaged store, some of them as panics for app.Recover.
func Of(snap *app.Snapshot, st *sql.Select, text string) (*verify.Evidence, error) {
	return of(snap, st, text, nil, nil)
}

// OfLineage is Of for a file with a lineage, which is traced over all rows that pass the filters.
func OfLineage(
	snap *app.Snapshot, st *sql.Select, text string, l *verify.LineageProof,
) (*verify.Evidence, error) {
	return of(snap, st, text, l, nil)
}

// of is Of for a file that may have a lineage. The relations in own are proven in their blinded
// trees.
func of(
	snap *app.Snapshot, st *sql.Select, text string, l *verify.LineageProof, own OwnKeys,
) (*verify.Evidence, error) {
	if err := checkProvable(snap, st); err != nil {
		return nil, err
	}
	codec := snap.Rules().PlanCodec()
	e := &verify.Evidence{
		SQL: text, PlanCodec: codec, Functions: library.Version, Lineage: l,
		Dialect: verdict.DialectOf(st, text, snap.Catalog, snap.Rules()),
		Plan:    plan.EncodeAs(codec, st.Plan), Height: snap.Height(), Blinded: own.relations(),
	}
	e.AddBlobs(plan.Blobs(st.Plan), snap.Catalog.Blob)
	if l != nil {
		for _, r := range l.Relations {
			e.AddBlobs(snap.Catalog.ByID(r.ID).Options.Blobs(), snap.Catalog.Blob)
		}
	}
	units, err := proveRelations(e, snap, plan.Inputs(st.Plan), st.Bases)
	if err != nil {
		return nil, err
	}
	if err := proveBelow(e, snap, plan.Inputs(st.Plan)); err != nil {
		return nil, err
	}
	if err := proveViews(e, snap, st.Views); err != nil {
		return nil, err
	}
	if err := proveFunctions(e, snap, st); err != nil {
		return nil, err
	}
	if err := proveNames(e, snap, st); err != nil {
		return nil, err
	}
	if err := proveRules(e, snap); err != nil {
		return nil, err
	}
	paths := choosePaths(e, provable{snap, e}, st.Plan,
		l == nil && snap.Rules().Supports(feature.AccessPaths))
	if !own.cover(snap.Catalog, paths) {
		return nil, errForeignRange
	}
	through, err := proveIndexes(e, snap, paths)
	if err != nil {
		return nil, err
	}
	failed, err := proveFailedRows(e, snap, st.Plan)
	if err != nil {
		return nil, err
	}
	if e.Units, err = snap.Version.ProveUnits(slices.Concat(units, through, failed)...); err != nil {
		return nil, err
	}
	if e.Ranges, err = proveRanges(e, snap, paths); err != nil {
		return nil, err
	}
	left := verify.MaxFile
	for _, span := range access.Spans(st.Plan) {
		rows, err := snap.ProveLog(span, left)
		if err != nil {
			return nil, err
		}
		e.Logs = append(e.Logs, *rows)
		left -= rows.Size()
	}
	return e, proveRetention(e, snap)
}

// checkProvable refuses a query that has no self-contained proof in a state.
func checkProvable(snap *app.Snapshot, st *sql.Select) error {
	if err := verdict.Provable(st); err != nil {
		return err
	}
	return snap.Readable(st.Plan)
}

// basicPaths makes the engine find the paths that the verifiers of all releases expect.
type basicPaths struct{ provable }

// ExtendedPaths implements engine.PathRules.
func (basicPaths) ExtendedPaths() bool { return false }

// choosePaths returns the paths to prove, and sets the format of e for them. It uses extended
// ranges only if they make a difference and fit into a file.
func choosePaths(e *verify.Evidence, snap provable, p plan.Node, extended bool) []access.Path {
	basic := access.Of(p)
	keyed := access.Keyed(basic, snap.Key)
	if extended {
		helps := func(paths []access.Path) bool {
			return len(paths) <= verify.MaxRanges && access.Narrower(paths, basic)
		}
		if snap.Rules().Supports(feature.AccessPlanner) {
			if paths := engine.JoinedPaths(p, snap); helps(paths) {
				e.Paths, e.Joined = true, true
				return paths
			}
		}
		if paths := engine.Paths(p, snap); helps(paths) {
			e.Paths = true
			return paths
		}
	}
	e.Keys = keyed
	return engine.Paths(p, basicPaths{snap})
}

// proveRelations proves the definitions of relations, and of the streams that they belong to, and
// returns the catalog's unit and those that have their rows. Of bases it proves those to which
// one of the relations belongs.
func proveRelations(e *verify.Evidence, snap *app.Snapshot, ids, bases []uint32) (
	[]app.Unit, error,
) {
	for _, id := range ids {
		if def := snap.Catalog.ByID(id); def.Log() && def.Of != 0 || slices.Contains(bases, def.Of) {
			ids = append(ids, def.Of)
		}
	}
	slices.Sort(ids)
	units := []app.Unit{app.CatalogUnit()}
	for _, id := range slices.Compact(ids) {
		lo, hi := verify.CatalogRange(id)
		leaves, err := snap.Version.ProveRange(app.CatalogUnit(), lo, hi)
		if err != nil {
			return nil, err
		}
		e.Relations = append(e.Relations, verify.Relation{ID: id, Catalog: leaves})
		switch def := snap.Catalog.ByID(id); {
		case def.Stored():
			units = append(units, e.RowsUnit(def))
		case def.Kind == catalog.Stream:
			units = append(units, app.LogUnit(id))
		}
	}
	return units, nil
}

// proveIndexes proves the definitions of the indexes that rows are read through, and returns their
// units.
func proveIndexes(e *verify.Evidence, snap *app.Snapshot, paths []access.Path) (
	units []app.Unit, err error,
) {
	e.Through = make([]uint32, len(paths))
	for i, p := range paths {
		if p.Index != nil {
			e.Through[i] = p.Index.ID
		}
	}
	ids := slices.Clone(e.Through)
	slices.Sort(ids)
	for _, id := range slices.Compact(ids) {
		if id == 0 {
			continue
		}
		lo, hi := verify.IndexRange(id)
		leaves, err := snap.Version.ProveRange(app.CatalogUnit(), lo, hi)
		if err != nil {
			return nil, err
		}
		e.Indexes = append(e.Indexes, verify.Index{ID: id, Catalog: leaves})
		units = append(units, app.IndexUnit(id))
	}
	return units, nil
}

// proveRanges proves every range of rows that a plan reads.
func proveRanges(
	e *verify.Evidence, snap *app.Snapshot, paths []access.Path,
) (out [][]byte, err error) {
	budget := proofBudget{file: verify.MaxFile} // ranges may overlap, so each may be that large
	for i := range paths {
		p := &paths[i]
		u := app.RowsUnitOf(snap.Catalog.ByID(p.Relation))
		if p.Index != nil {
			u = app.IndexUnit(p.Index.ID)
		}
		end, err := verify.End(p, snap.Catalog.ByID(p.Relation), func(visit func(k, v []byte) bool) {
			if p.Backward {
				state.ScanBackward(snap.Version.Reader(u), p.Lo, p.Hi, visit)
			} else {
				snap.Version.Reader(u).Scan(p.Lo, p.Hi, visit)
			}
		})
		if err != nil {
			return nil, err
		}
		lo, hi := p.Until(end)
		var b []byte
		if e.Blinds(p.Relation) {
			b, err = snap.ProveBlinded(snap.Catalog.ByID(p.Relation), lo, hi)
		} else {
			b, err = snap.Version.ProveRange(u, lo, hi)
		}
		if err == nil {
			err = budget.take(len(b), 0)
		}
		if err != nil {
			return nil, err
		}
		out = append(out, b)
	}
	return out, nil
}
