package ddl

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	"weir/app/auth"
	"weir/app/tx"
	"weir/app/units"
	"weir/app/writeset"
	"weir/internal/txt"
	"weir/protocol/legacy"
	"weir/stream/catalog"
	"weir/stream/sql"
)

// The stored rows and the totals of another organisation can depend on an enum, a function or a
// sequence, so its owner cannot drop it. The owner abandons it instead, with OWNER TO network. That
// frees its name, its schema and its place in the quotas, at a price that does not depend on the
// number of dependents. It passes to the network and not to one of them, which could then change
// it under the others.

// abandons reports whether giving an object to owner abandons it.
func (d *Runner) abandons(owner string) bool {
	return !d.s.X.Rules.Has(legacy.NamingPreventsDrop) && owner == d.s.Network() &&
		owner != d.s.Member.Role
}

// abandonFunction gives a function, an aggregate or a model to the network.
func (d *Runner) abandonFunction(old *catalog.Function) *tx.Reject {
	if rej := d.mayOwnFunction(old); rej != nil {
		return rej
	}
	calls := func(o catalog.Options) bool { return o.Calls(old.ID) }
	if rej := d.requireForeignUser(old.ID, old.Name, calls,
		func(r *catalog.Relation) bool { return sql.Calls(r, old.ID) }); rej != nil {
		return rej
	}
	taken := map[catalog.Name]bool{}
	for _, f := range d.s.Catalog().Functions("") {
		taken[f.Named()] = true
	}
	f := *old
	f.Owner, f.Schema = d.s.Network(), catalog.Public
	f.Rename(d.abandonedName(old.Name, old.ID, func(name string) bool {
		return taken[catalog.Name{Schema: catalog.Public, Name: name}]
	}))
	d.removeFunction(old)
	d.s.Define().MoveFunction(&f)
	d.putFunction(&f)
	return nil
}

// abandon gives an enum or a sequence to the network.
func (d *Runner) abandon(old *catalog.Relation) *tx.Reject {
	if rej := d.s.MayOwn(old); rej != nil {
		return rej
	}
	if rej := d.requireUserOf(old); rej != nil {
		return rej
	}
	cat, next := d.s.Catalog().Within(catalog.Public), *old
	next.Owner, next.Schema, next.Version = d.s.Network(), catalog.Public, old.Version+1
	next.Name = d.abandonedName(old.Name, old.ID, func(name string) bool {
		return cat.Lookup(name) != nil || cat.LookupIndex(name) != nil || cat.TypeNamed(name) != nil
	})
	if old.Sequence != nil && old.Sequence.Table != 0 {
		if rej := d.releaseSequence(old); rej != nil {
			return rej
		}
		free := *old.Sequence
		free.Table, free.Column, next.Sequence = 0, 0, &free
	}
	err := auth.RevokeGrant(d.s.System(units.KindAuth), old.ID, old.Owner, auth.Owner|auth.Select)
	if rej := cmp.Or(writeset.Refusal(err), d.s.GrantOwner(&next)); rej != nil {
		return rej
	}
	return d.change(&next)
}

// releaseSequence removes the default or the identity of the column that owns a sequence.
func (d *Runner) releaseSequence(seq *catalog.Relation) *tx.Reject {
	table := *d.s.Catalog().ByID(seq.Sequence.Table)
	table.Columns, table.Version = slices.Clone(table.Columns), table.Version+1
	c := &table.Columns[seq.Sequence.Column]
	if !slices.Contains(sql.DefaultSequences(*c), seq.ID) {
		return nil
	}
	sql.DropDefault(&table, seq.Sequence.Column)
	d.Notices = append(d.Notices, tx.Notice{
		SQLState: "00000",
		Message:  txt.Sprintf("column %q of %q no longer has a default", c.Name, table.Name),
	})
	return d.redefine(d.s.Catalog().ByID(table.ID), &sql.Alter{Relation: &table})
}

// requireUserOf is requireForeignUser for an enum or a sequence.
func (d *Runner) requireUserOf(used *catalog.Relation) *tx.Reject {
	names := func(o catalog.Options) bool {
		list, _ := o.Bindings()
		return slices.Contains(idsOf(list), used.ID)
	}
	if used.Kind == catalog.Enum {
		for _, f := range d.s.Catalog().Functions("") {
			if sql.TakesEnum(f, used) && d.foreign(f.Owner) {
				return nil
			}
		}
	}
	return d.requireForeignUser(used.ID, used.Name, names, func(r *catalog.Relation) bool {
		if slices.Contains(r.Uses, used.ID) || used.Kind == catalog.Enum {
			return slices.Contains(r.Uses, used.ID) || sql.MayHoldEnum(r, used)
		}
		return slices.ContainsFunc(r.Columns, func(c catalog.Column) bool {
			return slices.Contains(sql.DefaultSequences(c), used.ID)
		})
	})
}

// definitionBytesPerUnit is the size of definitions that can be searched for one unit of work.
const definitionBytesPerUnit = 64

// requireForeignUser rejects abandoning an object unless a function or a relation of another
// organisation uses it. Otherwise one member could fill the network's part of the quotas.
func (d *Runner) requireForeignUser(
	id uint32, name string, inFunction func(catalog.Options) bool,
	inRelation func(*catalog.Relation) bool,
) *tx.Reject {
	d.s.ChargeCatalog(2)
	cat := d.s.Catalog()
	for _, f := range cat.Functions("") {
		d.s.Budget.Charge(int64(f.Options.BindingBytes()/definitionBytesPerUnit), 0)
		if d.foreign(f.Owner) && inFunction(f.Options) {
			return nil
		}
	}
	for _, r := range slices.Concat(cat.All(), cat.Successors()) {
		d.s.Budget.Charge(int64(DefinitionBytes(r)/definitionBytesPerUnit), 0)
		if d.foreign(r.Owner) && (inRelation(r) || slices.Contains(r.PolicyUses(), id) ||
			slices.ContainsFunc(r.Triggers(), needs(id))) {
			return nil
		}
	}
	rej := tx.RejectSQL("55000",
		txt.Sprintf("cannot give %q to the network, because no other organisation uses it", name))
	rej.Hint = "Drop it instead."
	return rej
}

// abandonedName returns a name in the schema public that is not taken, and reports it.
func (d *Runner) abandonedName(old string, id uint32, taken func(string) bool) (name string) {
	for n := id; name == "" || taken(name); n++ {
		d.s.Budget.Charge(1, 0)
		suffix := fmt.Sprint("_abandoned_", n)
		name = strings.ToValidUTF8(old[:min(len(old), catalog.MaxNameBytes-len(suffix))], "") + suffix
	}
	d.Notices = append(d.Notices, tx.Notice{
		SQLState: "00000",
		Message:  txt.Sprintf("%q now belongs to the network, as %q in schema public", old, name),
		Hint:     "A vote can drop it once nothing uses it.",
	})
	return name
}
