package catalog

import (
	"strings"

	"weir/internal/invariant"
)

// SystemPrefix begins the names of the system's relations; users cannot give such names.
const SystemPrefix = "weir_"

// System reports whether the network itself has the relation.
func (r *Relation) System() bool { return strings.HasPrefix(r.Name, SystemPrefix) }

// Beside reports whether the relation stands beside an agreed catalog: see With.
func (r *Relation) Beside() bool { return r.ID < FirstUserID }

// CreateSystem adds a table of the network itself, with an id like that of any other. Its name is
// free: users cannot give it. It returns the relation and those derived from it.
func (c *Catalog) CreateSystem(r *Relation) []*Relation {
	free := r.System() && c.taken(r.Named()) == nil
	invariant.Check(free, "%q is no name for a system table", r.Name)
	return c.add(r)
}

// With returns a copy with a system relation beside the others, for binding queries of one node:
// it has an id below FirstUserID and is no agreed state. A relation of its name hides it.
func (c *Catalog) With(r *Relation) *Catalog {
	invariant.Check(r.ID > 0 && r.ID < FirstUserID, "catalog: %d is no id of the system", r.ID)
	if c.byName[r.Named()] != nil {
		return c
	}
	out := c.Clone()
	out.store(r)
	return out
}

// WithSystem is With for many relations, and for functions, which get ids below FirstUserID.
func (c *Catalog) WithSystem(relations []*Relation, functions []*Function) *Catalog {
	out := c.Clone()
	for _, r := range relations {
		invariant.Check(r.ID > 0 && r.ID < FirstUserID, "catalog: %d is no id of the system", r.ID)
		if out.byName[r.Named()] == nil {
			out.store(r)
		}
	}
	for i, f := range functions {
		f.ID = uint32(i + 1)
		invariant.Check(f.ID < FirstUserID, "catalog: too many functions of the system")
		out.functions[f.ID] = f
	}
	return out
}

// SystemFunctions returns the functions of a name that WithSystem has added.
func (c *Catalog) SystemFunctions(name string) []*Function {
	all := c.Functions(name)
	n := 0
	for n < len(all) && all[n].ID < FirstUserID {
		n++
	}
	return all[:n]
}
