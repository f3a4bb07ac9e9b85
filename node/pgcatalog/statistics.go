package pgcatalog

import (
	"crypto/tls"
	"maps"
	"strings"
	"time"

	"weir/stream/catalog"
)

// This file has the relations of PostgreSQL's cumulative statistics. Their counters begin at zero
// when the node starts. One that the node does not keep is NULL, and one for something that cannot
// happen in Weir is 0.

// Server is what a node knows about itself, beyond the replicated state.
type Server struct {
	Started time.Time
	// Writes returns the rows that blocks have written to a relation. nil: unknown
	Writes func(relation uint32) (inserted, updated, deleted int64)
	// Usage returns the totals of the sessions of some roles. nil: unknown
	Usage func(roles map[string]bool) Usage
	// Defaults has the settings before the client changed any, and Initial those after its startup
	// message.
	Defaults, Initial map[string]string
}

// Usage holds the totals of sessions.
type Usage struct {
	Sessions, Commits, Rollbacks, Deadlocks int
	Connected, Active, IdleInTxn            time.Duration
}

// Add adds other totals.
func (u *Usage) Add(v Usage) {
	u.Sessions += v.Sessions
	u.Commits += v.Commits
	u.Rollbacks += v.Rollbacks
	u.Deadlocks += v.Deadlocks
	u.Connected += v.Connected
	u.Active += v.Active
	u.IdleInTxn += v.IdleInTxn
}

// statistics is like rows.
func (t *tables) statistics() map[string]func() []row {
	out := map[string]func() []row{
		"pg_stat_database": t.databaseStatistics, "pg_stat_replication": t.senders,
		"pg_stat_ssl": t.encryption,
		"pg_stat_gssapi": func() (out []row) {
			t.eachSession(func(a Activity, _ bool) {
				out = append(out, row{"pid": int(a.PID), "gss_authenticated": false, "encrypted": false})
			})
			return out
		},
		"pg_stat_database_conflicts": func() []row {
			return []row{withZeros(row{"datid": database, "datname": t.Database},
				"confl_tablespace confl_lock confl_snapshot confl_bufferpin confl_deadlock")}
		},
		"pg_stat_archiver": func() []row {
			return []row{withZeros(row{"stats_reset": t.Started}, "archived_count failed_count")}
		},
		"pg_stat_bgwriter": func() []row { return []row{{"stats_reset": t.Started}} },
	}
	for scope, includes := range map[string]func(*catalog.Relation) bool{
		"all": func(*catalog.Relation) bool { return true }, "sys": (*catalog.Relation).System,
		"user": func(r *catalog.Relation) bool { return !r.System() },
	} {
		tables := func() []row { return t.tableStatistics(includes, func(*catalog.Relation, row) {}) }
		indexes := func() []row { return t.indexStatistics(includes) }
		out["pg_stat_"+scope+"_tables"] = func() []row { return t.tableStatistics(includes, t.countRows) }
		out["pg_statio_"+scope+"_tables"] = tables
		out["pg_stat_"+scope+"_indexes"], out["pg_statio_"+scope+"_indexes"] = indexes, indexes
	}
	return out
}

func withZeros(line row, columns string) row {
	for name := range strings.FieldsSeq(columns) {
		line[name] = 0
	}
	return line
}

func (t *tables) tableStatistics(
	includes func(*catalog.Relation) bool, fill func(*catalog.Relation, row),
) (out []row) {
	for _, r := range t.Catalog().All() {
		if kind := r.Kind.Relkind(); (kind == "r" || kind == "m") && includes(r) {
			line := row{"relid": int(r.ID), "schemaname": schemaOf(t.Catalog(), r), "relname": r.Name}
			fill(r, line)
			out = append(out, line)
		}
	}
	return out
}

func (t *tables) indexStatistics(includes func(*catalog.Relation) bool) (out []row) {
	t.eachIndex(func(x index) {
		if includes(x.of) {
			out = append(out, row{
				"relid": int(x.of.ID), "indexrelid": x.id, "schemaname": schemaOf(t.Catalog(), x.of),
				"relname": x.of.Name, "indexrelname": x.name,
			})
		}
	})
	return out
}

