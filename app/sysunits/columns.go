package sysunits

import (
	"slices"

	"weir/app/auth"
	"weir/internal/bitset"
	"weir/stream/catalog"
	"weir/stream/plan"
)

// Covers reports whether a privilege on the granted columns allows a statement that names the given
// ones. As in PostgreSQL, a statement that names none needs the privilege on any column.
func Covers(def *catalog.Relation, granted, named bitset.Set) bool {
	if named != "" {
		return named.Without(granted) == ""
	}
	return granted != "" && slices.ContainsFunc(def.ShownColumns(), granted.Has)
}

// mayRead reports whether the grants on def, or on its columns, allow a reading.
func (r *Readers) mayRead(def *catalog.Relation, read plan.Reading) (bool, error) {
	may, err := auth.MayRead(r.Grants, def.ID, def.Owner, read.By)
	if may || err != nil || !read.Named.Partial {
		return may, err
	}
	c, err := auth.ColumnsOn(r.Grants, def.ID, read.By)
	return err == nil && Covers(def, c.Select, read.Named.Columns), err
}

// columnRights returns the names of the privileges on each column, or nil if there are none.
func columnRights(def *catalog.Relation, c auth.Columns) (out map[int][]string) {
	if c == (auth.Columns{}) {
		return nil
	}
	out = map[int][]string{}
	for _, i := range def.ShownColumns() {
		for _, r := range rights {
			if c.For(r.right).Has(i) {
				out[i] = append(out[i], r.name)
			}
		}
	}
	return out
}
