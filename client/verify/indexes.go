package verify

import (
	"bytes"
	"encoding/binary"
	"math"
	"slices"

	"weir/app/blind"
	"weir/client/verify/refusal"
	"weir/ledger/proof"
	"weir/ledger/wire"
	"weir/stream/access"
	"weir/stream/catalog"
	"weir/stream/index"
	"weir/stream/oracle"
	"weir/stream/plan"
	"weir/stream/row"
	"weir/stream/value"
)

// Index carries the catalog entry of one index that rows are read through.
type Index struct {
	ID      uint32
	Catalog []byte // range proof over IndexRange
}

// appendRanges encodes the indexes, if there are any, and the ranges.
func (e *Evidence) appendRanges(b []byte) ([]byte, error) {
	if len(e.Indexes) > 0 {
		b = binary.BigEndian.AppendUint16(b, uint16(len(e.Indexes)))
		for _, x := range e.Indexes {
			b = wire.AppendBlob(binary.BigEndian.AppendUint32(b, x.ID), x.Catalog)
		}
		if len(e.Through) != len(e.Ranges) {
			return nil, refusal.New(refusal.Malformed, "the file has %d ranges, but indexes for %d",
				len(e.Ranges), len(e.Through))
		}
	}
	b = binary.BigEndian.AppendUint16(b, uint16(len(e.Ranges)))
	for i, r := range e.Ranges {
		if len(e.Indexes) > 0 {
			b = binary.BigEndian.AppendUint32(b, e.Through[i])
		}
		b = wire.AppendBlob(b, r)
	}
	return b, nil
}

func (e *Evidence) decodeRanges(r *wire.Reader, indexed bool) {
	if indexed {
		e.Indexes = make([]Index, r.Count(MaxIndexes, minRelation, "indexes"))
		if len(e.Indexes) == 0 {
			r.Fail(refusal.Malformed, "the format of the file requires indexes, but it has none")
		}
		for i := range e.Indexes {
			e.Indexes[i] = Index{r.U32(), r.Blob(MaxFile, "a catalog proof")}
			if i > 0 && e.Indexes[i].ID <= e.Indexes[i-1].ID {
				r.Fail(refusal.Malformed, "the indexes are not in order")
			}
		}
	}
	e.Ranges = make([][]byte, r.Count(MaxRanges, minRange, "ranges"))
	if indexed {
		e.Through = make([]uint32, len(e.Ranges))
	}
	for i := range e.Ranges {
		if indexed {
			e.Through[i] = r.U32()
		}
		e.Ranges[i] = r.Blob(MaxFile, "a range proof")
	}
}

// indexes proves the definitions of the indexes of a file, and that each has every row.
func (e *Evidence) indexes(l *ledger, rep *Report) error {
	for i := range e.Indexes {
		x := &e.Indexes[i]
		root, err := l.proven.TreeRoot(l.appHash, IndexUnit(x.ID))
		if err != nil {
			return refusal.New(refusal.Proof, "index %d is not proven: %v", x.ID, err)
		}
		l.indexRoots[x.ID] = root
		lo, hi := IndexRange(x.ID)
		leaves, err := proveRange(x.Catalog, l.catalog, lo, hi)
		if err != nil {
			return refusal.New(refusal.Catalog,
				"index %d: the catalog entries are not proven: %v", x.ID, err)
		}
		if len(leaves) == 0 || !bytes.Equal(leaves[0].Key, lo) {
			return refusal.New(refusal.Catalog, "index %d does not exist", x.ID)
		}
		def, err := catalog.DecodeIndex(leaves[0].Value)
		if err != nil || def.ID != x.ID {
			return refusal.New(refusal.Catalog, "index %d: invalid definition", x.ID)
		}
		if len(leaves) > 1 {
			return refusal.New(refusal.State, "index %d %q does not have all rows at height %d",
				def.ID, def.Name, e.Height)
		}
		rep.Indexes = append(rep.Indexes, def)
	}
	return nil
}

// paths says where the ranges of a file are, under the rules that its format names. A format must
// not name rules that make no difference.
func (e *Evidence) paths(node plan.Node, rep *Report) ([]access.Path, error) {
	key := func(id uint32) []int { return byID(rep.Relations, id).Key }
	basic := access.Of(node)
	if (e.Keys || e.Paths) && !access.Keyed(basic, key) && e.Keys {
		return nil, refusal.New(refusal.Malformed,
			"the format specifies key prefixes, but no range uses one")
	}
	if !e.Paths {
		return e.pathsThrough(basic, rep)
	}
	var all []access.Access
	var crossed bool
	if !e.Joined {
		all = access.Extended(node, key, nil)
	} else if all, crossed = access.Joined(node, key); !crossed {
		return nil, refusal.New(refusal.Malformed,
			"the format specifies constants across joins, but the query has none")
	}
	paths, err := e.pathsThrough(all, rep)
	if err == nil && !access.Narrower(paths, basic) {
		return nil, refusal.New(refusal.Malformed,
			"the format specifies extended ranges, but no range is one")
	}
	return paths, err
}

