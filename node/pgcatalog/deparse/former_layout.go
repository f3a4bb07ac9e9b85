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
