package bind

import (
	"slices"

	"weir/protocol/feature"
	"weir/stream/catalog"
	"weir/stream/expr"
)

// A stored definition records the object that each name in its text resolved to. When the text is
// needed again, it is bound with these recorded bindings instead of the current names. That happens
// after a function that the definition calls has been replaced, and when the text is deparsed with
// the objects' current names.

// noteBinding records the object that a name resolved to. It returns the new binding, or nil if
// nothing was added.
func (b *binder) noteBinding(class catalog.Class, schema, name string, id uint32) *catalog.Binding {
	if !b.rules.Supports(feature.StoredBindings) {
		return nil
	}
	b.compareWithCreation(class, schema, name, id)
	b.PaySearch(len(b.info.Bindings))
	if slices.ContainsFunc(b.info.Bindings, func(o catalog.Binding) bool {
		return o.ID == id && o.Schema == schema && o.Name == name
	}) {
		return nil
	}
	b.info.Bindings = append(b.info.Bindings,
		catalog.Binding{Class: class, Schema: schema, Name: name, ID: id})
	return &b.info.Bindings[len(b.info.Bindings)-1]
}

// noteRelation records the relation that a name in a view or function resolved to, with its current
// column names. It also records the sequences in the condition of a new trigger.
func (b *binder) noteRelation(schema, name string, r *catalog.Relation) {
	inWhen := b.routine != nil && b.routine.ListsLiterals && r.Sequence != nil
	if !b.inView && !b.inPlainView && b.function == nil && !inWhen {
		b.compareWithCreation(catalog.ClassRelation, schema, name, r.ID)
		return
	}
	if noted := b.noteBinding(catalog.ClassRelation, schema, name, r.ID); noted != nil {
		b.noteColumns(noted, r)
	}
}

// noteColumns records the current column names of a relation in its binding.
func (b *binder) noteColumns(o *catalog.Binding, r *catalog.Relation) {
	if b.Pay(len(r.Columns)); r.WasReshaped() {
		o.Version = r.Version
	}
	for _, c := range r.Columns {
		if c.Dropped() {
			c.Name = ""
		}
		o.Columns = append(o.Columns, c.Name)
	}
}

// inStoredText reports whether the text of an existing definition is being bound again.
func (b *binder) inStoredText() bool { return b.opts.Bindings != nil || b.inStoredFunction() }

// recorded returns the entries of Options.Bindings for a name.
func (b *binder) recorded(class catalog.Class, schema, name string) (out []catalog.Binding) {
	if b.opts.Bindings == nil {
		return nil
	}
	b.PaySearch(len(b.opts.Bindings))
	for _, o := range b.opts.Bindings {
		if o.Class == class && o.Schema == schema && o.Name == name {
			out = append(out, o)
		}
	}
	return out
}

// recordedRelation returns the relation that Options.Bindings records for a name, or nil. Its
// columns have the names that they had when the binding was recorded, and columns added since then
// appear as dropped.
func (b *binder) recordedRelation(schema, name string) *catalog.Relation {
	found := b.recorded(catalog.ClassRelation, schema, name)
	if len(found) == 0 || b.catalog.ByID(found[0].ID) == nil {
		return nil
	}
	o, now := found[0], b.catalog.ByID(found[0].ID)
	b.Pay(len(now.Columns))
	o.Columns = formerNames(o, now)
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

// recordedType is like recordedRelation for an enum type.
func (b *binder) recordedType(schema, name string) *catalog.Relation {
	for _, o := range b.recorded(catalog.ClassType, schema, name) {
		return b.catalog.ByID(o.ID)
	}
	return nil
}

// candidates returns the functions that a call may refer to: the overloads in cat or, in stored
// text, those that Options.Bindings records for the name.
func (b *binder) candidates(cat *catalog.Catalog, schema, name string) (out []*catalog.Function) {
	for _, o := range b.recorded(catalog.ClassFunction, schema, name) {
		if f := b.catalog.FunctionByID(o.ID); f != nil {
			out = append(out, f)
		}
	}
	if out == nil && !b.inStoredText() {
		return b.overloads(cat, name)
	}
	return out
}

// firstPlaceholder is the column index that represents the first call in a Template.
const firstPlaceholder = 1 << 12

// placeholder is a call of a user-defined function that was not inlined. Its arguments may refer to
// the columns of earlier placeholders.
type placeholder struct {
	function uint32
	args     []expr.Expr
}

// template is a default, generation expression or CHECK condition in which calls of user-defined
// functions are placeholders. It can be expanded again when one of the functions is replaced.
type template struct {
	check bool
	name  string // the column or constraint name
	calls []placeholder
	root  expr.Expr // without the cast to the column's type; nil if no template is needed
}