// pathsThrough returns the paths of accesses: the plan says what it needs, the file through which
// index of the relation each is.
func (e *Evidence) pathsThrough(all []access.Access, rep *Report) ([]access.Path, error) {
	used := map[uint32]bool{}
	at := 0
	paths, err := access.Paths(all, func(a *access.Access) (*catalog.Index, error) {
		id := a.Scan.Relation
		if at == len(e.Ranges) {
			return nil, refusal.New(refusal.Incomplete, "rows of relation %d are missing", id)
		}
		at++
		if len(e.Through) == 0 || e.Through[at-1] == 0 {
			return nil, nil
		}
		through := e.Through[at-1]
		i := slices.IndexFunc(rep.Indexes, func(x *catalog.Index) bool { return x.ID == through })
		if i < 0 {
			return nil, refusal.New(refusal.Catalog, "index %d is not proven", through)
		}
		x := rep.Indexes[i]
		if !x.Fits(byID(rep.Relations, id)) || e.Blinds(id) {
			return nil, refusal.New(refusal.Catalog, "index %d %q does not belong to relation %d",
				x.ID, x.Name, id)
		}
		used[through] = true
		return x, nil
	})
	if err != nil {
		return nil, err
	}
	if at != len(e.Ranges) || len(used) != len(e.Indexes) {
		return nil, refusal.New(refusal.Malformed, "the file proves ranges that the query does not need")
	}
	return paths, nil
}

// rowKey is the key of the row that an entry holds in its relation. An entry of an index must
// stand where its row belongs.
func rowKey(p *access.Path, def *catalog.Relation, en *proof.Entry, vals []value.Datum) (
	key []byte, ok bool,
) {
	if p.Index == nil {
		return en.Key, true
	}
	parts := vals
	if len(def.Key) > 0 {
		parts = nil
		for _, k := range def.Key {
			parts = append(parts, vals[k])
		}
	}
	key = row.AppendKeyDatums(nil, parts)
	if len(def.Key) == 0 && def.ExactValues() {
		for i, d := range vals {
			key = row.AppendForm(key, i, def.Columns[i].Type, d)
		}
	}
	key = row.StoredKey(key)
	return key, bytes.Equal(en.Key, index.AppendKeyDatums(nil, p.Index, vals, key))
}

// rows proves the ranges that the plan needs and decodes them. A row in two ranges of a
// relation counts once.
func (e *Evidence) rows(l *ledger, node plan.Node, rep *Report) (
	map[uint32][]oracle.Row, error,
) {
	paths, err := e.paths(node, rep)
	if err != nil {
		return nil, err
	}
	out := map[uint32][]oracle.Row{}
	seen := map[uint32]map[string]bool{}
	for i := range paths {
		p := &paths[i]
		id, root := p.Relation, l.roots[p.Relation]
		if p.Index != nil {
			root = l.indexRoots[p.Index.ID]
		}
		def := byID(rep.Relations, id)
		entries, err := provePath(e.Ranges[i], root, p, def, e.Blinds(id))
		if err != nil {
			return nil, refusal.New(refusal.Incomplete,
				"rows of relation %d are not proven complete: %v", id, err)
		}
		if seen[id] == nil {
			seen[id] = map[string]bool{}
		}
		out[id], err = l.appendRows(out[id], seen[id], entries, def, p)
		if err != nil {
			return nil, err
		}
	}
	return out, nil
}

// provePath verifies the rows of a path: all, or the first that the answer needs. Where those end
// is told by the rows themselves, which cannot lie about it: rows that are left out are missed, by
// their number or by the neighbour of the last one.
func provePath(b []byte, root proof.Hash, p *access.Path, def *catalog.Relation, blinded bool) (
	[]proof.Entry, error,
) {
	r, err := blind.DecodeAny(def, b, blinded)
	if err != nil {
		return nil, err
	}
	end, err := End(p, def, func(visit func(key, value []byte) bool) {
		entries := slices.All(r.Unproven())
		if p.Backward {
			entries = slices.Backward(r.Unproven())
		}
		entries(func(_ int, en proof.Entry) bool { return visit(en.Key, en.Value) })
	})
	if err != nil {
		return nil, err
	}
	lo, hi := p.Until(end)
	entries, err := r.Verify(root, lo, hi)
	if err == nil || bytes.Equal(lo, p.Lo) && bytes.Equal(hi, p.Hi) {
		return entries, err
	}
	return r.Verify(root, p.Lo, p.Hi)
}

// End is where the rows of a path end that the answer needs: see access.Path.Until. each visits the
// entries of the path in its direction, until visit returns false.
func End(p *access.Path, def *catalog.Relation, each func(visit func(key, value []byte) bool)) (
	end []byte, err error,
) {
	if end = p.Hi; p.Backward {
		end = p.Lo
	}
	first := p.Read(def.Key)
	if first == nil {
		return end, nil
	}
	decode, err := EntryDecoder(def)
	if err != nil {
		return nil, err
	}
	each(func(_, entry []byte) bool {
		var weight uint64
		var vals []value.Datum
		if weight, vals, err = decode(entry); err != nil {
			return false
		}
		at, enough := first.Next(vals, int64(min(weight, math.MaxInt32)))
		if enough {
			end = at
		}
		return !enough
	})
	return end, err
}
