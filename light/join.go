package light

import (
	"bytes"
	"context"
	"slices"

	"weir/app/units"
	"weir/ledger/proof"
	"weir/stream/access"
	"weir/stream/catalog"
	"weir/stream/engine"
	"weir/stream/index"
	"weir/stream/plan"
	stored "weir/stream/state"
	"weir/stream/value"
)

// JoinKeys is how many different keys of one side of a join are looked up on the other side. With
// more, that is fetched whole.
const JoinKeys = 1000

// joinedWhole is up to how many rows a side is fetched before the other one is asked for keys: it
// may be short.
const joinedWhole = 4096

// joining fetches the stored relations of a plan. Of those that joins need only in part it gets the
// first rows at once; if there are more, it waits for the keys on the other side.
type joining struct {
	fetcher
	s      *state
	p      plan.Node
	rows   *trees
	all    []access.Access
	probes []access.Probe
	open   []*reading
}

// reading is a path with what was fetched of it.
type reading struct {
	access.Path
	*rangeFetch
}

// joining prepares the fetch of all paths of a plan.
func (s *state) joining(p plan.Node, rows *trees) (*joining, []*rangeFetch) {
	j := &joining{
		fetcher: fetcher{l: s.l, at: s.at}, s: s, p: p, rows: rows,
		all: access.Of(p), probes: access.Probes(p),
	}
	access.Keyed(j.all, rows.Key)
	var wants []*rangeFetch
	for _, path := range engine.Paths(p, rows) {
		if rows.keptOf(path) != nil {
			continue
		}
		r := &reading{path, s.wantPath(path)}
		if path.First() && len(s.opened[path.Relation]) == 0 {
			r.path = &r.Path
		}
		r.limited = len(j.probesOf(path)) > 0
		j.open, wants = append(j.open, r), append(wants, r.rangeFetch)
	}
	return j, wants
}

func (s *state) wantPath(path access.Path) *rangeFetch {
	def := s.catalog.ByID(path.Relation)
	u := units.RowsOf(def)
	if path.Index != nil {
		u = units.Index(path.Index.ID)
	}
	return &rangeFetch{
		id: rangeID{unit: u, lo: string(path.Lo), hi: string(path.Hi)}, about: def.Name, def: def,
	}
}

// probesOf finds the joins that need only some rows of a path. There are none if two scans read it:
// each would need others.
func (j *joining) probesOf(path access.Path) (out []access.Probe) {
	scan := -1
	for i := range j.all {
		by := j.all[i].By(path.Index)
		if by.Relation != path.Relation || !bytes.Equal(by.Lo, path.Lo) || !bytes.Equal(by.Hi, path.Hi) {
			continue
		}
		if scan >= 0 {
			return nil
		}
		scan = i
	}
	for _, p := range j.probes {
		if p.Access == scan {
			out = append(out, p)
		}
	}
	return out
}

// rest gets what is missing, now that env has all that does not wait for a join.
func (j *joining) rest(ctx context.Context, env *engine.Env) error {
	for {
		for _, r := range j.open {
			if !r.done {
				continue
			}
			if err := j.rows.add(ctx, r.Path, r.got.rows); err != nil {
				return err
			}
		}
		j.open = slices.DeleteFunc(j.open, func(r *reading) bool { return r.done })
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
		r := j.open[0] // whole, which may be what another one waits for
		r.limited = false
		if err := j.fetch(ctx, []*rangeFetch{r.rangeFetch}); err != nil {
			return err
		}
	}
}

