package catalog

import "strconv"

// Describe names a relation in a message about dependencies. A view is given with its schema and
// owner, because it often belongs to someone other than the reader of the message.
func (c *Catalog) Describe(r *Relation) string {
	if r.Kind != View && r.Kind != PlainView && r.Kind != Successor {
		return strconv.Quote(r.Name)
	}
	name := strconv.Quote(c.SchemaName(r.Schema) + "." + r.Name)
	if r.Owner == "" {
		return name
	}
	return name + " (owner " + strconv.Quote(r.Owner) + ")"
}
