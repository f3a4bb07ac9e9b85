package replicated

import (
	"slices"

	"weir/stream/catalog"
	"weir/stream/value"
)

// UpgradeTable is the table whose rows move a network to another version of the rules:
//
//	CREATE TABLE protocol_upgrade (version integer PRIMARY KEY, height bigint, note text)
//
// A row (2, H, ...) makes H the first block of version 2. The table is an ordinary one, so that
// releases that know version 1 alone execute it too, and the height stands in agreed state: whoever
// executes the blocks again, joins or audits finds it by himself. Its owner must have GOVERN.
const UpgradeTable = "protocol_upgrade"

var upgradeColumns = []value.Type{
	value.Of(value.Int4), value.Of(value.Int8), value.Of(value.Text),
}

// Upgrades reports whether a table has exactly the columns and the key of UpgradeTable.
func Upgrades(def *catalog.Relation) bool {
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
