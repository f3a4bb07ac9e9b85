package catalog

import (
	"cmp"
	"errors"
	"fmt"
	"maps"
	"slices"

	"weir/internal/invariant"
	"weir/internal/txt"
	"weir/stream/blob"
)

// Catalog is the set of relations at one height.
type Catalog struct {
	byName map[Name]*Relation
	byID   map[uint32]*Relation
	types  map[uint32]*Relation // those of byID with the kind Enum
	// ordered has those of byID in ascending order. Views of a catalog share it, like the maps.
	ordered *[]*Relation
	next    uint32
	given   uint32 // ids of temporary relations so far

	schemas    map[uint32]*Schema
	schemaIDs  map[string]uint32
	functions  map[uint32]*Function
	indexes    map[uint32]*Index
	indexesOf  map[uint32][]*Index  // by relation, ascending; the lists are immutable
	indexNames map[Name][]uint32    // ids of indexes, ascending
	successors map[uint32]*Relation // of views, by their own ids: see SuccessorOf
	referred   map[uint32][]uint32  // tables with foreign keys to a table, ascending
	blobs      map[blob.Hash]*blob.Blob

	resolver // how names are looked up
}

// New returns an empty catalog.
func New() *Catalog {
	return &Catalog{
		byName: map[Name]*Relation{}, byID: map[uint32]*Relation{}, next: FirstUserID,
		types: map[uint32]*Relation{}, ordered: new([]*Relation), indexesOf: map[uint32][]*Index{},
		schemas: map[uint32]*Schema{}, schemaIDs: map[string]uint32{},
		functions: map[uint32]*Function{}, indexes: map[uint32]*Index{},
		indexNames: map[Name][]uint32{}, successors: map[uint32]*Relation{},
		referred: map[uint32][]uint32{}, blobs: map[blob.Hash]*blob.Blob{},
	}
}

// Clone returns a catalog that can be changed without changing c. Relations are shared.
func (c *Catalog) Clone() *Catalog {
	c.scan(len(c.byID) + len(c.indexes) + len(c.functions))
	return &Catalog{
		byName: maps.Clone(c.byName), byID: maps.Clone(c.byID), next: c.next,
		types: maps.Clone(c.types), given: c.given, ordered: new(slices.Clone(*c.ordered)),
		indexesOf: maps.Clone(c.indexesOf),
		schemas:   maps.Clone(c.schemas), schemaIDs: maps.Clone(c.schemaIDs),
		functions: maps.Clone(c.functions), indexes: maps.Clone(c.indexes),
		indexNames: maps.Clone(c.indexNames), successors: maps.Clone(c.successors),
		referred: maps.Clone(c.referred), blobs: maps.Clone(c.blobs), resolver: c.resolver,
	}
}

// store adds a relation, or replaces the one with its ID and name.
func (c *Catalog) store(r *Relation) {
	if c.byID[r.ID], c.byName[r.Named()] = r, r; r.Kind == Enum {
		c.types[r.ID] = r
	}
	if i, found := c.position(r.ID); found {
		(*c.ordered)[i] = r
	} else {
		*c.ordered = slices.Insert(*c.ordered, i, r)
	}
}

// forget removes a relation, but not its name.
func (c *Catalog) forget(id uint32) {
	delete(c.byID, id)
	delete(c.types, id)
	if i, found := c.position(id); found {
		*c.ordered = slices.Delete(*c.ordered, i, i+1)
	}
}

func (c *Catalog) position(id uint32) (int, bool) {
	return slices.BinarySearchFunc(*c.ordered, id,
		func(r *Relation, id uint32) int { return cmp.Compare(r.ID, id) })
}

// NextID is the id that the next relation gets. It belongs to the state, beside the leaves.
func (c *Catalog) NextID() uint32 { return c.next }

// ByStorage returns the relation whose rows a storage id names, nil if there is none. A relation
// without one goes by its own id.
func (c *Catalog) ByStorage(id uint64) *Relation {
	if id < 1<<32 {
		return c.byID[uint32(id)]
	}
	for _, r := range append(c.All(), c.allSuccessors()...) {
		if r.Storage == id {
			return r
		}
	}
	return nil
}

