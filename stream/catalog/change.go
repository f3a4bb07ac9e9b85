package catalog

import (
	"fmt"
	"strings"

	"weir/internal/invariant"
)

// droppedPrefix is the prefix of the name of a dropped column. It is chosen so that it cannot be
// mistaken for a user's column.
const droppedPrefix = "........pg.dropped."

// DropColumn drops column i from r, a definition that is still under construction. The column keeps
// its number and remains in stored rows. New rows have NULL in it.
func (r *Relation) DropColumn(i int) {
	c := r.Columns[i]
	r.Columns[i] = Column{
		Name: fmt.Sprintf("%s%d........", droppedPrefix, i+1), Type: c.Type, Hidden: true,
		Since: c.Since, Fill: c.Fill,
	}
}

// Dropped reports whether a column was dropped.
func (c *Column) Dropped() bool { return c.Hidden && strings.HasPrefix(c.Name, droppedPrefix) }

// Change replaces the relation that has r's id with r, which may have a different name or schema,
// and updates its derived relations and indexes accordingly. It returns r followed by the derived
// relations. It fails with the same name errors as CheckNew.
func (c *Catalog) Change(r *Relation) ([]*Relation, error) {
	old := c.byID[r.ID]
	invariant.Check(old != nil && old.Kind == r.Kind, "relation %d cannot change", r.ID)
	was := append([]*Relation{old}, c.Derived(r.ID)...)
	for _, o := range was {
		delete(c.byName, o.Named())
	}
	now := append([]*Relation{r}, derived(r)...)
	if old.Named() != r.Named() {
		if err := c.CheckNew(r); err != nil {
			return nil, err
		}
	}
	out := now[:0]
	for _, n := range now {
		for _, o := range was {
			if o.Kind != n.Kind {
				continue
			}
			if n.ID = o.ID; n != r {
				n.Of, n.Storage = r.ID, o.Storage
			}
			c.store(n)
			out = append(out, n)
		}
	}
	c.refer(old, r)
	for _, x := range c.Indexes(r.ID) {
		if x.schema != r.Schema {
			if err := c.taken(x.in(r)); err != nil {
				return nil, err
			}
			moved := *x
			c.putIndex(&moved, r.Schema)
		}
	}
	return out, nil
}

// RenameIndex renames an index.
func (c *Catalog) RenameIndex(id uint32, name string) error {
	x := *c.indexes[id]
	if err := CheckRelationName(name); err != nil {
		return err
	}
	if err := c.taken(Name{x.schema, name}); err != nil {
		return err
	}
	x.Name = name
	c.putIndex(&x, x.schema)
	return nil
}
