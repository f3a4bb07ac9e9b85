package catalog

// dependenciesPerEntry is the number of dependencies that take as long to follow as an entry takes
// to copy.
const dependenciesPerEntry = 4

func (r *Relation) dependencies() int { return len(r.Inputs) + len(r.Uses) }

// DependencyCost is the cost of following a relation's dependencies, in catalog entries.
func (r *Relation) DependencyCost() int { return r.dependencies() / dependenciesPerEntry }

// DependencyCost returns the sum for all relations and successors.
func (c *Catalog) DependencyCost() (entries int) {
	for _, all := range []map[uint32]*Relation{c.byID, c.successors} {
		//weir:unordered a sum has no order
		for _, r := range all {
			entries += r.DependencyCost()
		}
	}
	return entries
}

// Dependencies counts the dependencies of relations by the group of their owner. A view that is
// being replaced counts with its new query.
func (c *Catalog) Dependencies(group func(owner string) string) map[string]int {
	out := map[string]int{}
	//weir:unordered sums have no order
	for _, r := range c.byID {
		if r.Kind == View && c.successors[SuccessorOf(r.ID)] != nil {
			r = c.successors[SuccessorOf(r.ID)]
		}
		if n := r.dependencies(); n > 0 {
			out[group(r.Owner)] += n
		}
	}
	return out
}
