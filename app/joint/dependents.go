package joint

import (
	"maps"
	"slices"

	"weir/app/auth"
	"weir/app/tx"
	"weir/internal/txt"
	"weir/stream/catalog"
	"weir/stream/sql"
	"weir/stream/sql/parse"
)

// The dependents of a joint role's objects must give their owners no veto. Views and functions can
// be created again, and tables can do without a trigger or a policy, so a script removes those if
// it must. A table cannot do without its types and the functions in its
// constraints, so only a script can make it use those of a joint role. A foreign key to a joint
// table would stop routines too, which can remove nothing, so there are none.

// MayRedefine reports whether a statement can change a definition, and so have dependents in its
// way. It goes by the first two words, since they can keep it from being bound.
func MayRedefine(statement string) bool {
	words := []string{"create", "alter", "drop", "truncate", "create_closing_view"}
	tokens, _ := parse.Tokens(statement)
	return slices.ContainsFunc(tokens[:min(len(tokens), 2)], func(t parse.Token) bool {
		return slices.Contains(words, t.Text)
	})
}

// Graph has the dependencies between the objects of a catalog.
type Graph struct {
	c     Context
	cat   *catalog.Catalog
	enums map[int]uint32
	types []*catalog.Relation // of collectives
	users map[uint32][]uint32 // loaded lazily
}

// Graph returns the graph of a catalog.
func (c Context) Graph(cat *catalog.Catalog) *Graph {
	types := slices.DeleteFunc(cat.Types(), func(t *catalog.Relation) bool {
		return !c.Auth.Peek(auth.PinsKey(t.Owner))
	})
	return &Graph{c: c, cat: cat, enums: enumIDs(cat), types: types}
}

func enumIDs(cat *catalog.Catalog) map[int]uint32 {
	ids := map[int]uint32{}
	for _, t := range cat.Types() {
		ids[int(t.Number)] = t.ID
	}
	return ids
}

// objects returns the ids of all objects but derived relations, in ascending order.
func (g *Graph) objects() []uint32 { return g.cat.Changed(catalog.New()) }

// uses returns all that a definition can keep from being changed.
func (g *Graph) uses(o catalog.Object) []uint32 {
	ids := dependencies(o, g.enums, true)
	if o.Relation == nil {
		return ids
	}
	for _, t := range o.Relation.Triggers() {
		ids = append(ids, t.Uses...)
	}
	return append(ids, g.casts(o)...)
}

// Dependents returns the objects that depend on the given ones, directly or through views and
// functions, in ascending order.
func (g *Graph) Dependents(ids []uint32) []uint32 {
	if g.users == nil {
		g.users = map[uint32][]uint32{}
		for _, id := range g.objects() {
			for _, def := range slices.Compact([]catalog.Object{g.cat.Object(id), g.cat.Upcoming(id)}) {
				g.c.pay(def)
				for _, used := range g.uses(def) {
					used = Whole(g.cat.Object(used))
					g.users[used] = append(g.users[used], id)
				}
			}
		}
	}
	found := map[uint32]bool{}
	for queue := slices.Clone(ids); len(queue) > 0; queue = queue[1:] {
		g.c.Budget.Charge(int64(1+len(g.users[queue[0]])/16), 0)
		for _, id := range g.users[queue[0]] {
			if !found[id] && !g.cat.Object(id).Data() {
				queue = append(queue, id)
			}
			found[id] = true
		}
	}
	return slices.Sorted(maps.Keys(found))
}

// Agreed reports whether a collective has agreed on an object of its own.
func (c Context) Agreed(o catalog.Object) bool {
	return c.Collective(o.Owner()) && (o.Owner() != c.Network || c.Pins(c.Network, o.ID()))
}

// held returns what a table, a stream or a type cannot do without, in ascending order. That is all
// that it depends on, directly or not, except by its policies, triggers and foreign keys.
func (g *Graph) held(holder catalog.Object) []uint32 {
	if !holder.Data() {
		return nil
	}
	r := *holder.Relation
	r.References = nil
	r.Options = r.Options.With(catalog.OptionRowSecurity, "").With(catalog.OptionTriggers, "")
	found := map[uint32]bool{}
	queue := append(dependencies(catalog.Object{Relation: &r}, g.enums, true), g.casts(holder)...)
	for ; len(queue) > 0; queue = queue[1:] {
		o := g.cat.Object(queue[0])
		if !o.Exists() || found[o.ID()] || Whole(o) == r.ID {
			continue
		}
		if found[o.ID()] = true; o.Function != nil || o.Relation.Kind != catalog.Table {
			g.c.pay(o)
			queue = append(queue, dependencies(o, g.enums, true)...)
		}
	}
	return slices.Sorted(maps.Keys(found))
}

