package catalog

import "weir/internal/canon"

// Action is what a foreign key does to rows whose parent goes or gets another key. The letters are
// those of pg_constraint.
type Action byte

// The actions.
const (
	NoAction   Action = 'a'
	Restrict   Action = 'r'
	Cascade    Action = 'c'
	SetNull    Action = 'n'
	SetDefault Action = 'd'
)

// Reference is a foreign key: rows of its table name rows of a parent, by unique columns of that.
type Reference struct {
	ID       uint32 // names the entries by which children are found, as that of Unique
	Name     string // unique in the table
	Columns  []int  // of the table
	Parent   uint32
	To       []int // columns of the parent, in the order of Columns
	OnDelete Action
	OnUpdate Action
	Set      []int // ON DELETE SET NULL or SET DEFAULT (columns); empty: all
	Full     bool  // MATCH FULL: all columns are NULL or none
	Timing   Timing
}

// AppendReferences appends foreign keys:
//
//	id u32, name, columns, parent u32, its columns, on delete, on update, set columns, full, timing
func AppendReferences(b []byte, list []Reference) []byte {
	b = canon.AppendUvarint(b, uint64(len(list)))
	for _, f := range list {
		b = canon.AppendU32(b, f.ID)
		b = canon.AppendString(b, f.Name)
		b = appendColumns(b, f.Columns)
		b = canon.AppendU32(b, f.Parent)
		b = appendColumns(b, f.To)
		b = append(b, byte(f.OnDelete), byte(f.OnUpdate))
		b = appendColumns(b, f.Set)
		b = canon.AppendBool(b, f.Full)
		b = append(b, byte(f.Timing))
	}
	return b
}

// ReadReferences reads what AppendReferences writes, of a table whose last column is own, to
// parents whose last column is at most theirs.
func ReadReferences(rd *canon.Reader, own, theirs int) (out []Reference) {
	for range rd.Count() {
		f := Reference{ID: rd.U32(), Name: rd.String(), Columns: readColumns(rd, own)}
		f.Parent, f.To = rd.U32(), readColumns(rd, theirs)
		f.OnDelete, f.OnUpdate = Action(rd.Byte()), Action(rd.Byte())
		f.Set, f.Full, f.Timing = readColumns(rd, own), rd.Bool(), Timing(rd.Byte())
		if f.Timing > InitiallyDelayed || len(f.Columns) == 0 || len(f.Columns) != len(f.To) {
			rd.Fail(canon.ErrValue)
		}
		out = append(out, f)
	}
	return out
}
