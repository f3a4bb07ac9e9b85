package catalog

import (
	"slices"

	"weir/internal/canon"
	"weir/internal/txt"
	"weir/stream/value"
)

// MaxReferences is the maximum number of foreign keys of a table; exceeding it is SQLSTATE 54000.
// Unique constraints count towards the limit on indexes instead.
const MaxReferences = 64

// Strange returns the position in foreign key f of the first column whose type does not
// match that of the referenced column in parent, or -1 if all match. Integer types of different
// widths match.
func (r *Relation) Strange(f *Reference, parent *Relation) int {
	isInteger := func(k value.Kind) bool {
		return k == value.Int2 || k == value.Int4 ||
			k == value.Int8
	}
	for i, c := range f.Columns {
		x, y := r.Columns[c].Type.Kind, parent.Columns[f.To[i]].Type.Kind
		if x != y && !(isInteger(x) && isInteger(y)) {
			return i
		}
	}
	return -1
}

// TakesConstraint reports whether name is available for a new constraint of r.
func (r *Relation) TakesConstraint(name string) bool {
	key, _ := r.PrimaryKey()
	return name != key &&
		!slices.ContainsFunc(r.Checks, func(c Check) bool { return c.Name == name }) &&
		!slices.ContainsFunc(r.Uniques, func(u Unique) bool { return u.Name == name && !u.Index }) &&
		!slices.ContainsFunc(r.References, func(f Reference) bool { return f.Name == name })
}

// UniqueBy returns the unique constraint that owns the given index of r, or nil if it is an
// ordinary index.
func (r *Relation) UniqueBy(index uint32) *Unique {
	for i := range r.Uniques {
		if r.Uniques[i].ID == index {
			return &r.Uniques[i]
		}
	}
	return nil
}

// Reference returns the foreign key of r with the given id, or nil if there is none.
func (r *Relation) Reference(id uint32) *Reference {
	for i := range r.References {
		if r.References[i].ID == id {
			return &r.References[i]
		}
	}
	return nil
}

// ReferredBy returns the tables that have foreign keys to the given table, in ascending order of
// ids. This includes the table itself if it is self-referencing.
func (c *Catalog) ReferredBy(id uint32) []*Relation {
	var out []*Relation
	for _, child := range c.referred[id] {
		out = append(out, c.byID[child])
	}
	return out
}

// refer updates the reverse index of foreign keys when the definition now replaces the definition
// old. Either may be nil.
func (c *Catalog) refer(old, now *Relation) {
	if old != nil {
		for _, f := range old.References {
			left := slices.DeleteFunc(slices.Clone(c.referred[f.Parent]),
				func(id uint32) bool { return id == old.ID })
			if c.referred[f.Parent] = left; len(left) == 0 {
				delete(c.referred, f.Parent)
			}
		}
	}
	if now != nil {
		for _, f := range now.References {
			if list := c.referred[f.Parent]; !slices.Contains(list, now.ID) {
				list = append(slices.Clone(list), now.ID)
				slices.Sort(list)
				c.referred[f.Parent] = list
			}
		}
	}
}

// Constrain assigns ids to the new constraints of r, which must already be in c. It creates the
// indexes of the new unique constraints and returns them. It fails with the errors of
// CheckNewIndex, or with SQLSTATE 54000 if there are too many foreign keys.
func (c *Catalog) Constrain(r *Relation) (made []*Index, err error) {
	if len(r.References) > MaxReferences {
		return nil, &Error{SQLState: "54000", Message: txt.Sprintf(
			"table %q exceeds the protocol's limit of %d foreign keys", r.Name, MaxReferences)}
	}
	for i := range r.Uniques {
		u := &r.Uniques[i]
		if u.ID != 0 {
			if x := c.indexes[u.ID]; x != nil && x.Name != u.Name {
				if err := c.RenameIndex(u.ID, u.Name); err != nil {
					return nil, err
				}
			}
			continue
		}
		x := &Index{Name: u.Name, Of: r.ID, Columns: u.IndexColumns()}
		if err := c.CreateIndex(x); err != nil {
			return nil, err
		}
		u.ID = x.ID
		made = append(made, x)
	}
	for i := range r.References {
		f := &r.References[i]
		if f.ID == 0 {
			f.ID = c.allocateID(r.Schema)
		}
		if f.Parent == 0 {
			f.Parent = r.ID
		}
	}
	c.refer(nil, r)
	return made, nil
}

// appendConstraints encodes the constraints of a table: the name of the primary key, the unique
// constraints and the foreign keys.
func appendConstraints(b []byte, r *Relation) []byte {
	b = AppendUniques(canon.AppendString(b, r.KeyName), r.Uniques)
	return AppendReferences(b, r.References)
}

// readConstraints decodes the output of appendConstraints.
func readConstraints(rd *canon.Reader, r *Relation) {
	lastColumn := max(len(r.Columns)-1, 0)
	r.KeyName = rd.String()
	r.Uniques = ReadUniques(rd, lastColumn)
	r.References = ReadReferences(rd, lastColumn, MaxColumns)
	if r.Kind != Table && (r.KeyName != "" || len(r.Uniques)+len(r.References) > 0) {
		rd.Fail(canon.ErrValue)
	}
}
