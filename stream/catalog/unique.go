package catalog

import "weir/internal/canon"

// FORMER PACKAGE part has what the definition of a relation says beside its columns: unique
// constraints, foreign keys, numbers of sequences, comments.
//
// They are plain values with their canonical encoding, which stands in the definition leaf. It must
// not know relations: a catalog judges whether they fit.

// Timing says when a constraint is judged.
type Timing uint8

// The timings.
const (
	Immediate        Timing = 0 // at the end of each statement
	Deferrable       Timing = 1 // the same, unless SET CONSTRAINTS says otherwise
	InitiallyDelayed Timing = 2 // at the end of the transaction, unless SET CONSTRAINTS says otherwise
)

// Unique says that no two rows of a table are equal in some columns. Rows with NULL there differ
// from all others.
type Unique struct {
	// ID is that of its index, which has its name, and which queries read like any other. Beside
	// the storage id of the table it names the entries by which the constraint is judged.
	ID      uint32
	Name    string
	Columns []int
	Timing  Timing

	Primary          bool // PRIMARY KEY of a table that is kept by the numbers of its rows
	NullsNotDistinct bool
	Index            bool // made by CREATE UNIQUE INDEX, and no constraint
	// Where says which rows it concerns: an expression over the columns of the table; nil: all.
	Where []byte
	// Entries names the entries in the place of ID: the rows came as a load, before their table had
	// them. 0: the ID does.
	Entries uint32
}

// Unit is the number that names the entries of the constraint beside the storage of its table.
func (u *Unique) Unit() uint32 {
	if u.Entries != 0 {
		return u.Entries
	}
	return u.ID
}

// AppendUniques appends unique constraints:
//
//	id u32, name, columns, timing, bits (1 primary, 2 NULLs not distinct, 4 an index,
//	8 the number of its entries follows, 16 its condition follows)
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
	}
	return b
}

// ReadUniques reads what AppendUniques writes, of a table whose last column is own.
func ReadUniques(rd *canon.Reader, own int) (out []Unique) {
	for range rd.Count() {
		u := Unique{ID: rd.U32(), Name: rd.String(), Columns: readColumns(rd, own)}
		u.Timing = Timing(rd.Byte())
		b := rd.Byte()
		u.Primary, u.NullsNotDistinct, u.Index = b&1 != 0, b&2 != 0, b&4 != 0
		if b&8 != 0 {
			u.Entries = rd.U32()
		}
		if b&16 != 0 {
			u.Where = []byte(rd.String())
		}
		if u.Timing > InitiallyDelayed || len(u.Columns) == 0 {
			rd.Fail(canon.ErrValue)
		}
		out = append(out, u)
	}
	return out
}

func (u *Unique) bits() (b byte) {
	for i, set := range []bool{
		u.Primary, u.NullsNotDistinct, u.Index, u.Entries != 0, len(u.Where) > 0,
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
