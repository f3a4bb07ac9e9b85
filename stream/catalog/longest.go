package catalog

// LongestSince returns the name and the bytes of the longest leaf that c has and an earlier catalog
// does not: a definition, a plan, a function or an index.
func (c *Catalog) LongestSince(before *Catalog) (name string, size int) {
	var buf []byte
	note := func(of string, n int) {
		if n > size || n == size && of < name {
			name, size = of, n
		}
	}
	for _, pair := range [][2]map[uint32]*Relation{
		{c.byID, before.byID}, {c.successors, before.successors},
	} {
		//weir:unordered the greatest is the same in any order
		for id, r := range pair[0] {
			if pair[1][id] != r {
				buf = AppendDefinition(buf[:0], r)
				note(r.Name, max(len(buf), len(r.Plan)))
			}
		}
	}
	//weir:unordered as above
	for id, f := range c.functions {
		if before.functions[id] != f {
			note(f.Name, len(AppendFunction(buf[:0], f)))
		}
	}
	//weir:unordered as above
	for id, x := range c.indexes {
		if before.indexes[id] != x {
			note(x.Name, len(AppendIndex(buf[:0], x)))
		}
	}
	return name, size
}
