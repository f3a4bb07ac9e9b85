package engine

import (
	"bytes"
	"slices"

	"weir/stream/access"
	"weir/stream/batch"
	"weir/stream/catalog"
	"weir/stream/operator"
	"weir/stream/plan"
	"weir/stream/row"
	"weir/stream/state"
	"weir/stream/value"
)

// Indexes are the other orders of stored relations that one-shot queries may read.
type Indexes interface {
	// Indexes returns the indexes of a relation that have every row of it, ascending by id.
	Indexes(relation uint32) []*catalog.Index
	// Index reads the entries of one of them.
	Index(id uint32) state.Reader
}

// Keys are Indexes that know the keys of relations too. They narrow what a query reads that shows
// only a part of a key.
type Keys interface {
	// Key returns the columns of a relation's key.
	Key(relation uint32) []int
}

// PathRules are Indexes that say by which rules a query finds its paths, because validators must
// agree on them. With other Indexes it uses those of access.Extended, and without any those of
// access.Of.
type PathRules interface {
	// ExtendedPaths reports whether the rules are those of access.Extended.
	ExtendedPaths() bool
}

func keysOf(indexes Indexes) func(relation uint32) []int {
	if keys, ok := indexes.(Keys); ok {
		return keys.Key
	}
	return func(uint32) []int { return nil }
}

// Accesses returns what a query needs of each scan of a stored relation. budget, which may be nil,
// pays for finding the paths of all their alternatives.
func Accesses(p plan.Node, indexes Indexes, budget *batch.Budget) []access.Access {
	if rules, ok := indexes.(PathRules); indexes == nil || ok && !rules.ExtendedPaths() {
		all := access.Of(p)
		access.Keyed(all, keysOf(indexes))
		return all
	}
	var pay func(work int64)
	if budget.Meters() {
		most := 0
		for _, id := range plan.Inputs(p) {
			most = max(most, len(indexes.Indexes(id)))
		}
		pay = func(work int64) { budget.Charge(work*pathWork*int64(1+most), 0) }
	}
	return access.Extended(p, keysOf(indexes), pay)
}

// pathWork is the work of considering one key or index for one range.
const pathWork = 4

// Paths says where a query reads the rows of stored relations: each different path once, in the
// order of first use. Paths may overlap.
func Paths(p plan.Node, indexes Indexes) []access.Path {
	return pathsThrough(Accesses(p, indexes, nil), indexes)
}

// JoinedPaths is Paths under the rules of access.Joined. It returns nil if those change nothing.
func JoinedPaths(p plan.Node, indexes Indexes) []access.Path {
	all, crossed := access.Joined(p, keysOf(indexes))
	if !crossed {
		return nil
	}
	if paths := pathsThrough(all, indexes); !slices.EqualFunc(paths, Paths(p, indexes), sameRange) {
		return paths
	}
	return nil
}

func pathsThrough(all []access.Access, indexes Indexes) []access.Path {
	out, _ := access.Paths(all, func(a *access.Access) (*catalog.Index, error) {
		if indexes == nil {
			return nil, nil
		}
		return a.Best(indexes.Indexes(a.Scan.Relation)), nil
	})
	return out
}

// KeyRanges returns disjoint ranges of a relation's key, in ascending order, that hold all rows of
// it that a plan needs. It uses no index. budget is as for Accesses.
func KeyRanges(p plan.Node, relation uint32, indexes Indexes, budget *batch.Budget) []access.Path {
	paths := pathsThrough(Accesses(p, indexes, budget), nil)
	for i := range paths {
		paths[i] = paths[i].Unlimited()
	}
	paths, _ = pathsOf(paths, relation)
	return paths
}

// pathsOf is what must be read of one relation, and whether a row may be in several of these paths.
// Ranges of the key are merged, unless an index or a limit is involved.
func pathsOf(all []access.Path, id uint32) (out []access.Path, overlap bool) {
	for _, p := range all {
		if p.Relation == id {
			out = append(out, p)
			overlap = overlap || p.Index != nil || p.First()
		}
	}
	if len(out) == 0 { // a scan that Paths does not see
		return []access.Path{{Relation: id, Lo: []byte{row.KeyTag}, Hi: []byte{row.KeyTag + 1}}}, false
	}
	whole := func(p access.Path) bool { return p.Whole() && !p.First() }
	if i := slices.IndexFunc(out, whole); i >= 0 {
		return out[i : i+1], false
	}
	if overlap {
		return out, len(out) > 1
	}
	slices.SortFunc(out, func(p, q access.Path) int { return bytes.Compare(p.Lo, q.Lo) })
	joined := out[:0]
	for _, p := range out {
		if n := len(joined); n > 0 && bytes.Compare(p.Lo, joined[n-1].Hi) <= 0 {
			if bytes.Compare(p.Hi, joined[n-1].Hi) > 0 {
				joined[n-1].Hi = p.Hi
			}
			continue
		}
		joined = append(joined, p)
	}
	return joined, false
}

// reader returns the entries of the relation or index through which a path goes.
func (env *Env) reader(p access.Path) state.Reader {
	if p.Index != nil {
		return env.Indexes.Index(p.Index.ID)
	}
	return env.Relations.Relation(p.Relation)
}

// readPaths reads the rows of a stored relation that a query needs; more than budget rows are an
// error. Without indexes it is a statement of a block that asks: it reads its ranges whole, since
// what is too much for a statement is agreed.
func (e *Engine) readPaths(
	ctx *operator.Context, r *relation, paths []access.Path, env Env, budget int64,
) (*batch.Batch, error) {
	paths, overlap := pathsOf(paths, r.def.ID)
	b := batch.NewBuilder(r.types, 0)
	over := false
	for _, p := range paths {
		var first *access.Reader
		if env.Indexes != nil {
			first = p.Read(r.def.Key)
		}
		var end []byte
		visit := func(key, entry []byte) bool {
			if end != nil && bytes.Compare(key, end) >= 0 != p.Backward {
				return false
			}
			if over = int64(b.Len()) >= budget || !r.payEntry(env.Budget, entry); over {
				return false
			}
			w := r.add(b, entry)
			if _, ok := payElements(env.Budget, b); !ok {
				over = true
				return false
			}
			if b.Len()%interruptEvery == 0 {
				ctx.CheckInterrupt()
			}
			if first != nil && end == nil {
				end, _ = first.Next(last(b.Cols), w)
				over = first.Work() > 0 && !env.Budget.Charge(first.Work(), 0)
			}
			return !over
		}
		if p.Backward {
			state.ScanBackward(env.reader(p), p.Lo, p.Hi, visit)
		} else {
			env.reader(p).Scan(p.Lo, p.Hi, visit)
		}
		if over {
			return nil, ErrTooManyRows
		}
	}
	if !overlap {
		return b.Batch(), nil
	}
	return distinctRows(r, b.Batch()), nil
}

// last is the last row of columns.
func last(cols []*value.Vec) []value.Datum {
	out := make([]value.Datum, len(cols))
	for i, c := range cols {
		out[i] = c.Datum(c.Len() - 1)
	}
	return out
}

// distinctRows leaves out rows that are there already.
func distinctRows(r *relation, b *batch.Batch) *batch.Batch {
	seen := make(map[string]struct{}, b.Len)
	sel := make([]int32, 0, b.Len)
	cols := keyColumns(r, b)
	var key []byte
	for i := range b.Len {
		key = row.AppendKey(key[:0], cols, i)
		if _, ok := seen[string(key)]; !ok {
			seen[string(key)] = struct{}{}
			sel = append(sel, int32(i))
		}
	}
	return b.Select(sel)
}
