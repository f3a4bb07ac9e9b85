package catalog

import (
	"maps"
	"slices"
)

// resolver holds the settings for resolving unqualified names. The zero value searches only the
// schema public.
type resolver struct {
	path []uint32 // schema ids; nil means public only
	// qualified is set when resolving a schema-qualified name. The path then consists of that schema,
	// and the system objects that are otherwise visible everywhere are not considered.
	qualified bool
	// found, if set, is called with each user relation to which a name resolves.
	found func(*Relation)
	// missing, if set, is called with each name that was looked up in a schema of the path and not
	// found there.
	missing func(Name)
	// scanned, if set, is called with the number of entries that each catalog search examines.
	scanned func(entries int)
	// among, if set, reports whether a name can resolve to an object.
	among func(Object) bool
}

var publicOnly = []uint32{Public}

func (v *resolver) searchPath() []uint32 {
	if v.path == nil {
		return publicOnly
	}
	return v.path
}

// relationPath returns the schemas in which relations are looked up, including the temporary
// schema.
func (c *Catalog) relationPath() []uint32 {
	if c.given == 0 || c.qualified || slices.Contains(c.path, Temporary) {
		return c.searchPath()
	}
	return append([]uint32{Temporary}, c.searchPath()...)
}

// Along returns a read-only view of c that resolves names through the given search path.
// Schemas that do not exist are skipped. The result shares its contents with c.
func (c *Catalog) Along(path []string) *Catalog {
	ids := make([]uint32, 0, len(path))
	for _, name := range path {
		if id, ok := c.SchemaNamed(name); ok {
			ids = append(ids, id)
		}
	}
	out := *c
	out.resolver = resolver{
		path: ids, missing: c.missing, found: c.found, scanned: c.scanned, among: c.among,
	}
	return &out
}

// Within returns a read-only view of c that resolves names qualified with the given schema.
func (c *Catalog) Within(schema uint32) *Catalog {
	out := *c
	out.resolver = resolver{
		path: []uint32{schema}, qualified: true, found: c.found,
		scanned: c.scanned, among: c.among,
	}
	return &out
}

// Among returns a view of c in which names resolve only to system objects and to those that visible
// accepts, or to all if it is nil. The others are still found by their ids, and keep their names.
func (c *Catalog) Among(visible func(Object) bool) *Catalog {
	out := *c
	out.among = visible
	return &out
}

func (c *Catalog) hides(o Object) bool {
	return c.among != nil && o.ID() >= FirstUserID && !o.header().System() && !c.among(o)
}

// Noting returns a view of c that calls note for each name that is looked up in a schema of the
// search path and not found there.
func (c *Catalog) Noting(note func(Name)) *Catalog {
	out := *c
	out.missing = note
	return &out
}

// Telling returns a view of c that calls found for each user relation to which a name resolves.
func (c *Catalog) Telling(found func(*Relation)) *Catalog {
	out := *c
	out.found = found
	return &out
}

// Counting returns a view of c that calls scanned with the number of entries read by each search
// that no index serves.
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

// sortedIDs returns the keys of one of the catalog's maps in ascending order, and reports the scan
// to the Counting callback.
func sortedIDs[T any](c *Catalog, part map[uint32]T) []uint32 {
	c.scan(len(part))
	return slices.Sorted(maps.Keys(part))
}

// Home returns the schema in which objects with unqualified names are created, which is
// the first in the search path. ok is false if the path is empty.
func (c *Catalog) Home() (schema uint32, ok bool) {
	if path := c.searchPath(); len(path) > 0 {
		return path[0], true
	}
	return 0, false
}

// Path returns the search path as schema ids.
func (c *Catalog) Path() []uint32 { return slices.Clone(c.searchPath()) }