// ByID returns the relation or the successor of an id, nil if there is none.
func (c *Catalog) ByID(id uint32) *Relation {
	if s := c.successors[id]; s != nil {
		return s
	}
	return c.byID[id]
}

// Alter puts the next schema version of a stream or table in its place, and that of the relations
// that belong to it. It returns them, r first.
func (c *Catalog) Alter(r *Relation) []*Relation {
	old := c.Derived(r.ID)
	c.Replace(r)
	out := []*Relation{r}
	for _, n := range derived(r) {
		for _, o := range old {
			if o.Kind == n.Kind {
				n.ID, n.Of, n.Storage = o.ID, r.ID, o.Storage
				c.Replace(n)
				out = append(out, n)
			}
		}
	}
	return out
}

// Includes reports whether c has the ids of all relations and functions of an earlier catalog.
func (c *Catalog) Includes(earlier *Catalog) bool {
	return c == earlier || hasKeys(c.byID, earlier.byID) && hasKeys(c.functions, earlier.functions)
}

func hasKeys[V any](m, of map[uint32]*V) bool {
	//weir:unordered the result does not depend on which key is found missing
	for id := range of {
		if m[id] == nil {
			return false
		}
	}
	return true
}

// Len is how many relations there are.
func (c *Catalog) Len() int { return len(c.byID) }

// Entries is how many relations, indexes, functions, schemas and blobs there are.
func (c *Catalog) Entries() int {
	return len(c.byID) + len(c.indexes) + len(c.functions) + len(c.schemas) + len(c.blobs)
}

// InOrder returns every relation, each after what it reads and after the one it belongs to, in
// ascending order of ids as far as that allows. ok is false if there is no such order.
func (c *Catalog) InOrder() (out []*Relation, ok bool) {
	return c.orderBy(func(r *Relation) []uint32 {
		return append(r.Inputs[:len(r.Inputs):len(r.Inputs)], r.Uses...)
	})
}

// LoadOrder is like InOrder, but ignores Uses. In protocol version 2, those can form a cycle
// through the old query of a view that is being replaced.
func (c *Catalog) LoadOrder() (out []*Relation, ok bool) {
	return c.orderBy(func(r *Relation) []uint32 { return r.Inputs })
}

// orderBy sorts the relations topologically.
func (c *Catalog) orderBy(reads func(r *Relation) []uint32) (out []*Relation, ok bool) {
	const visiting, done = 1, 2
	mark := make(map[uint32]int, len(c.byID))
	ok = true
	var visit func(r *Relation)
	visit = func(r *Relation) {
		switch {
		case r == nil || mark[r.ID] == done:
			return
		case mark[r.ID] == visiting:
			ok = false
			return
		}
		mark[r.ID] = visiting
		c.scan(1 + r.DependencyCost())
		visit(c.byID[r.Of])
		for _, in := range reads(r) {
			visit(c.byID[in])
		}
		mark[r.ID] = done
		out = append(out, r)
	}
	for _, r := range c.everything() {
		visit(r)
	}
	return out, ok
}

// CheckNew judges whether a relation could be created: names (42602, 42622, 42939), names taken
// (42P07), too many columns (54011).
func (c *Catalog) CheckNew(r *Relation) error {
	if err := CheckRelationName(r.Name); err != nil {
		return err
	}
	if err := CheckWidth(r); err != nil {
		return err
	}
	for _, n := range append([]*Relation{r}, derived(r)...) {
		if err := c.checkDerived(n, r); err != nil {
			return err
		}
	}
	return nil
}

// checkDerived checks the name of a new relation n that belongs to r.
func (c *Catalog) checkDerived(n, r *Relation) error {
	if err := c.taken(n.Named()); err != nil {
		return err
	}
	if len(n.Name) > MaxNameBytes {
		return &Error{
			SQLState: "42622",
			Message: txt.Sprintf("the name %q, which belongs to %q, is longer than %d bytes",
				n.Name, r.Name, MaxNameBytes),
		}
	}
	return nil
}

