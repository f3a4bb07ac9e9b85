package dml

import (
	"bytes"
	"cmp"
	"slices"
	"strconv"

	"weir/app/auth"
	"weir/app/replicated"
	"weir/app/table"
	"weir/app/tx"
	"weir/app/units"
	"weir/app/writeset"
	"weir/internal/canon"
	"weir/internal/invariant"
	"weir/protocol/feature"
	"weir/stream/catalog"
	"weir/stream/sql/bind"
)

// A load is dropped when it has received no part for idleBlocks, or is older than oldestBlocks
// and has no job. Blocks can be milliseconds apart, so the respective time must have passed too.
const (
	idleBlocks   = 1000
	oldestBlocks = 10_000
	idleMicros   = 15e6
	oldestMicros = 300e6
)

// MaxDefinitionBytes limits the size of a load's definition, which is stored in its leaf. It equals
// the limit for a table.
const MaxDefinitionBytes = 1_000_000

// Load is a bulk load in progress: rows that arrive in parts, over many blocks, before they are
// attached to a table. Its leaf is stored in the meta unit.
//
// A load has its own definition, copied from its table or from a table yet to be created, with new
// storage that no relation refers to. Rows are validated against it as they arrive (types, NOT
// NULL, CHECK, keys and UNIQUE). The statement COPY t FROM 'load:...' in package ddl then makes
// that storage the table's, or inserts the rows. It only needs to check with LoadFits that the
// table still matches, so a table created in the same transaction needs no special case. Foreign
// key entries are written with the rows but checked only on attachment, because parent rows can
// change until then.
//
// Rows are numbered by their position in the load, so the order in which parts arrive does not
// matter and a duplicate part is rejected. A load must never change a relation or be readable.
type Load struct {
	ID   uint64
	Role string // the owner
	Org  string
	// Def is the definition under which the rows are validated and stored. ID and Version are those of
	// the table. If the table does not exist yet, ID is 0 and SQL describes it.
	Def   *catalog.Relation
	Rows  uint64
	Bytes uint64 // payload bytes
	Next  uint64 // one past the highest row number
	Begun uint64 // height of the first part
	Seen  uint64 // height of the latest part
	// BegunAt and SeenAt are the times of those blocks, or 0 without feature.TimedLoads.
	BegunAt, SeenAt uint64
	// Signer is the key that began the load. It is zero without feature.LoadSigners.
	Signer auth.Key
	// Job is set if validators compute rows of the load.
	Job *Job
	// Stream is set if Def is that of a stream.
	Stream *StreamLoad
}

// The byte after the signer in a leaf says what follows.
const withNothing, withJob, withStream = 0, 1, 2

// withTimes is added to that byte if BegunAt and SeenAt come first.
const withTimes = 0x80

func isForStream(leaf []byte) bool {
	return leaf[0] == 0 && leaf[1+len(auth.Key{})]&^withTimes == withStream
}

// append appends the encoded leaf: role, organisation, rows, bytes, next, begun, seen, definition.
// A zero byte, the signer and the job or StreamLoad precede these if there is a signer.
func (l *Load) append(b []byte) []byte {
	if l.Signer != (auth.Key{}) {
		b = append(append(append(b, 0), l.Signer[:]...), withNothing)
		follows := len(b) - 1
		if l.SeenAt != 0 {
			b[follows] = withTimes
			b = canon.AppendUvarint(canon.AppendUvarint(b, l.BegunAt), l.SeenAt)
		}
		switch {
		case l.Job != nil:
			b[follows] |= withJob
			b = l.Job.append(b)
		case l.Stream != nil:
			b[follows] |= withStream
			b = l.Stream.append(b)
		}
	}
	b = canon.AppendString(canon.AppendString(b, l.Role), l.Org)
	for _, n := range []uint64{l.Rows, l.Bytes, l.Next, l.Begun, l.Seen} {
		b = canon.AppendUvarint(b, n)
	}
	return catalog.AppendDefinition(b, l.Def)
}

