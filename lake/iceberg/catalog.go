package iceberg

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"net/http"
	"reflect"
	"slices"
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
	Fields any `json:"fields"`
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
	main := object{"type": "assert-ref-snapshot-id", "ref": "main", "snapshot-id": nil}
	if m.Current > 0 {
		main["snapshot-id"] = m.Current
	}
	return true, c.call(ctx, paths.table, object{
		"requirements": []object{{"type": "assert-table-uuid", "uuid": m.UUID}, main},
		"updates":      m.updates(t),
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

// updates returns the changes that make m equal to t.
func (m *catalogTable) updates(t *Table) (updates []object) {
	var schema catalogSchema
	_ = json.Unmarshal(t.schema, &schema) // it has been compared with a valid one
	// A catalog numbers schemas itself: an equal one keeps its ID, and a new one gets the next.
	if i := slices.IndexFunc(m.Schemas, func(s catalogSchema) bool {
		return reflect.DeepEqual(s.Fields, schema.Fields)
	}); i >= 0 {
		schema.ID = m.Schemas[i].ID
	} else {
		schema.ID = 0
		for _, s := range m.Schemas {
			schema.ID = max(schema.ID, s.ID+1)
		}
		updates = append(updates, object{
			"action": "add-schema", "last-column-id": t.lastColumnID,
			"schema": object{"type": "struct", "schema-id": schema.ID, "fields": schema.Fields},
		})
	}
	if schema.ID != m.SchemaID {
		updates = append(updates, object{"action": "set-current-schema", "schema-id": schema.ID})
	}
	var newest int64
	for _, s := range m.Snapshots {
		newest = max(newest, s.Sequence)
	}
	for _, s := range t.Snapshots {
		if s.Sequence > newest {
			// Catalogs refuse a snapshot that is much older than their last update, as a block may be.
			s.SchemaID, s.Millis = schema.ID, max(s.Millis, m.Millis)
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
