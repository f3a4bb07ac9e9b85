package catalog

import "weir/internal/txt"

// Describe names a relation in a message about dependencies. A view is given with its schema and
// owner, because it often belongs to someone other than the reader of the message.
func (c *Catalog) Describe(r *Relation) string {
	if r.Kind != View && r.Kind != PlainView && r.Kind != Successor {
		return txt.Quote(r.Name)
	}
	name := txt.Quote(c.SchemaName(r.Schema) + "." + r.Name)
	if r.Owner == "" {
		return name
	}
	return name + " (owner " + txt.Quote(r.Owner) + ")"
}
