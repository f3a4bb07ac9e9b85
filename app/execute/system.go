package execute

import (
	"strings"

	"weir/app/auth"
	"weir/app/members"
	"weir/app/statement"
	"weir/app/tx"
	"weir/internal/invariant"
	"weir/protocol/feature"
	"weir/stream/catalog"
	"weir/stream/row"
	"weir/stream/sql"
	"weir/stream/value"
)

// SystemRole is the name of the role that owns the system tables. If it is taken, the next free
// name is used.
const SystemRole = "network"

// MakeSystemTables creates the system tables of the protocol version that do not exist yet, and
// reports whether there were any. It runs at the start of a version's first block.
func (b *blockMaintenance) MakeSystemTables() bool {
	owner := ""
	if !b.x.Rules.Supports(feature.Members) {
		return false
	}
	for _, s := range members.Tables {
		if b.x.Catalog.Lookup(s.Name) != nil || !b.x.Rules.Supports(s.Since) {
			continue
		}
		if owner == "" {
			b.x.Catalog = b.x.Catalog.Clone() // queries and CheckTx are reading the committed one
			owner = b.systemOwner()
		}
		def := definition(s, b.s.Binding(owner))
		b.x.Catalog.CreateSystem(def)
		if b.x.Rules.Supports(feature.StorageIDs) {
			def.Storage = b.s.NextStorage(def.Schema)
		}
		b.Define(def)
		if s.OwnRows() {
			auth.OpenOwnRows(b.auth, def.ID)
		}
	}
	return owner != ""
}

// systemOwner returns the role that owns the system tables, and creates it if there are none yet.
func (b *blockMaintenance) systemOwner() string {
	if def := b.x.Catalog.Lookup(members.Orgs.Name); def != nil {
		return def.Owner
	}
	owner, err := auth.SystemRole(b.auth, SystemRole)
	invariant.Check(err == nil, "roles cannot be read: %v", err)
	return owner
}

// definition returns the definition of a system table. It binds the declaration without the name's
// reserved prefix.
func definition(s *members.Table, o sql.Options) *catalog.Relation {
	text := "(" + s.Columns + ")"
	plain := strings.TrimPrefix(s.Name, catalog.SystemPrefix)
	stmt, rej := statement.Bind("CREATE TABLE "+plain+" "+text, catalog.New(), o)
	invariant.Check(rej == nil, "the declaration of %s is refused: %v", s.Name, rej)
	def := stmt.(*sql.CreateTable).Relation
	def.Name, def.SQL = s.Name, "CREATE TABLE "+s.Name+" "+text
	return def
}

// mayChange authorises a change to a row of a system table. Other tables are governed by grants.
func (b *blockExecutor) mayChange(
	t *tx.Tx, in *tx.Batch, def *catalog.Relation, op row.Op, vals []value.Datum,
) *tx.Reject {
	if !def.System() {
		return nil
	}
	return b.s.Members().MayChange(t, in, def.Name, op, vals)
}
