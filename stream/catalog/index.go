package catalog

import (
	"bytes"
	"cmp"
	"fmt"
	"slices"

	"weir/internal/canon"
	"weir/internal/invariant"
	"weir/internal/txt"
)

// The leaves of an index. Its id comes from the counter of relations.
const (
	// LeafIndex is its definition, which only DDL changes.
	LeafIndex LeafKind = 5
	// LeafIndexFill says how far it has been filled; an index without it has every row.
	LeafIndexFill LeafKind = 6
)

// Limits of indexes.
const (
	MaxIndexes      = 16 // indexes of a relation; else 54000
	MaxIndexColumns = 32 // columns of an index; else 54011
)

const (
	indexFormat     = 1
	coveringFormat  = 2 // like indexFormat, for an index with CoversKey
	indexFillFormat = 1
)

// Index is another order of the rows of a table or view: by some of its columns, then by its key.
type Index struct {
	ID      uint32
	Name    string // in one namespace with relations
	Of      uint32 // the relation, whose owner owns it
	SQL     string // canonical text of the CREATE statement
	Columns []IndexColumn
	// Where is the condition with which the index was made, an expression over the columns of the
	// relation; nil: none. The index has all rows; a unique one judges those that it is true for, and
	// has it in its Unique instead.
	Where []byte
	// CoversKey marks a unique index of a materialized view. It needs no enforcement, because its
	// columns include the view's key.
	CoversKey bool
	schema    uint32 // of the relation
}

// Indexes returns the indexes of a relation in ascending order of ids; every one for 0, but for
// those of successors.
func (c *Catalog) Indexes(of uint32) []*Index {
	var out []*Index
	if c.scan(len(c.indexes)); of != 0 {
		return append(out, c.indexesOf[of]...)
	}
	//weir:unordered the result is sorted below
	for _, x := range c.indexes {
		if c.successors[x.Of] == nil {
			out = append(out, x)
		}
	}
	slices.SortFunc(out, func(a, b *Index) int { return cmp.Compare(a.ID, b.ID) })
	return out
}

// unlist removes an index, if it exists, from the list of its relation.
func (c *Catalog) unlist(id uint32) {
	if x := c.indexes[id]; x != nil {
		rest := slices.DeleteFunc(slices.Clone(c.indexesOf[x.Of]), func(y *Index) bool { return y == x })
		if c.indexesOf[x.Of] = rest; len(rest) == 0 {
			delete(c.indexesOf, x.Of)
		}
	}
}

// IndexByID returns the index of an id, nil if there is none.
func (c *Catalog) IndexByID(id uint32) *Index { return c.indexes[id] }

// taken refuses the name of a relation or an index (42P07).
func (c *Catalog) taken(name Name) error {
	if c.byName[name] == nil && len(c.indexNames[name]) == 0 {
		return nil
	}
	return &Error{SQLState: "42P07", Message: txt.Sprintf("relation %q already exists", name.Name)}
}

// CheckNewIndex judges whether an index could be created: its name (42602, 42622, 42939, 42P07),
// its columns (54011), one more of the relation (54000).
func (c *Catalog) CheckNewIndex(x *Index) error {
	if err := CheckRelationName(x.Name); err != nil {
		return err
	}
	if err := c.taken(x.in(c.byID[x.Of])); err != nil {
		return err
	}
	if len(x.Columns) > MaxIndexColumns {
		return &Error{
			SQLState: "54011",
			Message:  fmt.Sprintf("cannot use more than %d columns in an index", MaxIndexColumns),
		}
	}
	if len(c.Indexes(x.Of)) >= MaxIndexes {
		return &Error{
			SQLState: "54000",
			Message: txt.Sprintf("%q has as many indexes as a relation can have, %d",
				c.byID[x.Of].Name, MaxIndexes),
			Hint: "Drop one first.",
		}
	}
	return nil
}

// CreateIndex adds x under an id of its own. x must not be in any catalog yet. Of a view that is
// being replaced it is one of its successor. The errors are those of CheckNewIndex.
func (c *Catalog) CreateIndex(x *Index) error {
	r := c.Next().byID[x.Of]
	invariant.Check(r != nil && x.Fits(r), "index %q does not fit relation %d", x.Name, x.Of)
	if err := c.CheckNewIndex(x); err != nil {
		return err
	}
	if s := c.successors[SuccessorOf(x.Of)]; s != nil {
		x.Of = s.ID
	}
	x.ID = c.allocateID(r.Schema)
	c.putIndex(x, r.Schema)
	return nil
}

