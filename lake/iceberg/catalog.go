package iceberg

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"net/http"
	"slices"
	"strings"
)

// exportProperty marks a table in a catalog with the UUID of the export that it shows.
const exportProperty = "weir.export-uuid"

// catalogTable is the part of a catalog's table metadata that Publish needs.
type catalogTable struct {
	UUID       string `json:"table-uuid"`
	Millis     int64  `json:"last-updated-ms"`
	Current    int64  `json:"current-snapshot-id"`
	SchemaID   int    `json:"current-schema-id"`
	Schemas    []catalogSchema
	Snapshots  []Snapshot
	Properties map[string]string
}

type catalogSchema struct {
	ID     int `json:"schema-id"`
	Fields []catalogField
}

// catalogField is what a column means to a reader, however a catalog spells it.
type catalogField struct {
	ID       int
	Name     string
	Required bool
	Type     catalogType
}

// catalogType is a primitive type or a list of one. Other types have only their kind.
type catalogType struct {
	Kind            string `json:"type"`
	Element         string
	ElementID       int  `json:"element-id"`
	ElementRequired bool `json:"element-required"`
}

// UnmarshalJSON implements json.Unmarshaler. Catalogs write both decimal(9,2) and decimal(9, 2).
func (t *catalogType) UnmarshalJSON(b []byte) error {
	type plain catalogType // without this method
	if json.Unmarshal(b, &t.Kind) != nil {
		_ = json.Unmarshal(b, (*plain)(t)) // a nested element stays empty, and so matches no column
	}
	canonical := func(name string) string { return strings.ToLower(strings.ReplaceAll(name, " ", "")) }
	t.Kind, t.Element = canonical(t.Kind), canonical(t.Element)
	return nil
}

// Publish gives the catalog's table the schema and the snapshots of t, in one commit, and reports
// whether that changed it. It creates the table and its namespace if they are missing. The table is
// namespace.name, unless the catalog's address names another.
//
// The catalog writes its own metadata files at a location of its choice. They refer to the manifest
// lists of t, so Sweep must wait until Publish has succeeded.
func (c *Catalog) Publish(ctx context.Context, t *Table, namespace, name string) (bool, error) {
	id := c.table
	if id == nil {
		id = []string{namespace, name}
	}
	changed, err := c.publish(ctx, t, id)
	if err != nil {
		err = fmt.Errorf("the table %q in the catalog %s: %w", id, c.base, err)
	}
	return changed, err
}

func (c *Catalog) publish(ctx context.Context, t *Table, id []string) (changed bool, err error) {
	paths, err := c.paths(ctx, id)
	if err != nil {
		return false, err
	}
	var loaded struct{ Metadata catalogTable }
	if err = c.call(ctx, paths.table, nil, &loaded); hasStatus(err, http.StatusNotFound) {
		err = c.create(ctx, t, paths, id, &loaded)
	}
	if err != nil {
		return false, err
	}
	m := &loaded.Metadata
	foreign := func(s Snapshot) bool { return s.Summary["weir.height"] == "" }
	const recreate = "drop it from the catalog without purging its files, or name another table"
	switch {
	case m.Properties[exportProperty] != t.uuid:
		return false, errors.New("it was not created by this export: " + recreate)
	case slices.ContainsFunc(m.Snapshots, foreign):
		return false, errors.New("another program has written to it: " + recreate)
	case m.Current == t.Current().ID:
		return false, nil
	case m.Current%intermediateIDs > t.Current().ID:
		return false, errors.New("it is ahead of the export: stop any other export to it, or " + recreate)
	}
	schemaID, err := c.schemaID(ctx, t, paths, m)
	if err != nil {
		return false, err
	}
	main := object{"type": "assert-ref-snapshot-id", "ref": "main", "snapshot-id": nil}
	if m.Current > 0 {
		main["snapshot-id"] = m.Current
	}
	return true, c.call(ctx, paths.table, object{
		"requirements": []object{{"type": "assert-table-uuid", "uuid": m.UUID}, main},
		"updates":      m.updates(t, schemaID),
	}, nil)
}

// create creates a table without columns, because a catalog would choose their field IDs itself.
func (c *Catalog) create(ctx context.Context, t *Table, p paths, id []string, loaded any) error {
	namespace, name := id[:len(id)-1], id[len(id)-1]
	err := c.call(ctx, p.namespace, nil, nil)
	if hasStatus(err, http.StatusNotFound) {
		err = c.call(ctx, p.namespaces, object{"namespace": namespace}, nil)
	}
	if err != nil && !hasStatus(err, http.StatusConflict) {
		return err
	}
	return c.call(ctx, p.namespace+"/tables", object{
		"name": name, "schema": Schema{}.json(0),
		// Without garbage collection, engines neither expire snapshots nor purge the export's files.
		"properties": object{exportProperty: t.uuid, "format-version": "2", "gc.enabled": "false"},
	}, loaded)
}

// schemaID returns the ID that the schema of t has in the catalog's table m, and first adds the
// schema if m lacks it. The catalog chooses that ID, and snapshots must name it, so this takes a
// commit of its own. Readers do not notice it, because the current schema stays.
func (c *Catalog) schemaID(ctx context.Context, t *Table, p paths, m *catalogTable) (int, error) {
	var want catalogSchema
	_ = json.Unmarshal(t.schema, &want) // it has been compared with a valid one
	equal := func(s catalogSchema) bool { return slices.Equal(s.Fields, want.Fields) }
	if i := slices.IndexFunc(m.Schemas, equal); i >= 0 {
		return m.Schemas[i].ID, nil
	}
	var schema object
	_ = json.Unmarshal(t.schema, &schema)
	unused := 0 // for catalogs that keep the ID which they are given
	for _, s := range m.Schemas {
		unused = max(unused, s.ID+1)
	}
	schema["schema-id"] = unused
	var added struct{ Metadata catalogTable }
	err := c.call(ctx, p.table, object{
		"requirements": []object{{"type": "assert-table-uuid", "uuid": m.UUID}},
		"updates": []object{
			{"action": "add-schema", "last-column-id": t.lastColumnID, "schema": schema},
		},
	}, &added)
	if err != nil {
		return 0, err
	}
	i := slices.IndexFunc(added.Metadata.Schemas, equal)
	if i < 0 {
		return 0, errors.New("the catalog has changed the types or field IDs of the schema that it " +
			"was given, so readers would get wrong columns: use another catalog")
	}
	m.Millis = added.Metadata.Millis
	return added.Metadata.Schemas[i].ID, nil
}

// updates returns the changes that make m equal to t, whose schema it has under schemaID.
func (m *catalogTable) updates(t *Table, schemaID int) (updates []object) {
	if schemaID != m.SchemaID {
		updates = append(updates, object{"action": "set-current-schema", "schema-id": schemaID})
	}
	var newest int64
	for _, s := range m.Snapshots {
		newest = max(newest, s.Sequence)
	}
	for _, s := range t.Snapshots {
		if s.Sequence > newest {
			// Catalogs refuse a snapshot that is much older than their last update, as a block may be.
			s.SchemaID, s.Millis = schemaID, max(s.Millis, m.Millis)
			updates = append(updates, object{"action": "add-snapshot", "snapshot": s})
		}
	}
	updates = append(updates, object{
		"action": "set-snapshot-ref", "ref-name": "main", "type": "branch", "snapshot-id": t.Current().ID,
	})
	for _, s := range m.Snapshots {
		if s.Sequence < t.Snapshots[0].Sequence { // older servers take only one in each update
			updates = append(updates, object{"action": "remove-snapshots", "snapshot-ids": []int64{s.ID}})
		}
	}
	return updates
}
