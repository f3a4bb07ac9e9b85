package replicated

import (
	"slices"

	"weir/stream/catalog"
	"weir/stream/value"
)

// UpgradeTable is the table that schedules the upgrade from protocol version 1:
//
//	CREATE TABLE protocol_upgrade (version integer PRIMARY KEY, height bigint, note text)
//
// A row (2, H, ...) makes H the first block of version 2. It is an ordinary table, so that releases
// that support only version 1 can execute it. The height is thus part of the replicated state, and
// any node that replays, joins or audits the chain finds it. The table's owner must have GOVERN.
const UpgradeTable = "protocol_upgrade"

var upgradeColumns = []value.Type{
	value.Of(value.Int4), value.Of(value.Int8), value.Of(value.Text),
}

// IsUpgradeTable reports whether a table has exactly the columns and the key of UpgradeTable.
func IsUpgradeTable(def *catalog.Relation) bool {
	if def.Kind != catalog.Table || !slices.Equal(def.Key, []int{0}) ||
		len(def.Columns) != len(upgradeColumns) {
		return false
	}
	for i, name := range []string{"version", "height", "note"} {
		c := def.Columns[i]
		if c.Name != name || c.Type != upgradeColumns[i] || c.Hidden {
			return false
		}
	}
	return true
}
