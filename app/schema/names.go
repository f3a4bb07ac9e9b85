package schema

import (
	"weir/app/replicated"
	"weir/app/units"
	"weir/stream/catalog"
)

// Names maintains the name keys in the catalog unit, with which a light client can prove what a
// name refers to, or that it is unused. Protocol version 1 has no name keys, and Leaves is nil.
type Names struct{ Leaves *replicated.Overlay }

// Add records that a name refers to id.
func (n Names) Add(class units.NameClass, name catalog.Name, id uint32) {
	if n.Leaves != nil {
		n.Leaves.Set(units.NameKey(class, name, id), []byte{1})
	}
}

// Remove deletes the key that Add wrote.
func (n Names) Remove(class units.NameClass, name catalog.Name, id uint32) {
	if n.Leaves != nil {
		n.Leaves.Set(units.NameKey(class, name, id), nil)
	}
}

// AddAll records the names of all existing objects, on upgrade to a protocol version with name
// keys.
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

// put writes the leaf and the name key of a schema.
func (n Names) put(s *catalog.Schema) {
	n.Leaves.Set(units.CatalogKey(s.ID, catalog.LeafSchema), catalog.AppendSchema(nil, s))
	n.Add(units.SchemaNames, catalog.Name{Name: s.Name}, s.ID)
}

// forget deletes the leaf and the name key of a schema.
func (n Names) forget(s *catalog.Schema) {
	n.Leaves.Set(units.CatalogKey(s.ID, catalog.LeafSchema), nil)
	n.Remove(units.SchemaNames, catalog.Name{Name: s.Name}, s.ID)
}
