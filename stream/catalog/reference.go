package catalog

import "weir/internal/canon"

// Action is the referential action that a foreign key takes when the referenced row is deleted or
// its key is updated. The letters are those of pg_constraint.
type Action byte

// The referential actions.
const (
	NoAction   Action = 'a'
	Restrict   Action = 'r'
	Cascade    Action = 'c'
	SetNull    Action = 'n'
	SetDefault Action = 'd'
)

// Reference is a foreign key: each row of its table refers to a row of the parent table through a
// unique key of the parent.
type Reference struct {
	ID       uint32 // identifies the entries used to find referencing rows, like Unique.ID
	Name     string // unique within the table
	Columns  []int  // the referencing columns
	Parent   uint32
	To       []int // the referenced columns of the parent, in the order of Columns
	OnDelete Action
	OnUpdate Action
	Set      []int // columns named in ON DELETE SET NULL or SET DEFAULT; empty means all
	Full     bool  // MATCH FULL: either all columns are NULL or none is
	Timing   Timing
	NotValid bool // as in Check; those rows have entries all the same
}

// AppendReferences appends the encoding of foreign keys to b:
//
//	id u32, name, columns, parent u32, parent columns, on delete, on update, set columns,
//	full, timing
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

// ReadReferences decodes the output of AppendReferences. lastColumn and lastParentColumn are the
// greatest valid column numbers of the table and of its parents.
func ReadReferences(rd *canon.Reader, lastColumn, lastParentColumn int) (out []Reference) {
	for range rd.Count() {
		f := Reference{ID: rd.U32(), Name: rd.String(), Columns: readColumns(rd, lastColumn)}
		f.Parent, f.To = rd.U32(), readColumns(rd, lastParentColumn)
		f.OnDelete, f.OnUpdate = Action(rd.Byte()), Action(rd.Byte())
		f.Set, f.Full, f.Timing = readColumns(rd, lastColumn), rd.Bool(), Timing(rd.Byte())
		if f.Timing > InitiallyDeferred || len(f.Columns) == 0 || len(f.Columns) != len(f.To) {
			rd.Fail(canon.ErrValue)
		}
		out = append(out, f)
	}
	return out
}
