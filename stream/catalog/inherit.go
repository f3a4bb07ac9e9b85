package catalog

// Inherit transfers everything owned by the roles in from to heir. It returns the changed
// definitions in ascending order of ids.
func (c *Catalog) Inherit(from []string, heir string) (
	relations []*Relation, functions []*Function,
) {
	gone := make(map[string]bool, len(from))
	for _, role := range from {
		gone[role] = true
	}
	for _, r := range c.everything() {
		if gone[r.Owner] {
			next := *r
			next.Owner, relations = heir, append(relations, &next)
			c.store(&next)
		}
	}
	for _, id := range sortedIDs(c, c.successors) {
		if gone[c.successors[id].Owner] {
			next := *c.successors[id]
			next.Owner, c.successors[id], relations = heir, &next, append(relations, &next)
		}
	}
	for _, id := range sortedIDs(c, c.functions) {
		if gone[c.functions[id].Owner] {
			f := *c.functions[id]
			f.Owner, c.functions[id] = heir, &f
			functions = append(functions, &f)
		}
	}
	return relations, functions
}
