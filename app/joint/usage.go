package joint

import (
	"slices"

	"weir/stream/catalog"
)

// Usage is what one execution of a script has done with the objects of a catalog.
type Usage struct {
	Named []uint32 // all that it names, calls or changes
	// Operands are those of them that it changes, or that its DML statements and routines use.
	Operands []uint32
	// Read are the relations whose rows it depends on, and the sequences of organisations.
	Read []uint32
	// Timed is set if it runs at an agreed time. It then takes the materialized views of collectives
	// as they are at that time.
	Timed bool
	// Incomplete is set for a trial that has lacked rows. With them, the script may take other
	// branches, so it depends on all that its routines and its own Code could reach as Role.
	Incomplete bool
	Role, Code string
}

// Record returns the dependencies of a script in the catalog from before it.
func (c Context) Record(cat *catalog.Catalog, u Usage) Dependencies {
	header := Dependency{}
	if u.Incomplete {
		header.Storage, u = incomplete, c.widen(cat, u)
	}
	read := c.closure(cat, u.Read, c.unpinned(cat), func(o, _ catalog.Object) bool {
		return !o.Data() && !(u.Timed && c.sharedView(o))
	})
	named, operands := c.distinct(cat, u.Named), c.distinct(cat, u.Operands)
	out := Dependencies{header}
	for _, id := range c.closure(cat, slices.Concat(u.Named, read), c.unpinned(cat),
		func(o, _ catalog.Object) bool { return !o.Data() || c.Collective(o.Owner()) }) {
		o := cat.Upcoming(id)
		d := Dependency{ID: id, Digest: o.MeaningToReaders()}
		switch {
		case has(read, id) && c.hasOwnRows(o):
			d.Digest, d.Storage = o.Identity(), o.Relation.StorageID()
		case has(operands, id):
			d.Digest = o.Identity()
		case has(named, id):
			d.Digest = identityToReaders(o)
		}
		// A watermark, a rebuild or the switch to a new query changes a view, but not its inputs.
		if r := cat.ByID(id); has(read, id) && r != nil && r.Kind == catalog.View &&
			!(u.Timed && c.sharedView(o)) {
			d.Storage = r.StorageID()
		}
		out = append(out, d)
	}
	return out
}

func has(sorted []uint32, id uint32) bool {
	_, found := slices.BinarySearch(sorted, id)
	return found
}

// distinct sorts ids, and replaces derived relations with those that they belong to.
func (c Context) distinct(cat *catalog.Catalog, ids []uint32) []uint32 {
	direct := func(from, _ uint32) bool { return from != 0 }
	return c.closure(cat, ids, direct, func(_, _ catalog.Object) bool { return false })
}

// sharedView reports whether an object is a materialized view of a collective.
func (c Context) sharedView(o catalog.Object) bool {
	return o.Relation != nil && o.Relation.Kind == catalog.View && c.Collective(o.Owner())
}

// hasOwnRows reports whether an object has contents that are not computed from others. Any party
// may take values from the sequence of a collective, so that does not count.
func (c Context) hasOwnRows(o catalog.Object) bool {
	r := o.Relation
	return r != nil && !r.System() && (r.Kind == catalog.Table || r.Kind == catalog.Stream ||
		r.Sequence != nil && !c.Collective(r.Owner))
}

// unpinned excludes from a closure what merely has a name that occurs in a collective's routine.
// Anybody could create such an object, but the routine cannot use it.
func (c Context) unpinned(cat *catalog.Catalog) func(from, id uint32) bool {
	return func(from, id uint32) bool {
		f := cat.FunctionByID(from)
		return f != nil && f.Interpreted() && c.Collective(f.Owner) &&
			!c.Collective(cat.Object(id).Owner()) && !c.Pins(f.Owner, id)
	}
}

// widen adds to the usage of an incomplete trial all that the script could reach.
func (c Context) widen(cat *catalog.Catalog, u Usage) Usage {
	children := map[uint32][]uint32{} // referential actions reach these
	for _, r := range cat.All() {
		for _, key := range r.References {
			if acts(key.OnDelete) || acts(key.OnUpdate) {
				children[key.Parent] = append(children[key.Parent], r.ID)
			}
		}
	}
	follow := func(o, _ catalog.Object) bool { return !c.sharedView(o) }
	code := c.Names(cat, u.Code, u.Role)
	var reached []uint32
	for roots := slices.Concat(u.Operands, code); len(reached) != len(roots) && !c.Budget.Gone(); {
		reached = c.closure(cat, roots, c.unpinned(cat), follow)
		roots = slices.Clone(reached)
		for _, id := range reached {
			roots = append(roots, children[id]...)
		}
		roots = slices.Compact(slices.Sorted(slices.Values(roots)))
	}
	u.Named, u.Operands = slices.Concat(u.Named, reached), reached
	u.Read = slices.Concat(u.Read, c.queried(cat, u, reached))
	return u
}

// queried returns the relations whose rows a script's code, and the objects that it reaches, could
// read. Foreign keys and the targets of INSERT do not count.
func (c Context) queried(cat *catalog.Catalog, u Usage, reached []uint32) []uint32 {
	ids := c.MayRead(cat, u.Code, u.Role)
	c.readsOnly = true
	for _, id := range reached {
		switch o := cat.Object(id); {
		case o.Function != nil:
			ids = slices.Concat(ids, o.Reads(), c.lazyNames(cat, o))
		case o.Relation.Sequence != nil && o.Relation.Sequence.Table == 0:
			ids = append(ids, id)
		default:
			ids = append(ids, o.Relation.PolicyUses()...)
		}
	}
	return slices.DeleteFunc(ids, func(id uint32) bool {
		return cat.ByID(id) == nil || !has(reached, Whole(cat.Object(id)))
	})
}

func acts(a catalog.Action) bool { return a != catalog.NoAction && a != catalog.Restrict }
