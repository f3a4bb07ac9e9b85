package catalog

import (
	"fmt"
	"slices"

	"weir/internal/canon"
	"weir/stream/value"
)

// MaxReferences is how many foreign keys a table may have; else 54000. Unique constraints count as
// indexes.
const MaxReferences = 64

// Strange is the first column of a foreign key of r whose values are no keys of the parent's, by
// the types that both have; -1: there is none.
func (r *Relation) Strange(f *Reference, parent *Relation) int {
	whole := func(k value.Kind) bool { return k == value.Int2 || k == value.Int4 || k == value.Int8 }
	for i, c := range f.Columns {
		x, y := r.Columns[c].Type.Kind, parent.Columns[f.To[i]].Type.Kind
		if x != y && !(whole(x) && whole(y)) {
			return i
		}
	}
	return -1
}

// TakesConstraint reports whether a name is free for a constraint of r.
func (r *Relation) TakesConstraint(name string) bool {
	key, _ := r.PrimaryKey()
	return name != key &&
		!slices.ContainsFunc(r.Checks, func(c Check) bool { return c.Name == name }) &&
		!slices.ContainsFunc(r.Uniques, func(u Unique) bool { return u.Name == name && !u.Index }) &&
		!slices.ContainsFunc(r.References, func(f Reference) bool { return f.Name == name })
}

// UniqueBy is the constraint of an index of r, nil if that is an index like any other.
func (r *Relation) UniqueBy(index uint32) *Unique {
	for i := range r.Uniques {
		if r.Uniques[i].ID == index {
			return &r.Uniques[i]
		}
	}
	return nil
}

// Reference is the foreign key of r with an id, nil if there is none.
func (r *Relation) Reference(id uint32) *Reference {
	for i := range r.References {
		if r.References[i].ID == id {
			return &r.References[i]
		}
	}
	return nil
}

// ReferredBy lists the tables that have foreign keys to a table, in ascending order of ids; itself
// too, if it has one.
func (c *Catalog) ReferredBy(id uint32) []*Relation {
	var out []*Relation
	for _, child := range c.referred[id] {
		out = append(out, c.byID[child])
	}
	return out
}

// refer notes which tables a definition refers to that takes the place of another; nil: none.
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

// Constrain gives the new constraints of a table, which is in c, their ids, and makes the indexes
// of the unique ones, which it returns. The errors are those of CheckNewIndex, and 54000.
func (c *Catalog) Constrain(r *Relation) (made []*Index, err error) {
	if len(r.References) > MaxReferences {
		return nil, &Error{SQLState: "54000", Message: fmt.Sprintf(
			"%q has more foreign keys than a table can have, %d", r.Name, MaxReferences)}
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
		x := &Index{Name: u.Name, Of: r.ID}
		for _, col := range u.Columns {
			x.Columns = append(x.Columns, IndexColumn{Column: col})
		}
		if err := c.CreateIndex(x); err != nil {
			return nil, err
		}
		u.ID = x.ID
		made = append(made, x)
	}
	for i := range r.References {
		f := &r.References[i]
		if f.ID == 0 {
			f.ID = c.take(r.Schema)
		}
		if f.Parent == 0 {
			f.Parent = r.ID
		}
	}
	c.refer(nil, r)
	return made, nil
}

// appendConstraints appends the constraints of a table: name of the primary key, uniques,
// references.
func appendConstraints(b []byte, r *Relation) []byte {
	b = AppendUniques(canon.AppendString(b, r.KeyName), r.Uniques)
	return AppendReferences(b, r.References)
}

// readConstraints reads what appendConstraints writes.
func readConstraints(rd *canon.Reader, r *Relation) {
	own := max(len(r.Columns)-1, 0)
	r.KeyName = rd.String()
	r.Uniques = ReadUniques(rd, own)
	r.References = ReadReferences(rd, own, MaxColumns)
	if r.Kind != Table && (r.KeyName != "" || len(r.Uniques)+len(r.References) > 0) {
		rd.Fail(canon.ErrValue)
	}
}