// lookUp fetches the rows of one open path whose keys are known, and reports whether there was one.
func (j *joining) lookUp(ctx context.Context, env *engine.Env) (bool, error) {
	for i, r := range j.open {
		if slices.ContainsFunc(j.open, func(o *reading) bool {
			return o != r && o.Relation == r.Relation
		}) {
			continue // all scans of a relation see the same rows, so only one may wait for a join
		}
		for _, p := range j.probesOf(r.Path) {
			paths := j.points(ctx, env, r.Path, p)
			if paths == nil {
				continue
			}
			var wants []*rangeFetch
			for _, path := range paths {
				wants = append(wants, j.s.wantPath(path))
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
			return true, j.rows.join(r.def)
		}
	}
	return false, nil
}

// points are the paths to the rows that a join needs: nil if they are not known yet, too many, or
// no shorter than the whole path.
func (j *joining) points(
	ctx context.Context, env *engine.Env, whole access.Path, p access.Probe,
) []access.Path {
	for _, needs := range engine.Paths(p.By, j.rows) {
		if !j.rows.has(needs) {
			return nil
		}
	}
	a, err := j.s.answer(p.Values(), env, func(int64) error { return context.Cause(ctx) })
	if err != nil {
		return nil // the whole query says what is wrong
	}
	paths, seen := []access.Path{}, map[string]bool{}
	for b, i := a.Batch(0, a.Len()), 0; i < b.Len; i++ {
		values := make([]value.Datum, len(b.Cols))
		for k, c := range b.Cols {
			values[k] = c.Datum(i)
		}
		if slices.ContainsFunc(values, value.Datum.IsNull) { // which equals nothing
			continue
		}
		at := j.all[p.Access].Having(p.Columns, values)
		path := at.By(at.Best(j.rows.Indexes(whole.Relation)))
		id := string(path.Lo) + string(path.Hi)
		if seen[id] {
			continue
		}
		wide := path.Index == whole.Index && bytes.Equal(path.Lo, whole.Lo)
		if seen[id] = true; wide || len(seen) > JoinKeys {
			return nil
		}
		paths = append(paths, path)
	}
	return paths
}

// trees are the rows of stored relations that a statement has fetched.
type trees struct {
	relations, indexes map[uint32]rangeSet
	joined             map[uint32]bool // relations that have only the rows that a join needs
	kept               map[proof.Unit]stored.Reader
	s                  *state
}

func (t *trees) add(ctx context.Context, p access.Path, rows sortedEntries) error {
	rows, err := t.s.openRows(ctx, p.Relation, rows)
	if p.Index != nil {
		t.indexes[p.Index.ID] = t.indexes[p.Index.ID].add(p.Lo, p.Hi, rows)
	} else {
		t.relations[p.Relation] = t.relations[p.Relation].add(p.Lo, p.Hi, rows)
	}
	return err
}

// has reports whether a path was fetched.
func (t *trees) has(p access.Path) bool {
	if t.keptOf(p) != nil {
		return true
	}
	if p.Index != nil {
		return t.indexes[p.Index.ID].has(p.Lo, p.Hi)
	}
	return t.relations[p.Relation].has(p.Lo, p.Hi)
}

// join makes what was fetched of a relation, by its key and by its indexes, stand for all of it.
func (t *trees) join(def *catalog.Relation) error {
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
				cols := make([]*value.Vec, len(def.RowSpace()))
				for i, c := range def.RowSpace() {
					cols[i] = value.NewVec(c.Type, 1)
				}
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
	t.relations[def.ID] = rangeSet{{allKeys.lo, allKeys.hi, all}}
	return nil
}

// Relation implements stream/state.Relations.
func (t *trees) Relation(id uint32) stored.Reader {
	if r := t.keptOf(access.Path{Relation: id}); r != nil {
		return r
	}
	return t.relations[id]
}

// Key implements engine.Keys.
func (t *trees) Key(relation uint32) []int { return t.s.catalog.ByID(relation).Key }

// Indexes implements engine.Indexes.
func (t *trees) Indexes(relation uint32) []*catalog.Index {
	if t.joined[relation] {
		return nil
	}
	all := t.s.Indexes(relation)
	for _, c := range t.s.opened[relation] { // one by a sealed column has the order of the cells
		all = slices.DeleteFunc(slices.Clone(all), func(x *catalog.Index) bool {
			by := func(o catalog.IndexColumn) bool { return o.Column == c.at }
			return slices.ContainsFunc(x.Columns, by)
		})
	}
	if t.keptOf(access.Path{Relation: relation}) == nil {
		return all
	}
	return slices.DeleteFunc(slices.Clone(all), func(x *catalog.Index) bool { // not there yet
		return t.kept[units.Index(x.ID)] == nil
	})
}

// Index implements engine.Indexes.
func (t *trees) Index(id uint32) stored.Reader {
	if r := t.kept[units.Index(id)]; r != nil {
		return r
	}
	return t.indexes[id]
}
