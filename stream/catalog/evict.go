package catalog

import (
	"slices"

	"weir/stream/value"
)

// optionSevered marks a materialized view that has lost its query to a script; see Severed.
const optionSevered = "weir.severed"

// OptionDetached marks a materialized view whose plan has a copy of a function or a plain view that
// it no longer follows. A new query ends that.
const OptionDetached = "weir.detached"

// IsDetached reports whether a view has OptionDetached. r may be nil.
func (r *Relation) IsDetached() bool { return r != nil && r.Options.Get(OptionDetached) != "" }

// IsSevered reports whether a view has only the rows that it had when it lost its query.
func (r *Relation) IsSevered() bool { return r.Options.Get(optionSevered) != "" }

// Severed returns the next definition of a materialized view, which stores its rows in the same
// way but depends on nothing. The caller must give it a text and a plan.
func (r *Relation) Severed() *Relation {
	next := *r
	next.Version++
	next.Inputs, next.Uses, next.Frozen, next.EmitOnClose = nil, nil, nil, false
	next.Columns = slices.Clone(r.Columns)
	for i := range next.Columns {
		next.Columns[i].Type, next.Columns[i].Domain = builtIn(r.Columns[i].Type), 0
	}
	// Failed rows can no longer be corrected, and must not keep the others from being read.
	next.Options = Options{}.With(optionSevered, "on").With(OptionOnError, OnErrorWarn)
	for _, name := range []string{
		OptionExactValues, OptionLongKeys, OptionLargeRows, OptionBlinded, OptionRowSecurity,
		optionDefinedUnder,
	} {
		next.Options = next.Options.With(name, r.Options.Get(name))
	}
	return &next
}

// builtIn returns a type that has the values of t, but names no user-defined type.
func builtIn(t value.Type) value.Type {
	switch {
	case t.Kind == value.Array:
		return value.ArrayOf(builtIn(t.ElemType()))
	case t.EnumNumber() != 0:
		return value.Of(value.Text)
	case t.Kind == value.Record:
		var fields []value.Field
		for f := range t.EachField() {
			fields = append(fields, value.Field{Name: f.Name, Type: builtIn(f.Type)})
		}
		t, _ = value.RecordOf(fields) // it is within the limits, as t was
	}
	return t
}

// Rewrite is Change for relations that keep their names, and Drop for plain views that nothing
// uses any more. It takes one pass however many there are, and returns the changed relations with
// their derived ones.
func (c *Catalog) Rewrite(changed, dropped []*Relation) (out []*Relation) {
	derivedFrom := map[uint32][]*Relation{}
	for _, r := range c.everything() {
		derivedFrom[r.Of] = append(derivedFrom[r.Of], r)
	}
	for _, r := range changed {
		if old := c.byID[r.ID]; len(old.References) != len(r.References) {
			c.refer(old, r)
		}
		out = append(out, r)
		for _, n := range derived(r) {
			for _, o := range derivedFrom[r.ID] {
				if o.Kind == n.Kind {
					n.ID, n.Of, n.Storage = o.ID, r.ID, o.Storage
					out = append(out, n)
				}
			}
		}
	}
	for _, r := range out {
		c.store(r)
	}
	for _, r := range dropped {
		c.forget(r.ID)
		delete(c.byName, r.Named())
	}
	return out
}