// Lookup returns the relation with the given name, or nil if there is none. An index with that name
// hides the relations in later schemas of the search path.
func (c *Catalog) Lookup(name string) *Relation {
	if r := c.byName[Name{Public, name}]; r != nil && !c.qualified &&
		(r.ID < FirstUserID || r.System()) {
		return r
	}
	c.scan(len(c.path) / 2)
	for _, schema := range c.relationPath() {
		at := Name{schema, name}
		if r := c.byName[at]; r != nil && !c.hides(Object{Relation: r}) {
			if c.found != nil {
				c.found(r)
			}
			return r
		}
		if ids := c.indexNames[at]; len(ids) > 0 && !c.hides(c.Object(c.indexes[ids[0]].Of)) {
			return nil
		}
		if c.missing != nil && schema != Temporary {
			c.missing(at)
		}
	}
	return nil
}

// Find resolves a relation name that a client passes outside SQL: schema.name in SQL's syntax, or
// else the exact name, or else a name in SQL's syntax. In any other order, a table "a.b" in public
// could capture the clients of b in schema a. It returns nil if there is no such relation.
func (c *Catalog) Find(text string) *Relation {
	parts := Dotted(text)
	if len(parts) == 2 {
		if id, ok := c.SchemaNamed(parts[0]); ok && c.byName[Name{id, parts[1]}] != nil {
			return c.byName[Name{id, parts[1]}]
		}
	}
	if r := c.Lookup(text); r != nil || len(parts) != 1 {
		return r
	}
	return c.Lookup(parts[0])
}

// Named returns the relation with the given qualified name, or nil if there is none.
func (c *Catalog) Named(name Name) *Relation { return c.byName[name] }

// Visible reports whether r's unqualified name resolves to r.
func (c *Catalog) Visible(r *Relation) bool { return c.Lookup(r.Name) == r }

// LookupIndex returns the index with the given name, or nil if there is none.
func (c *Catalog) LookupIndex(name string) *Index {
	if all := c.IndexesCalled(name); len(all) > 0 {
		return all[0]
	}
	return nil
}

// IndexesCalled returns the indexes with the given name. There can be two, since the index of a
// successor may share the name of the view's index.
func (c *Catalog) IndexesCalled(name string) (out []*Index) {
	for _, schema := range c.relationPath() {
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

// Functions returns the overloads of a function name: system functions first, then in search path
// order, and within a schema in ascending order of ids. A function hides those with the same
// argument types in later schemas. If name is "", Functions returns all functions in the catalog in
// ascending order of ids.
func (c *Catalog) Functions(name string) []*Function {
	out := c.FunctionsWithHidden(name)
	if name == "" || len(c.searchPath()) < 2 {
		return out
	}
	seen := out[:0]
	for _, f := range out {
		if !slices.ContainsFunc(seen, f.SameKinds) {
			seen = append(seen, f)
		}
	}
	return seen
}

// FunctionsWithHidden is like Functions, but includes those that an earlier schema hides.
func (c *Catalog) FunctionsWithHidden(name string) []*Function {
	var out []*Function
	for _, id := range sortedIDs(c, c.functions) {
		f := c.functions[id]
		if name == "" || f.Name == name && c.rank(f) >= 0 && !c.hides(Object{Function: f}) {
			out = append(out, f)
		}
	}
	if name == "" || len(out) < 2 || len(c.searchPath()) < 2 {
		return out
	}
	slices.SortStableFunc(out, func(f, g *Function) int { return c.rank(f) - c.rank(g) })
	return out
}

// FunctionLike returns the visible function with the name and argument types of f, or nil if there
// is none.
func (c *Catalog) FunctionLike(f *Function) *Function {
	for _, o := range c.Functions(f.Name) {
		if f.SameKinds(o) {
			return o
		}
	}
	return nil
}

// rank returns the precedence of a function in name resolution: 0 for a system function, otherwise
// the position of its schema in the search path counted from 1, or -1 if that schema is not in the
// path.
func (c *Catalog) rank(f *Function) int {
	if f.ID < FirstUserID && !c.qualified {
		return 0
	}
	if i := slices.Index(c.searchPath(), f.Schema); i >= 0 {
		return i + 1
	}
	return -1
}