// countRows completes a row of pg_stat_all_tables.
func (t *tables) countRows(r *catalog.Relation, line row) {
	withZeros(line, "n_tup_hot_upd n_dead_tup vacuum_count autovacuum_count analyze_count "+
		"autoanalyze_count")
	if size, ok := t.allSizes()[int(r.ID)]; ok {
		line["n_live_tup"] = int(size.Rows)
	}
	if t.countsWrites(r) {
		i, u, d := t.Writes(r.ID)
		line["n_tup_ins"], line["n_tup_upd"], line["n_tup_del"] = int(i), int(u), int(d)
	}
}

func (t *tables) countsWrites(r *catalog.Relation) bool {
	return t.Writes != nil && (r.Kind == catalog.Table || r.Kind == catalog.Stream) &&
		!autoCreated(r) && !catalog.IsTemporary(r.ID) && SeesRows(r, t.ReadsAll)
}

// databaseStatistics returns the row of pg_stat_database. It counts only the transactions of the
// session's own roles, since those of others would reveal how many rows they write. For the same
// reason a customer sees none.
func (t *tables) databaseStatistics() []row {
	line := withZeros(row{"datid": database, "datname": t.Database, "stats_reset": t.Started},
		"conflicts")
	if t.Sessions != nil {
		line["numbackends"] = len(t.Sessions())
	}
	if t.Usage != nil && t.Subject == "" {
		u := t.Usage(t.ownRoles())
		ms := func(d time.Duration) float64 { return float64(d.Microseconds()) / 1000 }
		maps.Copy(line, row{
			"xact_commit": u.Commits, "xact_rollback": u.Rollbacks, "deadlocks": u.Deadlocks,
			"sessions": u.Sessions, "session_time": ms(u.Connected), "active_time": ms(u.Active),
			"idle_in_transaction_time": ms(u.IdleInTxn),
		})
	}
	if t.Writes != nil {
		var inserted, updated, deleted int
		for _, r := range t.Catalog().All() {
			if t.countsWrites(r) {
				i, u, d := t.Writes(r.ID)
				inserted, updated, deleted = inserted+int(i), updated+int(u), deleted+int(d)
			}
		}
		line["tup_inserted"], line["tup_updated"], line["tup_deleted"] = inserted, updated, deleted
	}
	return []row{line}
}

// encryption returns the rows of pg_stat_ssl.
func (t *tables) encryption() (out []row) {
	t.eachSession(func(a Activity, detailed bool) {
		if !detailed {
			return
		}
		line := row{"pid": int(a.PID), "ssl": a.TLS != nil}
		if a.TLS != nil {
			line["version"] = strings.Replace(tls.VersionName(a.TLS.Version), " ", "v", 1)
			line["cipher"], line["bits"] = tls.CipherSuiteName(a.TLS.CipherSuite), 256
			if strings.Contains(line["cipher"].(string), "_128_") {
				line["bits"] = 128
			}
		}
		out = append(out, line)
	})
	return out
}

// senders returns the rows of pg_stat_replication: the sessions that read a slot.
func (t *tables) senders() (out []row) {
	slots := t.replication().Slots
	t.eachSession(func(a Activity, detailed bool) {
		for _, s := range slots {
			if s.PID != a.PID {
				continue
			}
			line := row{
				"pid": int(a.PID), "usesysid": t.owner(a.Role), "usename": a.Role,
				"application_name": a.Application,
			}
			if own := a.Row(); detailed {
				maps.Copy(line, row{
					"client_addr": own["client_addr"], "client_port": own["client_port"],
					"backend_start": a.Connected, "state": "streaming", "flush_lsn": s.Kept,
					"replay_lsn": s.Kept, "sync_priority": 0, "sync_state": "async",
				})
			}
			out = append(out, line)
		}
	})
	return out
}