// CheckWidth judges the number of visible columns, of which a history has more than its table
// (54011).
func CheckWidth(r *Relation) error {
	width := len(r.Columns)
	if r.RowNumber() >= 0 {
		width--
	}
	if r.Versioned && width > MaxColumns-r.HistoryColumns() {
		return &Error{
			SQLState: "54011",
			Message: fmt.Sprintf("a table with history can have at most %d columns",
				MaxColumns-r.HistoryColumns()),
		}
	}
	if most := MaxColumns - r.CorrectionColumns(); r.Corrected() && width > most {
		return &Error{
			SQLState: "54011",
			Message:  fmt.Sprintf("this stream with corrections can have at most %d columns", most),
		}
	}
	if width > MaxColumns {
		return &Error{
			SQLState: "54011",
			Message:  fmt.Sprintf("a relation can have at most %d columns", MaxColumns),
		}
	}
	return nil
}

// Create gives r and its derived relations their ids and adds them. It returns them, r first.
// r must not be in any catalog yet. The errors are those of CheckNew.
func (c *Catalog) Create(r *Relation) ([]*Relation, error) {
	if err := c.CheckNew(r); err != nil {
		return nil, err
	}
	for _, in := range r.Inputs {
		invariant.Check(c.byID[in] != nil, "input %d of %s does not exist", in, r.Name)
	}
	return c.add(r), nil
}

// add gives r and its derived relations their ids and adds them.
func (c *Catalog) add(r *Relation) []*Relation {
	out := append([]*Relation{r}, derived(r)...)
	for i, n := range out {
		if n.Version == 0 {
			n.Version = 1
		}
		n.ID = c.allocateID(r.Schema)
		if i > 0 {
			n.Of = r.ID
		}
		c.store(n)
	}
	return out
}

// LoadSchemas is Load for a network that has schemas.
func LoadSchemas(
	schemas []*Schema, relations []*Relation, functions []*Function, indexes []*Index, next uint32,
) (*Catalog, error) {
	c := New()
	c.next = next
	if err := c.loadSchemas(schemas); err != nil {
		return nil, err
	}
	for _, f := range functions {
		if c.functions[f.ID] != nil || f.ID >= next || !c.hasSchema(f.Schema) {
			return nil, fmt.Errorf("catalog: function %d contradicts the others", f.ID)
		}
		c.functions[f.ID] = f
	}
	for _, r := range relations {
		if r.Kind == Successor || c.successors[r.Of] != nil { // its error relation comes after it
			c.successors[r.ID] = r
			continue
		}
		if c.byID[r.ID] != nil || c.byName[r.Named()] != nil || r.ID >= next || !c.hasSchema(r.Schema) {
			return nil, txt.Errorf("catalog: relation %d (%q) contradicts the others", r.ID, r.Name)
		}
		c.store(r)
		c.refer(nil, r)
	}
	if err := c.checkSuccessors(); err != nil {
		return nil, err
	}
	for _, r := range append(c.everything(), c.allSuccessors()...) {
		for _, in := range append(r.Inputs[:len(r.Inputs):len(r.Inputs)], r.Uses...) {
			if c.byID[in] == nil {
				return nil, fmt.Errorf("catalog: relation %d has no input %d", r.ID, in)
			}
		}
	}
	for _, x := range indexes {
		r := c.ByID(x.Of)
		if r == nil || !x.Fits(r) || r.Kind != Successor && c.taken(x.in(r)) != nil || x.ID >= next {
			return nil, fmt.Errorf("catalog: index %d contradicts the relations", x.ID)
		}
		c.putIndex(x, r.Schema)
	}
	_, ok := c.LoadOrder()
	if _, next := c.Next().InOrder(); !ok || !next {
		return nil, errors.New("catalog: relations read each other in a circle")
	}
	return c, nil
}

// DependsOnItself reports whether a new definition of a relation would close a cycle, even if only
// through relations that are named but not read.
func (c *Catalog) DependsOnItself(def *Relation) bool {
	seen := map[uint32]bool{}
	for left := slices.Concat(def.Inputs, def.Uses); len(left) > 0; left = left[1:] {
		if left[0] == def.ID {
			return true
		}
		if r := c.ByID(left[0]); r != nil && !seen[r.ID] {
			seen[r.ID] = true
			left = append(append(append(left, r.Of), r.Inputs...), r.Uses...)
		}
	}
	return false
}

