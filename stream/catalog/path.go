package catalog

import (
	"maps"
	"slices"
)

// view says in which schemas names are looked up that are written without one. The zero value is
// that of a network with the schema public alone.
type view struct {
	path []uint32 // nil: public
	// alone: names are written with their schema, which is the path, so that nobody means what the
	// system has everywhere.
	alone bool
	// found, if set, learns each relation of users that a name means.
	found func(*Relation)
	// missing, if set, learns each name that was looked up in a schema of a path and is not there.
	missing func(Name)
	// scanned, if set, learns how many entries each search of the catalog goes through.
	scanned func(entries int)
}

var publicOnly = []uint32{Public}

func (v *view) along() []uint32 {
	if v.path == nil {
		return publicOnly
	}
	return v.path
}

// searched are the schemas in which relations are looked up.
func (c *Catalog) searched() []uint32 {
	if c.given == 0 || c.alone {
		return c.along()
	}
	return append([]uint32{Temporary}, c.along()...)
}

// Along returns c as names are looked up along a search path; names of no schema are passed over.
// It shares what c has, so it is for reading.
func (c *Catalog) Along(path []string) *Catalog {
	ids := make([]uint32, 0, len(path))
	for _, name := range path {
		if id, ok := c.SchemaNamed(name); ok {
			ids = append(ids, id)
		}
	}
	out := *c
	out.view = view{path: ids, missing: c.missing, found: c.found, scanned: c.scanned}
	return &out
}

// Within returns c as names are looked up that are written with a schema. It is for reading.
func (c *Catalog) Within(schema uint32) *Catalog {
	out := *c
	out.view = view{path: []uint32{schema}, alone: true, found: c.found, scanned: c.scanned}
	return &out
}

// Noting returns c, and tells note each name that is looked up in a schema of its path and is not
// there.
func (c *Catalog) Noting(note func(Name)) *Catalog {
	out := *c
	out.missing = note
	return &out
}

// Telling returns c, and tells found each relation of users that a name means.
func (c *Catalog) Telling(found func(*Relation)) *Catalog {
	out := *c
	out.found = found
	return &out
}

// Counting returns c, and tells scanned how many entries each search goes through that no index
// serves.
func (c *Catalog) Counting(scanned func(entries int)) *Catalog {
	out := *c
	out.scanned = scanned
	return &out
}

func (c *Catalog) scan(entries int) {
	if c.scanned != nil {
		c.scanned(entries)
	}
}

// sortedIDs begins a search of a part of the catalog, in ascending order of ids.
func sortedIDs[T any](c *Catalog, part map[uint32]T) []uint32 {
	c.scan(len(part))
	return slices.Sorted(maps.Keys(part))
}

// Home is the schema in which things are created that are named without one: the first of the path.
// ok is false if the path has none.
func (c *Catalog) Home() (schema uint32, ok bool) {
	if path := c.along(); len(path) > 0 {
		return path[0], true
	}
	return 0, false
}

// Path is the search path: ids of schemas.
func (c *Catalog) Path() []uint32 { return slices.Clone(c.along()) }

// Lookup returns the relation of a name, nil if there is none. An index of that name hides the
// relations of later schemas.
func (c *Catalog) Lookup(name string) *Relation {
	if r := c.byName[Name{Public, name}]; r != nil && !c.alone && (r.ID < FirstUserID || r.System()) {
		return r
	}
	c.scan(len(c.path) / 2)
	for _, schema := range c.searched() {
		at := Name{schema, name}
		if r := c.byName[at]; r != nil {
			if c.found != nil {
				c.found(r)
			}
			return r
		}
		if len(c.indexNames[at]) > 0 {
			return nil
		}
		if c.missing != nil && schema != Temporary {
			c.missing(at)
		}
	}
	return nil
}

// Find returns the relation that a program names outside of SQL: by its name alone, or as
// schema.name; nil if there is none.
func (c *Catalog) Find(text string) *Relation {
	if r := c.Lookup(text); r != nil {
		return r
	}
	if parts := Dotted(text); len(parts) == 2 {
		if id, ok := c.SchemaNamed(parts[0]); ok {
			return c.byName[Name{id, parts[1]}]
		}
	}
	return nil
}

// Named returns the relation of a name in a schema, nil if there is none.
func (c *Catalog) Named(name Name) *Relation { return c.byName[name] }

// Visible reports whether a name without a schema means r.
func (c *Catalog) Visible(r *Relation) bool { return c.Lookup(r.Name) == r }

// LookupIndex returns the index of a name, nil if there is none.
func (c *Catalog) LookupIndex(name string) *Index {
	if all := c.IndexesCalled(name); len(all) > 0 {
		return all[0]
	}
	return nil
}

// IndexesCalled returns the index of a name, and that of a successor, which may have the same.
func (c *Catalog) IndexesCalled(name string) (out []*Index) {
	for _, schema := range c.searched() {
		at := Name{schema, name}
		for _, id := range c.indexNames[at] {
			out = append(out, c.indexes[id])
		}
		if len(out) > 0 || c.byName[at] != nil {
			return out
		}
	}
	return nil
}

// Functions returns the functions of a name: those of the system first, then by the schemas of the
// path and in ascending order of ids. One hides those of later schemas that take the same
// arguments. For "" it returns every function of the network in ascending order of ids.
func (c *Catalog) Functions(name string) []*Function {
	var out []*Function
	for _, id := range sortedIDs(c, c.functions) {
		if f := c.functions[id]; name == "" || f.Name == name && c.rank(f) >= 0 {
			out = append(out, f)
		}
	}
	if name == "" || len(out) < 2 || len(c.along()) < 2 {
		return out
	}
	slices.SortStableFunc(out, func(f, g *Function) int { return c.rank(f) - c.rank(g) })
	seen := out[:0]
	for _, f := range out {
		if !slices.ContainsFunc(seen, f.sameArguments) {
			seen = append(seen, f)
		}
	}
	return seen
}

// FunctionLike returns the function that a name with the argument types of f means, nil if there is
// none.
func (c *Catalog) FunctionLike(f *Function) *Function {
	for _, o := range c.Functions(f.Name) {
		if f.sameArguments(o) {
			return o
		}
	}
	return nil
}

// rank is the place of a function in the path, the first for one of the system; -1 for one that is
// in none of its schemas.
func (c *Catalog) rank(f *Function) int {
	if f.ID < FirstUserID && !c.alone {
		return 0
	}
	if i := slices.Index(c.along(), f.Schema); i >= 0 {
		return i + 1
	}
	return -1
}
