package dml

import (
	"bytes"
	"slices"
	"strconv"

	"weir/app/replicated"
	"weir/app/table"
	"weir/app/tx"
	"weir/app/units"
	"weir/app/writeset"
	"weir/internal/canon"
	"weir/internal/invariant"
	"weir/stream/catalog"
)

// A load that gets no part for idleBlocks, or is older than oldestBlocks, is dropped.
const (
	idleBlocks   = 1000
	oldestBlocks = 10_000
)

// MaxDefinitionBytes bounds the definition of a load, as that of a table is: its leaf holds it.
const MaxDefinitionBytes = 1_000_000

// LoadBulk is a load so far. Its leaf stands in the meta unit.
type LoadBulk struct {
	ID   uint64
	Role string // whose it is
	Org  string
	// Def is by which its rows are judged, and where they stand. ID and Version are those of the
	// table, or ID is 0 and SQL the text that describes one.
	Def   *catalog.Relation
	Rows  uint64
	Bytes uint64 // of payload
	Next  uint64 // the number behind its last row
	Begun uint64 // the height of its first part
	Seen  uint64 // that of the last one
}

// append appends the leaf: role, organisation, rows, bytes, next, begun, seen, definition.
func (l *LoadBulk) append(b []byte) []byte {
	b = canon.AppendString(canon.AppendString(b, l.Role), l.Org)
	for _, n := range []uint64{l.Rows, l.Bytes, l.Next, l.Begun, l.Seen} {
		b = canon.AppendUvarint(b, n)
	}
	return catalog.AppendDefinition(b, l.Def)
}

func decode(id uint64, leaf []byte) *LoadBulk {
	rd := canon.NewReader(leaf)
	l := &LoadBulk{ID: id, Role: rd.String(), Org: rd.String()}
	for _, n := range []*uint64{&l.Rows, &l.Bytes, &l.Next, &l.Begun, &l.Seen} {
		*n = rd.Uvarint()
	}
	def, err := catalog.DecodeDefinition(rd.Take(rd.Len()))
	invariant.Check(rd.Err() == nil && err == nil, "the leaf of load %d is broken: %v", id, err)
	l.Def = def
	return l
}

// find returns a load, nil if there is none.
func find(s *writeset.State, id uint64) *LoadBulk {
	leaf := s.System(units.KindMeta).Get(units.LoadKey(id))
	if leaf == nil {
		return nil
	}
	s.ChargeDefinition(len(leaf))
	return decode(id, leaf)
}

// Find returns a load of the signer.
func Find(s *writeset.State, id uint64) (*LoadBulk, *tx.Reject) {
	l := find(s, id)
	if l == nil {
		rej := tx.RejectSQL("55000", "load "+strconv.FormatUint(id, 10)+" does not exist")
		rej.Hint = "Loads that are not used in time are dropped: copy the rows again."
		return nil, rej
	}
	return l, l.mine(s)
}

func (l *LoadBulk) mine(s *writeset.State) *tx.Reject {
	if l.Role == s.Member.Role {
		return nil
	}
	return tx.RejectSQL("42501", "load "+strconv.FormatUint(l.ID, 10)+" belongs to another role")
}

// All are the loads that there are, by their numbers; meta has the entries of the meta unit.
func All(meta *replicated.Overlay) []*LoadBulk {
	var out []*LoadBulk
	for _, key := range meta.Keys(units.LoadKeys) {
		out = append(out, decode(units.LoadOf(key), meta.Get(key)))
	}
	return out
}

func (l *LoadBulk) save(s *writeset.State) {
	s.System(units.KindMeta).Set(units.LoadKey(l.ID), l.append(nil))
}

// Forget forgets that there is a load. Its rows belong to the caller.
func (l *LoadBulk) Forget(s *writeset.State) {
	s.System(units.KindMeta).Set(units.LoadKey(l.ID), nil)
}

// Idle reports whether a load is to be dropped at a height.
func (l *LoadBulk) Idle(height uint64) bool {
	return height > l.Seen+idleBlocks || height > l.Begun+oldestBlocks
}

// Few reports whether the rows can be inserted by one statement, beside others.
func (l *LoadBulk) Few() bool { return l.Rows <= table.StatementRows }

// judging is the definition by which the rows of a table are judged that come in a load. All unique
// constraints are judged at once: nothing leaves a load, so what is equal stays so.
func judging(def *catalog.Relation, storage uint64) *catalog.Relation {
	out := *def
	out.Storage, out.Comments = storage, nil
	out.Uniques = slices.Clone(def.Uniques)
	for i := range out.Uniques {
		u := &out.Uniques[i]
		u.ID, u.Entries, u.Timing = uint32(i+1), 0, catalog.Immediate
	}
	return &out
}

// shape is all of a definition by which rows are judged and stored, and nothing else.
func shape(def *catalog.Relation) []byte {
	out := *judging(def, 1)
	out.ID, out.Schema, out.Name, out.Owner, out.SQL = 0, 0, "", "", ""
	out.Version, out.Oldest = 1, 0 // columns say which of them they came with
	out.KeyName, out.Uses, out.Versioned, out.Uniques = "", nil, false, nil
	out.References = nil                // they are judged when a table takes the rows
	out.PlanCodec, out.Functions = 0, 0 // what they change is in the expressions
	out.Columns = slices.Clone(def.Columns)
	for i := range out.Columns {
		c := &out.Columns[i]
		c.Name, c.Default, c.Identity = "", nil, catalog.NoIdentity
	}
	out.Checks = slices.Clone(def.Checks)
	for i := range out.Checks {
		out.Checks[i].Name, out.Checks[i].SQL = "", ""
	}
	slices.SortFunc(out.Checks, func(x, y catalog.Check) int { return bytes.Compare(x.Expr, y.Expr) })
	return catalog.AppendDefinition(nil, &out)
}

// Refers reports whether a load has the entries of exactly the foreign keys of a table.
func (l *LoadBulk) Refers(table *catalog.Relation) bool {
	return slices.EqualFunc(l.Def.References, table.References, func(a, b catalog.Reference) bool {
		return a.ID == b.ID
	})
}

// Fits reports whether rows that were judged by one definition are good for a table, and gives the
// unique constraints of that with where their entries stand.
func Fits(judged, table *catalog.Relation) (uniques []catalog.Unique, ok bool) {
	if len(judged.Uniques) != len(table.Uniques) || !bytes.Equal(shape(judged), shape(table)) {
		return nil, false
	}
	uniques, taken := slices.Clone(table.Uniques), make([]bool, len(judged.Uniques))
	for i := range uniques {
		u := &uniques[i]
		at := 0
		for ; at < len(taken); at++ {
			j := &judged.Uniques[at]
			if !taken[at] && slices.Equal(j.Columns, u.Columns) &&
				j.NullsNotDistinct == u.NullsNotDistinct && bytes.Equal(j.Where, u.Where) {
				break
			}
		}
		if at == len(taken) {
			return nil, false
		}
		u.Entries, taken[at] = uint32(at+1), true // as judging has numbered them
	}
	return uniques, true
}
