package catalog

import "weir/internal/canon"

// Unique constraints, foreign keys, sequence parameters and comments are plain values whose
// canonical encoding is part of their relation's definition leaf. They do not validate themselves
// against the relation; the Catalog does that.

// Timing specifies when a constraint is checked.
type Timing uint8

// The constraint timings.
const (
	Immediate         Timing = 0 // at the end of each statement
	Deferrable        Timing = 1 // like Immediate, unless SET CONSTRAINTS defers it
	InitiallyDeferred Timing = 2 // at commit, unless SET CONSTRAINTS makes it immediate
)

// Unique is a unique constraint: no two rows of a table may be equal in Columns. By default, a row
// with NULL in any of them is distinct from all others.
type Unique struct {
	// ID is the id of the constraint's index, which has the same name and which queries can use like
	// any other index. Together with the table's storage id, it also identifies the entries that are
	// used to check the constraint.
	ID      uint32
	Name    string
	Columns []int
	Timing  Timing

	Primary          bool // the PRIMARY KEY of a table that is stored by row number
	NullsNotDistinct bool
	Index            bool // created by CREATE UNIQUE INDEX, so not a constraint in SQL's sense
	// Where is the predicate of a partial index, encoded as an expression over the table's columns. If
	// it is nil, the constraint covers all rows.
	Where []byte
	// Entries, if not 0, identifies the constraint's entries instead of ID. It is set when the entries
	// were built by a bulk load before the rows were attached to the table.
	Entries uint32

	// Keys are the columns of an index on expressions, and nil for any other. Rows are then compared
	// by Keys, and Columns lists the columns that they read, in ascending order.
	Keys []IndexColumn
	// Calls lists the user-defined functions whose bodies are inlined in Keys and Where.
	Calls []uint32
	// AllowsDuplicates marks an index on expressions that is not unique. It is a constraint all the
	// same, because the table cannot have a row for which an expression fails. It has no entries.
	AllowsDuplicates bool
	// Exclusion is set for an EXCLUDE constraint, which always has Keys.
	Exclusion Exclusion
}

// Exclusion describes an EXCLUDE constraint. Its zero value stands for none.
type Exclusion struct {
	Method string // the declared access method, which only the system catalogs use
	// Overlap is the position among the keys, counted from 1, of the range that is compared with &&.
	// All other keys are compared with =. It is 0 if all are.
	Overlap int
}

// Excludes reports whether u is an EXCLUDE constraint.
func (u *Unique) Excludes() bool { return u.Exclusion.Method != "" }

// OnColumns reports whether the constraint makes Columns unique, as opposed to expressions.
func (u *Unique) OnColumns() bool { return u.Keys == nil }

// IndexColumns returns the columns of the constraint's index.
func (u *Unique) IndexColumns() []IndexColumn {
	if !u.OnColumns() {
		return u.Keys
	}
	out := make([]IndexColumn, len(u.Columns))
	for i, c := range u.Columns {
		out[i].Column = c
	}
	return out
}

// Unit returns the number that, together with the table's storage id, identifies the constraint's
// entries.
func (u *Unique) Unit() uint32 {
	if u.Entries != 0 {
		return u.Entries
	}
	return u.ID
}

// AppendUniques appends the encoding of unique constraints to b:
//
//	id u32, name, columns, timing, bits (1 primary, 2 NULLs not distinct, 4 an index,
//	8 Entries follows, 16 Where follows, 32 Keys and Calls follow, 64 allows duplicates,
//	128 the method and the position of && follow)
func AppendUniques(b []byte, list []Unique) []byte {
	b = canon.AppendUvarint(b, uint64(len(list)))
	for _, u := range list {
		b = canon.AppendU32(b, u.ID)
		b = canon.AppendString(b, u.Name)
		b = appendColumns(b, u.Columns)
		if b = append(b, byte(u.Timing), u.bits()); u.Entries != 0 {
			b = canon.AppendU32(b, u.Entries)
		}
		if len(u.Where) > 0 {
			b = canon.AppendString(b, string(u.Where))
		}
		if !u.OnColumns() {
			b = canon.AppendUvarint(AppendIndexColumns(b, u.Keys), uint64(len(u.Calls)))
			for _, id := range u.Calls {
				b = canon.AppendU32(b, id)
			}
		}
		if u.Excludes() {
			b = canon.AppendUvarint(canon.AppendString(b, u.Exclusion.Method), uint64(u.Exclusion.Overlap))
		}
	}
	return b
}

// ReadUniques decodes the output of AppendUniques. lastColumn is the greatest valid column number
// of the table.
func ReadUniques(rd *canon.Reader, lastColumn int) (out []Unique) {
	for range rd.Count() {
		u := Unique{ID: rd.U32(), Name: rd.String(), Columns: readColumns(rd, lastColumn)}
		u.Timing = Timing(rd.Byte())
		b := rd.Byte()
		u.Primary, u.NullsNotDistinct, u.Index = b&1 != 0, b&2 != 0, b&4 != 0
		if b&8 != 0 {
			u.Entries = rd.U32()
		}
		if b&16 != 0 {
			u.Where = []byte(rd.String())
		}
		if b&32 != 0 {
			u.Keys, u.AllowsDuplicates = ReadIndexColumns(rd, MaxIndexColumns, lastColumn), b&64 != 0
			for range rd.Count() {
				u.Calls = append(u.Calls, rd.U32())
			}
		}
		if b&128 != 0 {
			u.Exclusion = Exclusion{Method: rd.String(), Overlap: rd.Int(len(u.Keys))}
		}
		if u.Timing > InitiallyDeferred || (len(u.Columns) == 0 || u.Excludes()) && u.OnColumns() {
			rd.Fail(canon.ErrValue)
		}
		out = append(out, u)
	}
	return out
}

func (u *Unique) bits() (b byte) {
	for i, set := range []bool{
		u.Primary, u.NullsNotDistinct, u.Index, u.Entries != 0, len(u.Where) > 0, !u.OnColumns(),
		u.AllowsDuplicates, u.Excludes(),
	} {
		if set {
			b |= 1 << i
		}
	}
	return b
}

func appendColumns(b []byte, list []int) []byte {
	b = canon.AppendUvarint(b, uint64(len(list)))
	for _, c := range list {
		b = canon.AppendUvarint(b, uint64(c))
	}
	return b
}

func readColumns(rd *canon.Reader, last int) []int {
	var out []int
	for range rd.Count() {
		out = append(out, rd.Int(last))
	}
	return out
}
