package units

import (
	"bytes"
	"encoding/binary"
	"math"
	"slices"

	"weir/ledger/proof"
	"weir/stream/catalog"
)

// The kinds of unit. They are frozen, because a unit's name is part of every proof. The ledger
// defines further kinds; see proof.Unit.
const (
	KindMeta       = 0x01 // chain, protocol version, counters
	KindAuth       = 0x02 // roles, keys, grants
	KindLanes      = 0x03 // lanes and receipts; nonce and rejection records
	KindCatalog    = 0x05 // definition, status and plan of every relation
	KindProducers  = 0x06 // watermarks
	KindRetention  = 0x07 // log segments and erasures of streams
	KindLinks      = 0x08 // servers and links; by relation id, what they have imported
	KindBlobs      = 0x09 // models and modules
	KindTraining   = 0x0a // rows and state of the models that are being trained
	KindSecrets    = 0x0b // secrets of blinded trees; never served to clients
	KindRows       = 0x10 // rows of a table, view or error relation, by storage id
	KindIndex      = 0x11 // entries of an index, by index id
	KindConstraint = 0x12 // entries of a constraint, by storage id and constraint id
	KindBlinded    = 0x13 // blinded copy of rows, by storage id and catalog.Relation.Blinding
	KindLog        = 0x40 // log of a stream, by relation id
	KindOperator   = 0x50 // state of a view's operator, by storage id and operator
)

// System returns the only unit of a system kind.
func System(kind byte) proof.Unit { return proof.NewUnit(kind, 0, 0) }

// ViewMarkKey returns the key of a view's watermark in the unit KindProducers.
func ViewMarkKey(view uint32) []byte { return append(RelationPrefix(view), 0x20) }

// RowsOf returns the unit that holds the rows of a stored relation.
func RowsOf(def *catalog.Relation) proof.Unit {
	return proof.NewUnit(KindRows, def.StorageID(), 0)
}

// Rows returns the unit that holds the rows of a relation without a storage id, as in protocol
// version 1.
func Rows(relation uint32) proof.Unit { return proof.NewUnit(KindRows, uint64(relation), 0) }

// Index returns the unit that holds the entries of an index.
func Index(id uint32) proof.Unit { return proof.NewUnit(KindIndex, uint64(id), 0) }

// Constraint returns the unit that holds the entries of a table's unique constraint or foreign key;
// see package dml.
func Constraint(table *catalog.Relation, constraint uint32) proof.Unit {
	if u := table.UniqueBy(constraint); u != nil {
		constraint = u.Unit()
	}
	return proof.NewUnit(KindConstraint, table.StorageID(), constraint)
}

// Blinded returns the unit that holds the blinded tree of a relation; see package blind.
func Blinded(def *catalog.Relation) proof.Unit {
	return proof.NewUnit(KindBlinded, def.StorageID(), def.Blinding())
}

// Log returns the unit of a stream's log.
func Log(relation uint32) proof.Unit { return proof.NewUnit(KindLog, uint64(relation), 0) }

// Operator returns the unit that holds the state of one operator of the view with the given storage
// id.
func Operator(storage uint64, operator int) proof.Unit {
	return proof.NewUnit(KindOperator, storage, uint32(operator))
}

// Tag is the first byte of every key in a tree. It sorts between the sentinels 00 and FF.
const Tag = 0x10

// Keys of the meta unit.
var (
	MetaChain   = []byte{Tag, 1} // chain id
	MetaGenesis = []byte{Tag, 2} // SHA-256 of genesis.json
	MetaNextID  = []byte{Tag, 3} // u32: the next relation id
	// MetaNextStorage holds the next storage id as a u64, starting at FirstStorage.
	MetaNextStorage = []byte{Tag, 0x0a}
	// MetaHeaders holds the header tree as of the last checkpoint.
	MetaHeaders = []byte{Tag, 0x0b}
	// ValidationPrefix is the prefix of the keys for running and failed constraint validations.
	ValidationPrefix = []byte{Tag, 0x0c}
	// MaintenancePrefix is the prefix of the keys for histories that need maintenance.
	MaintenancePrefix = []byte{Tag, 0x0d}
	// MetaSecret holds the 32 secret bytes from which random values are derived.
	MetaSecret = []byte{Tag, 0x1f}
	// MetaAttendance holds the validators' attendance counts as of the last checkpoint.
	MetaAttendance = []byte{Tag, 9}
)

