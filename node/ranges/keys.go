package ranges

import (
	"encoding/binary"
	"net/http"
	"slices"

	"weir/app/auth"
	"weir/app/dml"
	"weir/app/units"
	"weir/client/api"
	"weir/client/ranges"
	"weir/ledger"
	"weir/node/authn"
	"weir/stream/catalog"
)

// Two public units also hold row counts, and the cursors of background work, each of which is the
// key of a row. A range of such a unit ends before the first entry that the caller may not read.

// keyRule reports whether the caller may read an entry.
type keyRule func(c *check, key, value []byte) bool

// keyKind identifies the keys of a unit that have the same meaning.
type keyKind struct{ unit, tag, kind byte }

// keyRules says who may read each kind of key in the meta and the catalog unit. Nobody may read a
// kind that is not listed.
var keyRules = map[keyKind]keyRule{
	metaKey(units.MetaChain):         anyone,
	metaKey(units.MetaGenesis):       anyone,
	metaKey(units.MetaNextID):        anyone,
	metaKey(units.MetaNextStorage):   anyone,
	metaKey(units.MetaHeaders):       anyone,
	metaKey(units.MetaAttendance):    anyone,
	metaKey(units.RowNumberKey(0)):   readersAndWriters,
	metaKey(units.SequenceKey(0)):    usersOfSequence,
	metaKey(units.ChangeLogsKey(0)):  anyone,
	metaKey(units.LoadKeys):          readersOfJob,
	metaKey(units.LeftOutKey(0)):     readersOfInputs,
	metaKey(units.ValidationPrefix):  readersOfTable,
	metaKey(units.MaintenancePrefix): readersOfTable,
	metaKey(units.LastChangeKey(0)):  readersOfTable,
	metaKey(units.PeriodCopyKeys):    nobody,
	metaKey(units.MetaSecret):        nobody,

	metaKey(units.ClearedCorrectionsKey(0)): readersOfTable,

	leafKey(catalog.LeafDefinition): anyone,
	leafKey(catalog.LeafStatus):     anyone,
	leafKey(catalog.LeafPlan):       anyone,
	leafKey(catalog.LeafFunction):   anyone,
	leafKey(catalog.LeafIndex):      anyone,
	leafKey(catalog.LeafSchema):     anyone,
	leafKey(catalog.LeafIndexFill):  readersOfIndex,

	{unit: units.KindCatalog, tag: units.Tag + 1}: anyone, // names
	{unit: units.KindCatalog, tag: units.Tag + 2}: anyone, // the headers of blobs
}

func metaKey(key []byte) keyKind { return kindOf(units.KindMeta, key) }

func leafKey(leaf catalog.LeafKind) keyKind {
	return kindOf(units.KindCatalog, units.CatalogKey(0, leaf))
}

// kindOf returns the kind of a key in the meta or the catalog unit.
func kindOf(unit byte, key []byte) keyKind {
	switch {
	case unit == units.KindMeta:
		return keyKind{unit, key[0], key[min(1, len(key)-1)]}
	case key[0] == units.Tag:
		return keyKind{unit, key[0], key[len(key)-1]}
	}
	return keyKind{unit: unit, tag: key[0]}
}

var errHiddenKey = &api.Error{
	Status: http.StatusForbidden, SQLState: "42501",
	Message: "permission denied for the progress of work on a relation that this role may not read",
	Hint: "That needs SELECT on all its rows and columns, which its owner can grant. " +
		"Or wait until the work has ended.",
}

// firstHidden returns the first key of a range that the caller may not read, or nil.
func (c *check) firstHidden(v *ledger.Version, t *ranges.Tree) (hidden []byte) {
	unit := t.Unit.Kind()
	if unit != units.KindMeta && unit != units.KindCatalog {
		return nil
	}
	v.Reader(t.Unit).Scan(t.Lo, t.Hi, func(key, value []byte) bool {
		if rule := keyRules[kindOf(unit, key)]; rule == nil || !rule(c, key, value) {
			hidden = slices.Clone(key)
		}
		return hidden == nil
	})
	return hidden
}

// readsAll reports whether the relations still exist, and the caller may read all their rows.
func (c *check) readsAll(relations ...uint32) bool {
	return !slices.ContainsFunc(relations, func(id uint32) bool {
		def := c.cat.ByID(id)
		return def == nil || def.Kind == catalog.Successor || c.MayRead(c.r, c.v, id) != nil
	})
}

// lastID returns the relation id with which a key of the meta unit ends.
func lastID(key []byte) uint32 { return binary.BigEndian.Uint32(key[len(key)-4:]) }

func anyone(*check, []byte, []byte) bool { return true }

func nobody(*check, []byte, []byte) bool { return false }

func readersOfTable(c *check, key, _ []byte) bool { return c.readsAll(lastID(key)) }

// readersAndWriters is the rule for the counter that numbers the rows of a table without a key.
func readersAndWriters(c *check, key, _ []byte) bool {
	grants, role := c.App.Snapshot().AuthReader(), c.Producer(c.r)
	return c.readsAll(lastID(key)) || role != "" && auth.CheckInsert(grants, role, lastID(key)) == nil
}

// usersOfSequence admits the roles that can read a sequence, or learn its value from nextval.
func usersOfSequence(c *check, key, _ []byte) bool {
	def, caller := c.cat.ByID(lastID(key)), authn.CallerOf(c.r.Context())
	if def == nil || def.Sequence == nil {
		return false
	}
	grants := c.App.Snapshot().AuthReader()
	draws := func(id uint32) bool {
		rights, _ := auth.RightsOn(grants, id, caller.Role)
		columns, _ := auth.ColumnsOn(grants, id, caller.Role)
		return (rights|columns.Rights())&(auth.Insert|auth.Update) != 0
	}
	return c.readsAll(def.ID) || caller.Role != "" && caller.Relations == nil &&
		(draws(def.ID) || def.Sequence.Table != 0 && draws(def.Sequence.Table))
}

func readersOfInputs(c *check, key, _ []byte) bool {
	view := c.cat.ByID(lastID(key))
	return view != nil && c.readsAll(view.Inputs...)
}

func readersOfJob(c *check, key, value []byte) bool {
	return c.readsAll(dml.LoadTables(key, value)...)
}

func readersOfIndex(c *check, key, _ []byte) bool {
	x := c.cat.IndexByID(binary.BigEndian.Uint32(key[1:]))
	return x != nil && c.readsAll(x.Of)
}
