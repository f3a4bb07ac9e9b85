package catalog

import (
	"slices"
)

// Inherit transfers everything owned by the roles in from to heir. It returns the changed
// definitions in ascending order of ids.
func (c *Catalog) Inherit(from []string, heir string) (
	relations []*Relation, functions []*Function,
) {
	for _, all := range []map[uint32]*Relation{c.byID, c.successors} {
		for _, id := range sortedIDs(c, all) {
			if !slices.Contains(from, all[id].Owner) {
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
		if slices.Contains(from, c.functions[id].Owner) {
			f := *c.functions[id]
			f.Owner, c.functions[id] = heir, &f
			functions = append(functions, &f)
		}
	}
	return relations, functions
}
