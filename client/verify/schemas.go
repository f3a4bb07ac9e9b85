package verify

import (
	"encoding/binary"
	"slices"

	names "weir/app/units"
	"weir/client/verify/refusal"
	"weir/ledger/proof"
	"weir/ledger/wire"
	"weir/protocol"
	"weir/protocol/feature"
	"weir/stream/catalog"
)

// Limits on the name resolution data in a proof file.
const (
	MaxPath    = 16   // schemas in a search path
	MaxSchemas = 256  // schemas named by the path or by relations
	MaxMissing = 1024 // names proven absent from a schema
)

// Names proves how the relation names in the SQL text resolve, in a network that has schemas.
type Names struct {
	Path    []string  // the search path, in order
	Schemas []Schema  // schemas of the path and the relations except public, by name
	Missing []Missing // names absent from earlier schemas of the path, sorted
}

// Schema proves the ID of a schema, or that no schema has the name.
type Schema struct {
	Name  string
	Proof []byte // range proof over SchemaRange
}

// Missing proves that a schema has no relation or index with a given name.
type Missing struct {
	catalog.Name
	Proof []byte // range proof over RelationRange
}

// SchemaRange returns the catalog key range that maps a schema name to its ID.
func SchemaRange(name string) (lo, hi []byte) {
	return names.NameRange(names.SchemaNames, catalog.Name{Name: name})
}

// RelationRange returns the catalog key range that maps a qualified name to a relation or index.
func RelationRange(name catalog.Name) (lo, hi []byte) {
	return names.NameRange(names.RelationNames, name)
}

// NeedsProof reports whether a file must prove a schema that it names. The built-in schemas exist
// in every network and need no proof.
func NeedsProof(schema string) bool {
	return schema != catalog.PublicName && schema != "pg_catalog" && schema != "information_schema"
}

// ProvesAllNames reports whether the files of a protocol version prove the names that those of
// release 0.3 omit: the schema of a consistency file, and the absence of enums from public.
func ProvesAllNames(network protocol.Rules) bool { return network.Supports(feature.Attestations) }

// id verifies the proof, and returns the ID of the schema, or catalog.Public if it does not exist.
func (s *Schema) id(catalogRoot proof.Hash) (uint32, error) {
	lo, hi := SchemaRange(s.Name)
	rows, err := proveRange(s.Proof, catalogRoot, lo, hi)
	if err != nil || len(rows) > 1 || !NeedsProof(s.Name) {
		return 0, refusal.New(refusal.Catalog, "schema %q is not proven", s.Name)
	}
	if len(rows) == 0 {
		return catalog.Public, nil
	}
	return binary.BigEndian.Uint32(rows[0].Key[len(rows[0].Key)-4:]), nil
}

func (n *Names) append(b []byte) []byte {
	if n == nil {
		return b
	}
	b = binary.BigEndian.AppendUint16(b, uint16(len(n.Path)))
	for _, name := range n.Path {
		b = wire.AppendShort(b, []byte(name))
	}
	b = binary.BigEndian.AppendUint16(b, uint16(len(n.Schemas)))
	for _, s := range n.Schemas {
		b = wire.AppendBlob(wire.AppendShort(b, []byte(s.Name)), s.Proof)
	}
	b = binary.BigEndian.AppendUint16(b, uint16(len(n.Missing)))
	for _, m := range n.Missing {
		b = wire.AppendShort(binary.BigEndian.AppendUint32(b, m.Schema), []byte(m.Name.Name))
		b = wire.AppendBlob(b, m.Proof)
	}
	return b
}