// putIndex adds an index under its id to those of a schema, in the place of one with that id.
func (c *Catalog) putIndex(x *Index, schema uint32) {
	c.DropIndex(x.ID)
	x.schema = schema
	c.indexes[x.ID] = x
	c.indexesOf[x.Of] = append(slices.Clone(c.indexesOf[x.Of]), x)
	slices.SortFunc(c.indexesOf[x.Of], func(a, b *Index) int { return cmp.Compare(a.ID, b.ID) })
	at := Name{schema, x.Name}
	ids := append(slices.Clone(c.indexNames[at]), x.ID)
	slices.Sort(ids)
	c.indexNames[at] = ids
}

// DropIndex removes an index.
func (c *Catalog) DropIndex(id uint32) {
	x := c.indexes[id]
	if x == nil {
		return
	}
	c.unlist(id)
	delete(c.indexes, id)
	at := Name{x.schema, x.Name}
	left := slices.DeleteFunc(slices.Clone(c.indexNames[at]), func(o uint32) bool { return o == id })
	if c.indexNames[at] = left; len(left) == 0 {
		delete(c.indexNames, at)
	}
}

// in is what x is called as an index of r.
func (x *Index) in(r *Relation) Name { return Name{r.Schema, x.Name} }

// Named returns the name of x, once x is in a catalog.
func (x *Index) Named() Name { return Name{x.schema, x.Name} }

// Indexable reports whether a relation can have indexes.
func (r *Relation) Indexable() bool { return r.Kind == Table || r.Kind == View }

// Fits reports whether x can be an index of r. A view that is replaced may hide a column that it
// showed: its indexes stay.
func (x *Index) Fits(r *Relation) bool {
	return x.Of == r.ID && (r.Indexable() || r.Kind == Successor) && len(x.Columns) > 0 &&
		!slices.ContainsFunc(x.Columns, func(c IndexColumn) bool {
			return c.Column >= len(r.Columns)
		})
}

// AppendIndex appends the definition leaf of x:
//
//	format, id u32, relation u32, name, SQL,
//	columns (column, order: 1 descending, 2 NULLs first), the condition if it has one
func AppendIndex(b []byte, x *Index) []byte {
	if x.CoversKey {
		b = append(b, coveringFormat)
	} else {
		b = append(b, indexFormat)
	}
	b = canon.AppendU32(b, x.ID)
	b = canon.AppendU32(b, x.Of)
	b = canon.AppendString(b, x.Name)
	b = canon.AppendString(b, x.SQL)
	b = AppendIndexColumns(b, x.Columns)
	if len(x.Where) > 0 {
		b = canon.AppendString(b, string(x.Where))
	}
	return b
}

// Condition is the condition of an index, nil if it has none.
func (r *Relation) Condition(x *Index) []byte {
	if u := r.UniqueBy(x.ID); u != nil {
		return u.Where
	}
	return x.Where
}

// IsUnique reports whether an index of r was declared unique.
func (r *Relation) IsUnique(x *Index) bool {
	u := r.UniqueBy(x.ID)
	return x.CoversKey || u != nil && !u.AllowsDuplicates && !u.Excludes()
}

// DecodeIndex reads the definition leaf of an index. It accepts only what AppendIndex writes.
func DecodeIndex(b []byte) (*Index, error) {
	rd := canon.NewReader(b)
	format := rd.Byte()
	if format != indexFormat && format != coveringFormat {
		rd.Fail(errFormat)
	}
	x := &Index{ID: rd.U32(), Of: rd.U32(), Name: rd.String(), SQL: rd.String()}
	x.Columns, x.CoversKey = ReadIndexColumns(rd, MaxIndexColumns, widest-1), format == coveringFormat
	if rd.Len() > 0 {
		x.Where = []byte(rd.String())
	}
	if err := rd.Close(); err != nil {
		return nil, err
	}
	if !bytes.Equal(AppendIndex(make([]byte, 0, len(b)), x), b) {
		return nil, errCanonical
	}
	return x, nil
}

// AppendIndexFill appends the leaf of an index that is being filled: format, then the greatest
// key of the relation that was read; nothing before the first.
func AppendIndexFill(b, read []byte) []byte {
	return append(append(b, indexFillFormat), read...)
}

// DecodeIndexFill reads the leaf of an index that is being filled.
func DecodeIndexFill(b []byte) (read []byte, err error) {
	if len(b) == 0 || b[0] != indexFillFormat {
		return nil, errFormat
	}
	return bytes.Clone(b[1:]), nil
}