// LoadKeys is the prefix of the keys of loads in the meta unit.
var LoadKeys = []byte{Tag, 7}

// FirstStorage is the first storage id. It exceeds all relation ids, which identify row units in
// protocol version 1.
const FirstStorage = 1 << 32

// FirstImported is the first storage id for loads that a session imports from a newer state; see
// package dml.
const FirstImported = 1 << 61

// FirstTemporary is the first storage id for temporary relations, which are not replicated.
const FirstTemporary = 1 << 62

// IsTemporary reports whether a unit belongs to temporary relations.
func IsTemporary(u proof.Unit) bool { return binary.BigEndian.Uint64(u[1:]) >= FirstTemporary }

// TemporaryMeta returns the unit that holds the counters of temporary relations, under the same
// keys as the meta unit.
func TemporaryMeta() proof.Unit { return proof.NewUnit(KindMeta, FirstTemporary, 0) }

// RowNumberKey returns the meta unit key of the next hidden row number of a table without a primary
// key. The value is a u64, starting at 1.
func RowNumberKey(table uint32) []byte {
	return binary.BigEndian.AppendUint32([]byte{Tag, 4}, table)
}

// SequenceKey returns the meta unit key of a sequence's counter; see package writeset.
func SequenceKey(id uint32) []byte { return binary.BigEndian.AppendUint32([]byte{Tag, 5}, id) }

// LoadKey returns the meta unit key of a load; see package dml.
func LoadKey(id uint64) []byte {
	return binary.BigEndian.AppendUint64(bytes.Clone(LoadKeys), id)
}

// LoadOf returns the id of the load with the given key.
func LoadOf(key []byte) uint64 { return binary.BigEndian.Uint64(key[len(LoadKeys):]) }

// ChangeLogsKey returns the meta unit key that lists the change logs of a table; see package dml.
func ChangeLogsKey(table uint32) []byte {
	return binary.BigEndian.AppendUint32([]byte{Tag, 0x0e}, table)
}

// PeriodCopyKeys is the prefix of all keys of PeriodCopyKey.
var PeriodCopyKeys = []byte{Tag, 0x1d}

// PeriodCopyKey returns the meta unit key of the closed period that is being copied into a table;
// see package execute.
func PeriodCopyKey(table uint32) []byte {
	return binary.BigEndian.AppendUint32(bytes.Clone(PeriodCopyKeys), table)
}

// firstChangeLog is above the ids of all constraints of a load.
const firstChangeLog = 0xffff0000

// ChangeLog returns the unit of the nth change log of the load with the given definition. Like
// constraint entries, it is private to validators.
func ChangeLog(load *catalog.Relation, nth int) proof.Unit {
	return proof.NewUnit(KindConstraint, load.StorageID(), firstChangeLog+uint32(nth))
}

// LeftOutKey returns the meta unit key of the u64 count of late rows that a view has excluded.
func LeftOutKey(view uint32) []byte { return binary.BigEndian.AppendUint32([]byte{Tag, 8}, view) }

// ClearedCorrectionsKey returns the meta unit key of the u64 offset below which the corrections of
// a stream have been cleared, because their rows have expired.
func ClearedCorrectionsKey(stream uint32) []byte {
	return binary.BigEndian.AppendUint32([]byte{Tag, 0x18}, stream)
}

// LastChangeKey returns the meta unit key of the u64 height of the last block that has updated or
// deleted a row of a table.
func LastChangeKey(table uint32) []byte {
	return binary.BigEndian.AppendUint32([]byte{Tag, 0x1e}, table)
}

