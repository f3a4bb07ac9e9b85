package scope

import (
	"slices"

	"weir/stream/catalog"
	"weir/stream/expr"
)

// A definition records what the names in its text mean, and is bound under that record when its
// text is needed again: after a function that it calls was replaced, and to write the text with
// today's names.

// NoteBinding records what a name means.
func (b *Binder) NoteBinding(class catalog.Class, schema, name string, id uint32) *catalog.Binding {
	if !b.Options.CompleteViews {
		return nil
	}
	b.PaySearch(len(b.Bindings))
	if slices.ContainsFunc(b.Bindings, func(o catalog.Binding) bool {
		return o.ID == id && o.Schema == schema && o.Name == name
	}) {
		return nil
	}
	b.Bindings = append(b.Bindings, catalog.Binding{Class: class, Schema: schema, Name: name, ID: id})
	return &b.Bindings[len(b.Bindings)-1]
}

// NoteRelation records what the name of a relation means in the query of a view.
func (b *Binder) NoteRelation(schema, name string, r *catalog.Relation) {
	if !b.InView && !b.InPlain {
		return
	}
	if noted := b.NoteBinding(catalog.ClassRelation, schema, name, r.ID); noted != nil {
		b.Pay(len(r.Columns))
		for _, c := range r.Columns {
			if c.Dropped() {
				c.Name = ""
			}
			noted.Columns = append(noted.Columns, c.Name)
		}
	}
}

// recorded returns the Options.Bindings of a name.
func (b *Binder) recorded(class catalog.Class, schema, name string) (out []catalog.Binding) {
	if b.Options.Bindings == nil {
		return nil
	}
	b.PaySearch(len(b.Options.Bindings))
	for _, o := range b.Options.Bindings {
		if o.Class == class && o.Schema == schema && o.Name == name {
			out = append(out, o)
		}
	}
	return out
}

// RecordedRelation returns the relation that Options.Bindings give a name, nil if they give none.
// Its columns have the names that they had then, and those that came later have none.
func (b *Binder) RecordedRelation(schema, name string) *catalog.Relation {
	found := b.recorded(catalog.ClassRelation, schema, name)
	if len(found) == 0 || b.Catalog.ByID(found[0].ID) == nil {
		return nil
	}
	o, now := found[0], b.Catalog.ByID(found[0].ID)
	b.Pay(len(now.Columns))
	then := *now
	then.Columns = slices.Clone(now.Columns)
	for i := range then.Columns {
		if c := &then.Columns[i]; i >= len(o.Columns) || o.Columns[i] == "" {
			then.DropColumn(i)
		} else {
			c.Name, c.Hidden = o.Columns[i], c.Hidden && !c.Dropped()
		}
	}
	return &then
}

// recordedType is RecordedRelation for an enum.
func (b *Binder) recordedType(schema, name string) *catalog.Relation {
	for _, o := range b.recorded(catalog.ClassType, schema, name) {
		return b.Catalog.ByID(o.ID)
	}
	return nil
}

// Candidates returns the functions that a call can mean: those that Options.Bindings give its name,
// else its Overloads in a catalog.
func (b *Binder) Candidates(cat *catalog.Catalog, schema, name string) (out []*catalog.Function) {
	for _, o := range b.recorded(catalog.ClassFunction, schema, name) {
		if f := b.Catalog.FunctionByID(o.ID); f != nil {
			out = append(out, f)
		}
	}
	if out == nil {
		return b.Overloads(cat, name)
	}
	return out
}

// FirstPlaceholder is the number of the column that stands for the first call in a template.
const FirstPlaceholder = 1 << 12

// Placeholder is a call of a function of the catalog that was not inlined. Its arguments may have
// the columns of earlier placeholders.
type Placeholder struct {
	Function uint32
	Args     []expr.Expr
}

// Template is a default, a generation expression or a check with placeholders for its calls.
type Template struct {
	Check bool
	Name  string // of the column or the constraint
	Calls []Placeholder
	Root  expr.Expr
}
