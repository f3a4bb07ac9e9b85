package deparse

import (
	"slices"

	"weir/stream/catalog"
)

// useFormerLayout makes the columns of a view that was reshaped correspond to those of the binding,
// as the columns of a table always do.
func (s *source) useFormerLayout() {
	layout := s.def.FormerLayout(s.binding.Version)
	if layout == nil {
		return
	}
	then := *s.def
	then.Columns = nil
	var kept []int
	for i, c := range layout {
		at := c.In(s.def)
		then.Columns = append(then.Columns, catalog.Column{Type: c.Type, Hidden: c.Hidden})
		switch {
		case at >= 0:
			then.Columns[i].Name, kept = s.def.Columns[at].Name, append(kept, at)
		case !c.Hidden:
			then.DropColumn(i)
		}
	}
	for i, c := range s.def.Columns {
		if !slices.Contains(kept, i) {
			then.Columns = append(then.Columns, c)
		}
	}
	s.def, s.reordered = &then, !slices.IsSorted(kept)
}

// ignoresLayouts reports whether views have only moved, lost or gained columns in ways that the
// unchanged text cannot notice. Its plan may still differ in the order of intermediate columns.
func (v *view) ignoresLayouts() bool {
	return len(v.edits) == 0 && v.count(v.start, "natural") == 0 &&
		slices.ContainsFunc(v.sources, func(s *source) bool { return s.reordered }) &&
		!slices.ContainsFunc(v.sources, func(s *source) bool { return s.changed() && v.notices(s) })
}

// notices reports whether the text depends on more of a source than the columns that it names.
func (v *view) notices(s *source) bool {
	for i := range s.columnCount() {
		if then, now := s.baseColumn(i); then != now && v.count(v.start, then)+v.count(v.start, now) > 0 {
			return true
		}
	}
	return s.alias != nil && len(items(s.alias.ColNames)) > 0 || s.first < 0 ||
		v.is(s.first-1, "table") || v.readsWholeRows(s)
}
