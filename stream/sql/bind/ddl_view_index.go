package bind

import (
	"slices"

	"weir/stream/catalog"
)

// A view cannot refuse a row, so it can have a unique index only if its query guarantees that the
// indexed columns are unique.

// coversKey reports whether the columns of an index include the key of a view.
func coversKey(x *catalog.Index, view *catalog.Relation) bool {
	return len(view.Key) > 0 && !slices.ContainsFunc(view.Key, func(k int) bool {
		return !slices.ContainsFunc(x.Columns, func(c catalog.IndexColumn) bool { return c.Column == k })
	})
}

// uncoveredKey returns the error for a unique index that does not include the key of its view.
func (b *binder) uncoveredKey(at int, view *catalog.Relation) error {
	var key []string
	for _, k := range view.Key {
		if c := view.Columns[k]; !c.Hidden {
			key = append(key, c.Name)
		}
	}
	hint := "Its query does not guarantee unique rows. Omit UNIQUE."
	if len(key) > 0 && len(key) == len(view.Key) {
		hint = "The key of its query is " + quotedList(key) + ". Include these columns, or omit UNIQUE."
	}
	return b.unsupported(at, "a unique index that does not include the key of its view is", hint)
}

// checkUniqueIndex rejects a new query for a view if x is unique and the query does not guarantee
// that.
func (b *binder) checkUniqueIndex(x *catalog.Index, view *catalog.Relation, at int) error {
	if !x.CoversKey || coversKey(x, view) {
		return nil
	}
	e := b.errorf(at, stateBadTable,
		"the new query of view %q does not guarantee its unique index %q", view.Name, x.Name)
	e.Hint = "Drop the index first."
	return e
}