// searchedPerUnit is the size of the expressions that can be searched for one unit of work.
const searchedPerUnit = 512

// casts returns the joint types in the expressions of a relation, which has no record of them.
func (g *Graph) casts(o catalog.Object) []uint32 {
	ids, searched := sql.MayCastTo(o.Relation, g.types)
	g.c.Budget.Charge(int64(searched/searchedPerUnit), 0)
	return ids
}

// Holders returns, for each object that an organisation's table, stream or type cannot do without,
// one of those.
func (g *Graph) Holders() map[uint32]catalog.Object {
	holders := map[uint32]catalog.Object{}
	for _, id := range g.objects() {
		if o := g.cat.Object(id); o.Data() && !g.c.Agreed(o) {
			g.c.pay(o)
			for _, used := range g.held(o) {
				holders[used] = o
			}
		}
	}
	return holders
}

// Embeddable reports whether an object is a function or a type, of which others keep copies.
func Embeddable(o catalog.Object) bool {
	return o.Function != nil || o.Relation != nil && o.Relation.Kind == catalog.Enum
}

// HintNoForeignKey gives the alternatives to a foreign key that Restrains a joint table.
const HintNoForeignKey = "Check new rows with a trigger, or hand the table over to the joint role."

// Restrains reports whether a foreign key lets an owner keep the rows of a joint table from being
// changed, although that owner is no collective.
func (c Context) Restrains(cat *catalog.Catalog, t *catalog.Relation, f catalog.Reference) bool {
	return !c.Collective(t.Owner) && c.Agreed(cat.Object(f.Parent))
}

// checkForeignKeys rejects a table with a new owner or a new foreign key that Restrains another.
// Those that it has when the other is handed over end with that script.
func (c Context) checkForeignKeys(cat *catalog.Catalog, was, now catalog.Object) *tx.Reject {
	if now.Relation == nil {
		return nil
	}
	for _, f := range now.Relation.References {
		same := func(old catalog.Reference) bool { return old.ID == f.ID }
		if was.Owner() == now.Owner() && slices.ContainsFunc(was.Relation.References, same) ||
			!c.Restrains(cat, now.Relation, f) {
			continue
		}
		rej := tx.RejectSQL("42P17", txt.Sprintf("%s cannot have a foreign key to the joint %s, whose "+
			"rows it could keep from being changed", Describe(cat, now),
			Describe(cat, cat.Object(f.Parent))))
		rej.Hint = HintNoForeignKey
		return rej
	}
	return nil
}

// CheckHolders rejects a statement that has made a table, a stream or a type use a function or a
// type of a joint role for which the signer does not act, or has given it a foreign key to a joint
// table. changed is after.Changed(before).
func (c Context) CheckHolders(
	before, after *catalog.Catalog, changed []uint32, signer auth.Member,
) *tx.Reject {
	was, is := c.Graph(before), c.Graph(after)
	for _, id := range changed {
		holder, known := after.Object(id), was.held(before.Object(id))
		if rej := c.checkForeignKeys(after, before.Object(id), holder); rej != nil {
			return rej
		}
		for _, usedID := range is.held(holder) {
			used := after.Object(usedID)
			role := used.Owner()
			if _, found := slices.BinarySearch(known, usedID); found || !Embeddable(used) ||
				role == holder.Owner() || role == c.Network || slices.Contains(signer.Parties, role) ||
				!c.Collective(role) {
				continue
			}
			rej := tx.RejectSQL("42501", txt.Sprintf("%s cannot use %s without the approval of %q, "+
				"which could then no longer change it", Describe(after, holder), Describe(after, used), role))
			rej.Hint, rej.Needs = "Use it in a view, or make a copy of your own. "+HintPropose(role), role
			return rej
		}
	}
	return nil
}
