package pgcatalog

import (
	"slices"
	"strconv"

	"weir/stream/catalog"
	"weir/stream/value"
)

// viewsAsTables is a session setting that makes materialized views appear as tables. Without it,
// clients that copy tables before following their changes, such as Debezium, skip views.
const viewsAsTables = "weir.views_as_tables"

func (t *tables) viewsAreTables() bool { return t.Settings[viewsAsTables] == "on" }

// keyed reports whether a relation has a primary key.
func (t *tables) keyed(r *catalog.Relation) bool {
	return r.Kind == catalog.Table && r.RowNumber() < 0 ||
		r.Kind == catalog.View && t.viewsAreTables() && ReplicaIdentity(r) == IdentityKey
}

// Replicator is implemented by the State of a node that serves logical replication.
type Replicator interface {
	State
	Replication() *Replication
}

// Replication describes a node's publications and replication slots. Positions have the type text,
// where PostgreSQL uses pg_lsn.
type Replication struct {
	Position     string // the position after the newest block
	Publications []Publication
	Slots        []Slot
}

// Publication describes a publication and the relations that it currently includes.
type Publication struct {
	Name, Owner string
	All         bool // FOR ALL TABLES
	NoTruncate  bool
	Relations   []*catalog.Relation
}

// Slot describes a replication slot.
type Slot struct {
	Name, Kept string
	Temporary  bool
	PID        uint32 // the session that is reading the slot, or 0
}

// The replica identities of relations, as in pg_class.relreplident.
const (
	IdentityKey  = "d" // rows are identified by their key
	IdentityFull = "f" // rows are identified by all columns, because the visible ones have no key
)

// ReplicaIdentity returns how subscribers identify the rows of a relation.
func ReplicaIdentity(r *catalog.Relation) string {
	hidden := func(c int) bool { return c >= len(r.Columns) || r.Columns[c].Hidden }
	if key := r.ShownKey(); len(key) == 0 || slices.ContainsFunc(key, hidden) {
		return IdentityFull
	}
	return IdentityKey
}

// replication returns the node's replication state, which is empty if it does not serve
// replication.
func (t *tables) replication() *Replication {
	if r, ok := t.State.(Replicator); ok {
		return r.Replication()
	}
	return &Replication{}
}

// publicationID returns the OID of the publication with index i.
func publicationID(i int) int { return firstPublication + i }

func (t *tables) publications() (out []row) {
	for i, p := range t.replication().Publications {
		out = append(out, row{
			"oid": publicationID(i), "pubname": p.Name, "pubowner": t.owner(p.Owner),
			"puballtables": p.All, "pubinsert": true, "pubupdate": true, "pubdelete": true,
			"pubtruncate": !p.NoTruncate,
		})
	}
	return out
}

func (t *tables) publicationRels() (out []row) {
	for i, p := range t.replication().Publications {
		for _, r := range p.Relations {
			if !p.All {
				out = append(out, row{
					"oid": len(out) + 1, "prpubid": publicationID(i), "prrelid": int(r.ID),
				})
			}
		}
	}
	return out
}

func (t *tables) publicationTables() (out []row) {
	for _, p := range t.replication().Publications {
		for _, r := range p.Relations {
			// A subscriber would copy what the role may see of it, and then get no changes.
			if p.All && t.ReadsAll != nil && !t.ReadsAll([]uint32{r.ID}) {
				continue
			}
			var names []string
			for _, c := range visible(r) {
				names = append(names, r.Columns[c].Name)
			}
			out = append(out, row{
				"pubname": p.Name, "schemaname": t.Catalog().SchemaName(r.Schema), "tablename": r.Name,
				"attnames": names,
			})
		}
	}
	return out
}

func (t *tables) slots() (out []row) {
	for _, s := range t.replication().Slots {
		one := row{
			"slot_name": s.Name, "plugin": "pgoutput", "slot_type": "logical", "datoid": database,
			"database": t.Database, "temporary": s.Temporary, "active": s.PID != 0,
			"catalog_xmin": 0, "restart_lsn": s.Kept, "confirmed_flush_lsn": s.Kept,
			"wal_status": "reserved",
		}
		if s.PID != 0 {
			one["active_pid"] = int(s.PID)
		}
		out = append(out, one)
	}
	return out
}

// positions returns the functions that report WAL positions, and pg_get_replica_identity_index.
func (t *tables) positions() (out []*catalog.Function) {
	now := null(text)
	if r, ok := t.State.(Replicator); ok {
		now = constant(r.Replication().Position, value.Of(text))
	}
	for _, name := range []string{
		"pg_current_wal_lsn", "pg_current_wal_flush_lsn", "pg_current_wal_insert_lsn",
	} {
		out = append(out, function(name, now))
	}
	keys := map[string]string{} // maps each relation that is identified by its key to the key's index
	t.eachIndex(func(x index) {
		if x.primary && ReplicaIdentity(x.of) == IdentityKey {
			keys[strconv.Itoa(int(x.of.ID))] = strconv.Itoa(x.id)
		}
	})
	index := cast(lookup(keys, argument(0, number)), number)
	return append(out, function("pg_get_replica_identity_index", index, number),
		function("pg_last_wal_receive_lsn", null(text)),
		function("pg_last_wal_replay_lsn", null(text)))
}
