package catalog

import "weir/internal/txt"

// LateRowsWarning returns what a proof says of a view that has Status.Late.
func (r *Relation) LateRowsWarning() string {
	return txt.Sprintf("materialized view %q has left out rows that came late", r.Name)
}