// ValidationKey returns the meta unit key for the background validation of a table's new
// constraints.
func ValidationKey(table uint32) []byte {
	return binary.BigEndian.AppendUint32(slices.Clone(ValidationPrefix), table)
}

// MaintenanceKey returns the meta unit key for the maintenance of a table's history.
func MaintenanceKey(table uint32) []byte {
	return binary.BigEndian.AppendUint32(slices.Clone(MaintenancePrefix), table)
}

// CatalogKey returns the catalog unit key of one leaf of a relation, a function or an index.
func CatalogKey(id uint32, leaf catalog.LeafKind) []byte {
	return append(RelationPrefix(id), byte(leaf))
}

// NameClass is a namespace. A function may have the same name as a relation, for example.
type NameClass byte

// The name classes. Indexes share the class of relations, models that of functions, and 3 is
// reserved for types. Schema names are stored as if they were in public.
const (
	RelationNames NameClass = 1
	FunctionNames NameClass = 2
	SchemaNames   NameClass = 5
)

// nameTag is the first byte of name keys in the catalog unit.
const nameTag = Tag + 1

// NameKey returns the key that maps a name to an id: tag, schema u32, class, length, name, id u32.
// Its value is 01, because a tree cannot store empty values. The overloads of a function differ
// only in their ids.
func NameKey(class NameClass, name catalog.Name, id uint32) []byte {
	b := binary.BigEndian.AppendUint32([]byte{nameTag}, name.Schema)
	b = append(append(b, byte(class), byte(len(name.Name))), name.Name...)
	return binary.BigEndian.AppendUint32(b, id)
}

// NameRange returns the key range that contains exactly the keys for a name.
func NameRange(class NameClass, name catalog.Name) (lo, hi []byte) {
	return NameKey(class, name, 0), NameKey(class, name, math.MaxUint32)
}

// CatalogRange returns the key range that contains exactly a relation's definition and status.
func CatalogRange(relation uint32) (lo, hi []byte) {
	return CatalogKey(relation, catalog.LeafDefinition), CatalogKey(relation, catalog.LeafStatus+1)
}

// IndexRange returns the key range that contains an index's definition and, during its backfill,
// its cursor.
func IndexRange(id uint32) (lo, hi []byte) {
	return CatalogKey(id, catalog.LeafIndex), CatalogKey(id, catalog.LeafIndexFill+1)
}

// RelationPrefix returns the prefix of all keys that belong to one relation: tag, relation id.
func RelationPrefix(id uint32) []byte { return binary.BigEndian.AppendUint32([]byte{Tag}, id) }

// StreamMarkKey returns the key of a stream's watermark k, counted from 0, in the producers unit:
// prefix, 2k.
func StreamMarkKey(stream uint32, k int) []byte { return append(RelationPrefix(stream), byte(2*k)) }

// ProducerKey returns the key of a producer's entry for watermark k: prefix, 2k+1, producer name.
func ProducerKey(stream uint32, k int, name string) []byte {
	return append(append(RelationPrefix(stream), byte(2*k+1)), name...)
}

// SegmentKey returns the key of a log segment in the retention unit: prefix, 0, index of its first
// leaf.
func SegmentKey(stream uint32, first uint64) []byte {
	return binary.BigEndian.AppendUint64(append(RelationPrefix(stream), 0), first)
}

// ErasureKey returns the key of an erasure in the retention unit: prefix, 1, index of its first
// leaf.
func ErasureKey(stream uint32, first uint64) []byte {
	return binary.BigEndian.AppendUint64(append(RelationPrefix(stream), 1), first)
}

// ExpiredErasureKey returns the key in the retention unit whose value is the greatest height of an
// erasure whose rows have expired: prefix, 2.
func ExpiredErasureKey(stream uint32) []byte { return append(RelationPrefix(stream), 2) }