func decodeLoad(id uint64, leaf []byte) *Load {
	rd := canon.NewReader(leaf)
	l := &Load{ID: id}
	if leaf[0] == 0 { // the name of a role is not empty
		rd.Byte()
		if copy(l.Signer[:], rd.Take(len(l.Signer))); l.Signer == (auth.Key{}) {
			rd.Fail(canon.ErrValue)
		}
		follows := rd.Byte()
		if follows&withTimes != 0 {
			l.BegunAt, l.SeenAt = rd.Uvarint(), rd.Uvarint()
		}
		switch follows &^ withTimes {
		case withNothing:
		case withJob:
			l.Job = readJob(rd)
		case withStream:
			l.Stream = readStreamLoad(rd)
		default:
			rd.Fail(canon.ErrValue)
		}
	}
	l.Role, l.Org = rd.String(), rd.String()
	for _, n := range []*uint64{&l.Rows, &l.Bytes, &l.Next, &l.Begun, &l.Seen} {
		*n = rd.Uvarint()
	}
	def, err := catalog.DecodeDefinition(rd.Take(rd.Len()))
	invariant.Check(rd.Err() == nil && err == nil, "the leaf of load %d is broken: %v", id, err)
	l.Def = def
	return l
}

// LoadTables returns the tables whose keys or row counts the entry of a load in the meta unit
// reveals. 0 stands for a table that is being created from a client's rows.
func LoadTables(key, leaf []byte) []uint32 {
	switch l := decodeLoad(units.LoadOf(key), leaf); {
	case l.Job == nil:
		return []uint32{l.Def.ID}
	case l.Def.ID == 0: // the job creates its target
		return l.Job.loggedTables()
	default:
		return append(l.Job.inputs, l.Def.ID)
	}
}

// lookupLoad returns the load with the given id, or nil.
func lookupLoad(s *writeset.State, id uint64) *Load {
	leaf := s.System(units.KindMeta).Get(units.LoadKey(id))
	if leaf == nil {
		return nil
	}
	s.ChargeDefinition(len(leaf))
	return decodeLoad(id, leaf)
}

// FindLoad returns the load with the given id, which must belong to the signer.
func FindLoad(s *writeset.State, id uint64) (*Load, *tx.Reject) {
	l := lookupLoad(s, id)
	if l == nil {
		rej := tx.RejectSQL("55000", "load "+strconv.FormatUint(id, 10)+" does not exist")
		rej.Hint = "Loads that are not used in time are dropped: copy the rows again."
		return nil, rej
	}
	return l, l.checkOwner(s)
}

// checkOwner rejects any use of a load of another role, or of one that is already committed.
func (l *Load) checkOwner(s *writeset.State) *tx.Reject {
	switch name := "load " + strconv.FormatUint(l.ID, 10); {
	case l.Role != s.Member.Role:
		return tx.RejectSQL("42501", name+" belongs to another role")
	case l.Attached():
		return tx.RejectSQL("55000", name+" is already attached")
	}
	return nil
}

// Loads returns all loads in the meta unit, ordered by id.
func Loads(meta *replicated.Overlay) []*Load {
	var out []*Load
	for _, key := range meta.Keys(units.LoadKeys) {
		out = append(out, decodeLoad(units.LoadOf(key), meta.Get(key)))
	}
	return out
}

// Copies returns the definitions of the loads in a snapshot whose rows a client sends for a table.
func Copies(s *replicated.Snapshot) (defs []*catalog.Relation) {
	for _, l := range Loads(s.Reader(units.KindMeta)) {
		if l.Job == nil && l.Stream == nil {
			defs = append(defs, l.Def)
		}
	}
	return defs
}

func (l *Load) save(s *writeset.State) {
	s.System(units.KindMeta).Set(units.LoadKey(l.ID), l.append(nil))
}

// Forget deletes the load's leaf. The caller is responsible for its rows and its ChangeLogs.
func (l *Load) Forget(s *writeset.State) {
	l.stopLogging(s)
	s.System(units.KindMeta).Set(units.LoadKey(l.ID), nil)
}

// touch records that the load has advanced in the current block.
func (l *Load) touch(s *writeset.State) {
	if l.Seen = uint64(s.Height); s.X.Rules.Supports(feature.TimedLoads) {
		l.BegunAt, l.SeenAt = cmp.Or(l.BegunAt, uint64(s.Now)), uint64(s.Now)
	}
}

// Expired reports whether the load is to be dropped in the block with the given height and time.
func (l *Load) Expired(height, now uint64) bool {
	idle := height > l.Seen+idleBlocks && (l.SeenAt == 0 || now > l.SeenAt+idleMicros)
	old := height > l.Begun+oldestBlocks && (l.SeenAt == 0 || now > l.BegunAt+oldestMicros)
	return !l.Attached() && (idle || old && l.Job == nil)
}

