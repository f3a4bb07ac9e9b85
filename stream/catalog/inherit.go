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
	for _, all := range []map[uint32]*Relation{c.byID, c.successors} {
		for _, id := range sortedIDs(c, all) {
			if !gone[all[id].Owner] {
				continue
			}
			r := *all[id]
			r.Owner, all[id] = heir, &r
			if c.byName[r.Named()] != nil && c.byName[r.Named()].ID == id {
				c.byName[r.Named()] = &r
			}
			relations = append(relations, &r)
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
