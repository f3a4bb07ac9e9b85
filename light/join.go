package light

import (
	"bytes"
	"context"
	"slices"

	"weir/app/units"
	"weir/ledger/proof"
	"weir/protocol/feature"
	"weir/stream/access"
	"weir/stream/batch"
	"weir/stream/catalog"
	"weir/stream/engine"
	"weir/stream/index"
	"weir/stream/plan"
	stored "weir/stream/state"
	"weir/stream/value"
)

// JoinKeys is the maximum number of distinct keys from one side of a join that are looked up on the
// other side. With more keys, the other side is fetched in full.
const JoinKeys = 1000

// maxEagerJoinRows is the number of rows of a join input that are fetched before falling back on
// lookups by key, because the input may turn out to be small.
const maxEagerJoinRows = 4096

// joinFetcher fetches the stored relations of a plan, using semi-join reduction. For a relation of
// which a join needs only the matching rows, it first fetches up to maxEagerJoinRows rows. If there
// are more, it waits for the other side and then looks up that side's keys.
type joinFetcher struct {
	fetcher
	s      *state
	p      plan.Node
	rows   *fetchedRows
	all    []access.Access
	probes []access.Probe
	open   []*pathFetch
}

// pathFetch is an access path with the state of its fetch.
type pathFetch struct {
	access.Path
	*rangeFetch
}

// newJoinFetcher prepares the fetches for all access paths of a plan that no replica serves.
func (s *state) newJoinFetcher(p plan.Node, rows *fetchedRows) (*joinFetcher, []*rangeFetch) {
	j := &joinFetcher{
		fetcher: fetcher{l: s.l, at: s.at}, s: s, p: p, rows: rows,
		all: engine.Accesses(p, rows, nil), probes: access.Probes(p),
	}
	var wants []*rangeFetch
	paths, perRelation := engine.Paths(p, rows), map[uint32]int{}
	for _, path := range paths {
		perRelation[path.Relation]++
	}
	for _, path := range paths {
		if rows.replicaOf(path) != nil {
			continue
		}
		r := &pathFetch{path, s.newPathFetch(path)}
		// A range that ends early looks complete, so a join must not take it for another path.
		if path.First() && len(s.opened[path.Relation]) == 0 &&
			(!path.Backward || s.rules.Supports(feature.AccessPaths)) &&
			(len(j.probes) == 0 || perRelation[path.Relation] == 1) {
			r.path = &r.Path
		}
		r.limited = len(j.probesOf(path)) > 0
		j.open, wants = append(j.open, r), append(wants, r.rangeFetch)
	}
	return j, wants
}

func (s *state) newPathFetch(path access.Path) *rangeFetch {
	def := s.catalog.ByID(path.Relation)
	u := units.RowsOf(def)
	if path.Index != nil {
		u = units.Index(path.Index.ID)
	}
	return &rangeFetch{
		id: rangeID{unit: u, lo: string(path.Lo), hi: string(path.Hi)}, about: def.Name, def: def,
	}
}

// probesOf returns the joins that need only some rows of a path. It returns none if two scans read
// the path, because each would need different rows.
func (j *joinFetcher) probesOf(path access.Path) (out []access.Probe) {
	scan, ok := path.Access()
	if !ok {
		return nil
	}
	for _, p := range j.probes {
		if p.Access == scan {
			out = append(out, p)
		}
	}
	return out
}

// fetchRest fetches the remaining paths. env must already contain all the inputs that do not depend
// on a join.
func (j *joinFetcher) fetchRest(ctx context.Context, env *engine.Env) error {
	for {
		for _, r := range j.open {
			if !r.done {
				continue
			}
			if err := j.rows.add(ctx, r.Path, r.got.rows); err != nil {
				return err
			}
		}
		j.open = slices.DeleteFunc(j.open, func(r *pathFetch) bool { return r.done })
		if len(j.open) == 0 {
			return nil
		}
		found, err := j.lookUp(ctx, env)
		if err != nil {
			return err
		}
		if found {
			continue
		}
		r := j.open[0] // fetch one in full, which may supply the keys for another
		r.limited = false
		if err := j.fetch(ctx, []*rangeFetch{r.rangeFetch}); err != nil {
			return err
		}
	}
}

// lookUp fetches the matching rows of one incomplete path whose join keys are known, and reports
// whether there was such a path.
func (j *joinFetcher) lookUp(ctx context.Context, env *engine.Env) (bool, error) {
	for i, r := range j.open {
		if slices.ContainsFunc(j.open, func(o *pathFetch) bool {
			return o != r && o.Relation == r.Relation
		}) {
			continue // all scans of a relation share its rows, so only one may be reduced
		}
		for _, p := range j.probesOf(r.Path) {
			paths := j.points(ctx, env, r.Path, p)
			if paths == nil {
				continue
			}
			var wants []*rangeFetch
			for _, path := range paths {
				wants = append(wants, j.s.newPathFetch(path))
			}
			if err := j.fetch(ctx, wants); err != nil {
				return false, err
			}
			for k, path := range paths {
				if err := j.rows.add(ctx, path, wants[k].got.rows); err != nil {
					return false, err
				}
			}
			j.open = slices.Delete(j.open, i, i+1)
			return true, j.rows.markJoined(r.def)
		}
	}
	return false, nil
}