func decodeNames(r *wire.Reader) *Names {
	const least = 1 // minimum encoded size of an element
	n := &Names{Path: make([]string, r.Count(MaxPath, least, "schemas in the search path"))}
	if len(n.Path) == 0 {
		r.Fail(refusal.Malformed, "the search path is empty")
	}
	for i := range n.Path {
		n.Path[i] = string(r.Short(catalog.MaxNameBytes, "the name of a schema"))
	}
	n.Schemas = make([]Schema, r.Count(MaxSchemas, least, "schemas"))
	for i := range n.Schemas {
		n.Schemas[i].Name = string(r.Short(catalog.MaxNameBytes, "the name of a schema"))
		n.Schemas[i].Proof = r.Blob(MaxFile, "the proof of a schema")
		if i > 0 && n.Schemas[i].Name <= n.Schemas[i-1].Name {
			r.Fail(refusal.Malformed, "the schemas are not in order")
		}
	}
	n.Missing = make([]Missing, r.Count(MaxMissing, least, "missing names"))
	for i := range n.Missing {
		m := &n.Missing[i]
		m.Schema = r.U32()
		m.Name.Name = string(r.Short(catalog.MaxNameBytes+1, "a name")) // that of an enum has a prefix
		m.Proof = r.Blob(MaxFile, "the proof of a name")
		if i > 0 && m.Name.Compare(n.Missing[i-1].Name) <= 0 {
			r.Fail(refusal.Malformed, "the missing names are not in order")
		}
	}
	return n
}

// names verifies the name resolution data, and that it covers the schema of every relation.
func (e *Evidence) names(l *ledger, rep *Report) error {
	ids := map[uint32]bool{catalog.Public: true}
	if e.Names != nil {
		rep.Path = e.Names.Path
		if err := e.schemas(l, rep, ids); err != nil {
			return err
		}
	}
	for _, def := range rep.named() {
		if !ids[def.Schema] {
			return refusal.New(refusal.Catalog,
				"relation %d %q is in schema %d, of which the file proves no name", def.ID, def.Name,
				def.Schema)
		}
	}
	for _, name := range rep.Callable {
		if !ids[name.Schema] {
			return refusal.New(refusal.Catalog,
				"function %q is in schema %d, of which the file proves no name", name.Name, name.Schema)
		}
	}
	if e.Names == nil {
		return nil
	}
	for _, m := range e.Names.Missing {
		lo, hi := RelationRange(m.Name)
		rows, err := proveRange(m.Proof, l.catalog, lo, hi)
		if err != nil || len(rows) > 0 || !ids[m.Schema] {
			return refusal.New(refusal.Catalog, "it is not proven that schema %d has no relation %q",
				m.Schema, m.Name.Name)
		}
		rep.Missing = append(rep.Missing, m.Name)
	}
	return nil
}

// uses reports whether any relation or function of the file is in the given schema.
func (r *Report) uses(schema uint32) bool {
	has := func(def *catalog.Relation) bool { return def.Schema == schema }
	return slices.ContainsFunc(r.named(), has) ||
		slices.ContainsFunc(r.Callable, func(n catalog.Name) bool { return n.Schema == schema })
}

// schemas verifies the schemas of the file. Every schema of the search path must be present, and
// every other one must be used.
func (e *Evidence) schemas(l *ledger, rep *Report, ids map[uint32]bool) error {
	var path []string
	for _, name := range e.Names.Path {
		if NeedsProof(name) {
			path = append(path, name)
		}
	}
	slices.Sort(path)
	path = slices.Compact(path)
	for _, s := range e.Names.Schemas {
		id, err := s.id(l.catalog)
		if err != nil {
			return err
		}
		at, inPath := slices.BinarySearch(path, s.Name)
		if inPath {
			path = slices.Delete(path, at, at+1)
		}
		if id != catalog.Public {
			ids[id] = true
			rep.Schemas = append(rep.Schemas, &catalog.Schema{ID: id, Name: s.Name})
		}
		if !inPath && (id == catalog.Public || !rep.uses(id)) {
			return refusal.New(refusal.Catalog, "the query does not need schema %q", s.Name)
		}
	}
	if len(path) > 0 {
		return refusal.New(refusal.Catalog, "schema %q of the search path is not proven", path[0])
	}
	return nil
}