// Few reports whether the load is small enough for one statement to insert row by row.
func (l *Load) Few() bool { return l.Rows <= table.StatementRows }

// loadDefinition derives a load's definition from that of its table. All unique constraints become
// immediate: rows are never removed from a load, so a duplicate would remain one.
func loadDefinition(def *catalog.Relation, storage uint64) *catalog.Relation {
	out := *def
	out.ReplaceRows(storage)
	out.Comments = nil
	out.Uniques = slices.Clone(def.Uniques)
	for i := range out.Uniques {
		u := &out.Uniques[i]
		u.ID, u.Entries, u.Timing = uint32(i+1), 0, catalog.Immediate
	}
	return &out
}

// shape encodes only the parts of a definition that affect how rows are validated and stored.
func shape(def *catalog.Relation) []byte {
	out := *loadDefinition(def, 1)
	out.ID, out.Schema, out.Name, out.Owner, out.SQL = 0, 0, "", "", ""
	out.Version, out.Oldest = 1, 0 // each column records the version that added it
	out.KeyName, out.Uses, out.Versioned, out.Uniques = "", nil, false, nil
	out.References = nil                // checked when the load is attached
	out.PlanCodec, out.Functions = 0, 0 // their effects are in the expressions
	out.ClearHistory()
	out.Options = slices.DeleteFunc(slices.Clone(out.Options), func(o catalog.Option) bool {
		return o.Name == catalog.OptionErased || o.Name == catalog.OptionTriggers || bind.IsTemplate(o)
	})
	out.Columns = slices.Clone(def.Columns)
	for i := range out.Columns {
		c := &out.Columns[i]
		c.Name, c.Default, c.Identity = "", nil, catalog.NoIdentity
	}
	out.Checks = slices.Clone(def.Checks)
	for i := range out.Checks {
		out.Checks[i] = catalog.Check{Expr: out.Checks[i].Expr}
	}
	slices.SortFunc(out.Checks, func(x, y catalog.Check) int { return bytes.Compare(x.Expr, y.Expr) })
	return catalog.AppendDefinition(nil, &out)
}

// Refers reports whether the load has entries for exactly the foreign keys of table.
func (l *Load) Refers(table *catalog.Relation) bool {
	return slices.EqualFunc(l.Def.References, table.References, func(a, b catalog.Reference) bool {
		return a.ID == b.ID
	})
}

// isFor reports whether the load was made for a table as it is now.
func (l *Load) isFor(table *catalog.Relation) bool {
	_, ok := LoadFits(l.Def, table)
	return ok && l.Def.ID == table.ID && l.Def.Version == table.Version && l.Refers(table)
}

// Generates reports whether the load has computed its generated columns as table does.
func (l *Load) Generates(table *catalog.Relation) bool {
	return slices.EqualFunc(l.Def.Columns, table.Columns, func(a, b catalog.Column) bool {
		return !b.Computed || bytes.Equal(a.Default, b.Default)
	})
}

// LoadFits reports whether rows validated under the definition loaded are also valid for table. It
// returns the table's unique constraints, updated to refer to the load's entries.
func LoadFits(loaded, table *catalog.Relation) (uniques []catalog.Unique, ok bool) {
	if len(loaded.Uniques) != len(table.Uniques) || !bytes.Equal(shape(loaded), shape(table)) {
		return nil, false
	}
	uniques, taken := slices.Clone(table.Uniques), make([]bool, len(loaded.Uniques))
	for i := range uniques {
		u := &uniques[i]
		at := 0
		for ; at < len(taken); at++ {
			j := &loaded.Uniques[at]
			if !taken[at] && slices.Equal(j.Columns, u.Columns) && slices.Equal(j.Keys, u.Keys) &&
				j.AllowsDuplicates == u.AllowsDuplicates && j.Exclusion == u.Exclusion &&
				j.NullsNotDistinct == u.NullsNotDistinct && bytes.Equal(j.Where, u.Where) {
				break
			}
		}
		if at == len(taken) {
			return nil, false
		}
		u.Entries, taken[at] = uint32(at+1), true // as numbered by loadDefinition
	}
	return uniques, true
}

// IsEmpty reports whether a table has no rows.
func IsEmpty(rows *replicated.Overlay) bool {
	_, more := readAfter(rows, nil, 0)
	return !more
}