// points returns one access path for each join key. It returns nil if the keys are not known yet,
// if there are too many, or if their paths are no narrower than full.
func (j *joinFetcher) points(
	ctx context.Context, env *engine.Env, full access.Path, p access.Probe,
) []access.Path {
	for _, needs := range engine.Paths(p.By, j.rows) {
		if !j.rows.has(needs) {
			return nil
		}
	}
	a, err := j.s.answer(p.Values(), env, func(int64) error { return context.Cause(ctx) })
	if err != nil {
		return nil // the full query will report the error
	}
	paths, seen := []access.Path{}, map[string]bool{}
	for b, i := a.Batch(0, a.Len()), 0; i < b.Len; i++ {
		values := b.Row(i)
		if slices.ContainsFunc(values, value.Datum.IsNull) { // NULL matches nothing
			continue
		}
		at := j.all[p.Access].Having(p.Columns, values)
		path := at.By(at.Best(j.rows.Indexes(full.Relation)))
		id := string(path.Lo) + string(path.Hi)
		if seen[id] {
			continue
		}
		wide := path.Index == full.Index && bytes.Equal(path.Lo, full.Lo)
		if seen[id] = true; wide || len(seen) > JoinKeys {
			return nil
		}
		paths = append(paths, path)
	}
	return paths
}

// fetchedRows holds the rows of the stored relations and indexes that a statement reads.
type fetchedRows struct {
	relations, indexes map[uint32]rangeSet
	joined             map[uint32]bool // relations that hold only the rows matching a join
	restricted         []uint32        // relations under policies, whose indexes are not blinded
	replicas           map[proof.Unit]stored.Reader
	s                  *state
}

func (t *fetchedRows) add(ctx context.Context, p access.Path, rows sortedEntries) error {
	rows, err := t.s.openRows(ctx, p.Relation, rows)
	if p.Index != nil {
		t.indexes[p.Index.ID] = t.indexes[p.Index.ID].add(p.Lo, p.Hi, rows)
	} else {
		t.relations[p.Relation] = t.relations[p.Relation].add(p.Lo, p.Hi, rows)
	}
	return err
}

// has reports whether the rows of a path are available.
func (t *fetchedRows) has(p access.Path) bool {
	if t.replicaOf(p) != nil {
		return true
	}
	if p.Index != nil {
		return t.indexes[p.Index.ID].has(p.Lo, p.Hi)
	}
	return t.relations[p.Relation].has(p.Lo, p.Hi)
}

// markJoined merges the rows fetched through a relation's primary key and indexes, and presents
// them as the entire relation.
func (t *fetchedRows) markJoined(def *catalog.Relation) error {
	var all sortedEntries
	for _, c := range t.relations[def.ID] {
		all = append(all, c.rows...)
	}
	decode, err := index.Decoder(def)
	if err != nil {
		return err
	}
	for _, x := range t.Indexes(def.ID) {
		for _, c := range t.indexes[x.ID] {
			for _, e := range c.rows {
				cols := batch.NewBuilder(rowTypes(def), 1).Cols
				if err := decode(cols, e.Value); err != nil {
					return err
				}
				all = append(all, proof.Entry{Key: index.RowKey(x, cols, 0, e.Key), Value: e.Value})
			}
		}
	}
	slices.SortFunc(all, func(a, b proof.Entry) int { return bytes.Compare(a.Key, b.Key) })
	all = slices.CompactFunc(all, func(a, b proof.Entry) bool { return bytes.Equal(a.Key, b.Key) })
	t.joined[def.ID] = true
	t.relations[def.ID] = rangeSet{{lo: allKeys.lo, hi: allKeys.hi, rows: all}}
	return nil
}

// Relation implements stream/state.Relations.
func (t *fetchedRows) Relation(id uint32) stored.Reader {
	if r := t.replicaOf(access.Path{Relation: id}); r != nil {
		return r
	}
	return t.relations[id]
}

// Key implements engine.Keys.
func (t *fetchedRows) Key(relation uint32) []int { return t.s.catalog.ByID(relation).Key }

// Indexes implements engine.Indexes.
func (t *fetchedRows) Indexes(relation uint32) []*catalog.Index {
	if t.joined[relation] || slices.Contains(t.restricted, relation) {
		return nil
	}
	all := t.s.Indexes(relation)
	for _, c := range t.s.opened[relation] { // an index on a sealed column is in ciphertext order
		all = slices.DeleteFunc(slices.Clone(all), func(x *catalog.Index) bool {
			by := func(o catalog.IndexColumn) bool { return o.Column == c.at || o.Expr != "" }
			return slices.ContainsFunc(x.Columns, by)
		})
	}
	if t.replicaOf(access.Path{Relation: relation}) == nil {
		return all
	}
	return slices.DeleteFunc(slices.Clone(all), func(x *catalog.Index) bool {
		// skip indexes that are not yet replicated
		return t.replicas[units.Index(x.ID)] == nil
	})
}

// Index implements engine.Indexes.
func (t *fetchedRows) Index(id uint32) stored.Reader {
	if r := t.replicas[units.Index(id)]; r != nil {
		return r
	}
	return t.indexes[id]
}
