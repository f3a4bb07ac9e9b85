package catalog

import (
	"slices"
	"strings"
)

// optionDroppedCleared is "true" for a table, and its history, whose stored rows have NULL in all
// dropped columns.
const optionDroppedCleared = "weir.dropped_cleared"

// SetDroppedCleared records in a definition under construction whether its statement, which drops a
// column, also clears the values of all dropped columns.
func (r *Relation) SetDroppedCleared(cleared bool) {
	text := ""
	if cleared {
		text = "true"
	}
	r.Options = r.Options.With(optionDroppedCleared, text)
}

// KeepsDropped reports whether the stored rows or batches of r may have values of dropped columns.
func (r *Relation) KeepsDropped() bool {
	return (r.Grows() || r.Kind == Stream) && r.Options.Get(optionDroppedCleared) == "" &&
		slices.ContainsFunc(r.Columns, func(c Column) bool { return c.Dropped() })
}

// BatchKeepsDropped reports whether a stream's batch of a schema version has a column that was
// dropped later.
func (r *Relation) BatchKeepsDropped(version uint32) bool {
	return slices.ContainsFunc(r.Conversions(), func(c Conversion) bool {
		return c.Drops && r.Columns[c.Column].Since <= version && version < c.Version
	})
}

// HiddenKey returns the name of a column that a view stores only as a part of its key, or "". It
// ignores system columns and the bounds of windows, which are not values of input rows.
func (r *Relation) HiddenKey() string {
	for _, c := range r.Columns {
		system := strings.HasPrefix(c.Name, "weir_") || strings.HasPrefix(c.Name, "window_")
		if r.Kind == View && c.Hidden && !system {
			return c.Name
		}
	}
	return ""
}
