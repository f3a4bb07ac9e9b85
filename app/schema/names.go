package schema

import (
	"weir/app/replicated"
	"weir/app/units"
	"weir/stream/catalog"
)

// Names writes to the catalog unit what has which name, so that one who reads by proofs finds what
// has a name, or proves that nothing has. Networks of version 1 have no names there: Leaves is nil.
type Names struct{ Leaves *replicated.Overlay }

// Add notes that a name belongs to an id.
func (n Names) Add(class units.NameClass, name catalog.Name, id uint32) {
	if n.Leaves != nil {
		n.Leaves.Set(units.NameKey(class, name, id), []byte{1})
	}
}

// Remove takes it back.
func (n Names) Remove(class units.NameClass, name catalog.Name, id uint32) {
	if n.Leaves != nil {
		n.Leaves.Set(units.NameKey(class, name, id), nil)
	}
}

// AddAll notes the names of what there is when the rules begin to ask for them.
func (n Names) AddAll(cat *catalog.Catalog) {
	for _, r := range append(cat.All(), cat.Types()...) {
		n.Add(units.RelationNames, r.Named(), r.ID)
	}
	for _, x := range cat.Indexes(0) {
		n.Add(units.RelationNames, x.Named(), x.ID)
	}
	for _, f := range cat.Functions("") {
		n.Add(units.FunctionNames, f.Named(), f.ID)
	}
}

// put writes a schema.
func (n Names) put(s *catalog.Schema) {
	n.Leaves.Set(units.CatalogKey(s.ID, catalog.LeafSchema), catalog.AppendSchema(nil, s))
	n.Add(units.SchemaNames, catalog.Name{Name: s.Name}, s.ID)
}

// forget removes a schema.
func (n Names) forget(s *catalog.Schema) {
	n.Leaves.Set(units.CatalogKey(s.ID, catalog.LeafSchema), nil)
	n.Remove(units.SchemaNames, catalog.Name{Name: s.Name}, s.ID)
}