// Replace puts a new definition in the place of the one with its id, which has its name and kind.
func (c *Catalog) Replace(r *Relation) {
	old := c.byID[r.ID]
	invariant.Check(old != nil && old.Named() == r.Named() && old.Kind == r.Kind,
		"relation %d cannot be replaced by %q", r.ID, r.Name)
	c.store(r)
	c.refer(old, r)
	_, ok := c.InOrder()
	invariant.Check(ok, "relation %d reads itself", r.ID)
}

// Derived returns the relations that belong to a relation, in ascending order of ids.
func (c *Catalog) Derived(id uint32) []*Relation {
	var out []*Relation
	all := c.byID
	if c.successors[id] != nil {
		all = c.successors
	}
	c.scan(len(all))
	//weir:unordered the result is sorted below
	for _, r := range all {
		if r.Of == id {
			out = append(out, r)
		}
	}
	slices.SortFunc(out, func(a, b *Relation) int { return cmp.Compare(a.ID, b.ID) })
	return out
}

// Readers returns the views that read a relation directly, in ascending order of ids.
func (c *Catalog) Readers(id uint32) []*Relation {
	var out []*Relation
	for _, r := range c.All() {
		if slices.Contains(r.Inputs, id) {
			out = append(out, r)
		}
	}
	return out
}

// Dependents returns the views that read a relation or one of its derived relations, directly
// or through others, those that are read after those that read them, so that each can be dropped
// in that order.
func (c *Catalog) Dependents(id uint32) []*Relation {
	return c.below(id, func(r *Relation) []uint32 { return r.Inputs })
}

// below returns what follows from a relation by a way to read others.
func (c *Catalog) below(id uint32, reads func(r *Relation) []uint32) []*Relation {
	touched := map[uint32]bool{id: true}
	var out []*Relation
	all, _ := c.InOrder()
	for _, r := range all {
		if r.ID == id {
			continue
		}
		follows := touched[r.Of] && r.Of != 0
		for _, in := range reads(r) {
			follows = follows || touched[in]
		}
		if !follows {
			continue
		}
		touched[r.ID] = true
		if r.Of == 0 {
			out = append(out, r)
		}
	}
	slices.Reverse(out)
	return out
}

// ReadBy returns the views that a view reads, directly or through others, inputs first, and itself.
func (c *Catalog) ReadBy(id uint32) (out []*Relation) {
	read := map[uint32]bool{id: true}
	all, _ := c.InOrder()
	for _, r := range slices.Backward(all) {
		if !read[r.ID] {
			continue
		}
		if r.Of != 0 {
			read[r.Of] = true
		}
		for _, in := range r.Inputs {
			read[in] = true
		}
		if r.Kind == View {
			out = append(out, r)
		}
	}
	slices.Reverse(out)
	return out
}

// Drop removes a relation with its derived relations, which it returns in ascending order of ids,
// and its indexes. It refuses while others read them (2BP01), and derived relations on their own
// (42809).
func (c *Catalog) Drop(id uint32) ([]*Relation, error) {
	r := c.byID[id]
	invariant.Check(r != nil, "drop of relation %d, which does not exist", id)
	if r.Of != 0 {
		return nil, &Error{
			SQLState: "42809",
			Message: txt.Sprintf("%q belongs to %q and lives as long as it", r.Name,
				c.byID[r.Of].Name),
		}
	}
	if deps := c.Users(id); len(deps) > 0 {
		return nil, &Error{
			SQLState: "2BP01",
			Message: txt.Sprintf("cannot drop %q because %s depends on it", r.Name,
				c.Describe(deps[len(deps)-1])),
			Hint: "Drop the dependents first.",
		}
	}
	if deps := c.Next().Users(id); len(deps) > 0 {
		return nil, &Error{
			SQLState: "2BP01",
			Message: txt.Sprintf("cannot drop %q because the next definition of %s depends on it",
				r.Name, c.Describe(deps[len(deps)-1])),
			Hint: "Drop the dependents first.",
		}
	}
	out := append([]*Relation{r}, append(c.Derived(id), c.Owned(id)...)...)
	for _, n := range out {
		c.forget(n.ID)
		delete(c.byName, n.Named())
		c.refer(n, nil)
	}
	out = append(out, c.dropSuccessor(id)...)
	for _, x := range c.Indexes(id) {
		c.DropIndex(x.ID)
	}
	return out, nil
}
