package units

import (
	"bytes"
	"encoding/binary"
	"math"
	"slices"

	"weir/ledger/proof"
	"weir/stream/catalog"
)

// Kinds of units under the app hash. Frozen: a unit's name is part of every proof. The ledger has
// kinds of its own beside them: see proof.Unit.
const (
	KindMeta      = 0x01 // chain, protocol version, counters
	KindAuth      = 0x02 // roles, keys, grants
	KindLanes     = 0x03 // lanes with their receipts; nonces and rejected bodies
	KindCatalog   = 0x05 // definition, status and plan of every relation
	KindProducers = 0x06 // watermarks
	KindKept      = 0x07 // segments of the logs of streams
	KindRows      = 0x10 // rows of a table, view or error relation, by storage id
	KindIndex     = 0x11 // entries of an index, by its id
	KindJudged    = 0x12 // entries of a constraint, by storage id and its id
	KindLog       = 0x40 // log of a stream, by relation id
	KindOperator  = 0x50 // state of a view's operator, by storage id and operator
)

// System is the unit of a kind that has only one.
func System(kind byte) proof.Unit { return proof.NewUnit(kind, 0, 0) }

// RowsOf holds the rows of a stored relation.
func RowsOf(def *catalog.Relation) proof.Unit {
	return proof.NewUnit(KindRows, def.StorageID(), 0)
}

// Rows holds the rows of a relation without a storage id, as all are in networks of version 1.
func Rows(relation uint32) proof.Unit { return proof.NewUnit(KindRows, uint64(relation), 0) }

// Index holds the entries of an index.
func Index(id uint32) proof.Unit { return proof.NewUnit(KindIndex, uint64(id), 0) }

// Judged holds the entries by which a constraint of a table is judged: see package constraint.
func Judged(table *catalog.Relation, constraint uint32) proof.Unit {
	if u := table.UniqueBy(constraint); u != nil {
		constraint = u.Unit()
	}
	return proof.NewUnit(KindJudged, table.StorageID(), constraint)
}

// Log is the log of a stream.
func Log(relation uint32) proof.Unit { return proof.NewUnit(KindLog, uint64(relation), 0) }

// Operator holds the state of one operator of a view, which has the storage id of its rows.
func Operator(storage uint64, operator int) proof.Unit {
	return proof.NewUnit(KindOperator, storage, uint32(operator))
}

// Tag opens every key of a tree, above the sentinel 00 and below the sentinel FF.
const Tag = 0x10

// Keys of the meta unit.
var (
	MetaChain   = []byte{Tag, 1} // chain id
	MetaGenesis = []byte{Tag, 2} // SHA-256 of genesis.json
	MetaNextID  = []byte{Tag, 3} // u32: the id that the next relation gets
	// MetaNextStorage is the next storage id, u64, which begins with FirstStorage.
	MetaNextStorage = []byte{Tag, 0x0a}
	// MetaHeaders is the tree over the hashes of all headers, as of the last checkpoint.
	MetaHeaders = []byte{Tag, 0x0b}
	// CheckingPrefix opens the keys of what is being checked, or has failed.
	CheckingPrefix = []byte{Tag, 0x0c}
	// UpkeepPrefix opens the keys of the histories that have background work.
	UpkeepPrefix = []byte{Tag, 0x0d}
	// MetaAttendance counts who signs blocks, as of the last checkpoint.
	MetaAttendance = []byte{Tag, 9}
)

// LoadKeys opens the keys of loads in the meta unit.
var LoadKeys = []byte{Tag, 7}

// FirstStorage is the first storage id. All are greater than ids of relations, which name what
// holds the rows in networks of version 1.
const FirstStorage = 1 << 32

// FirstBrought is the first storage id of what sessions see of newer agreed state: see package
// bulk.
const FirstBrought = 1 << 61

// FirstTemporary is the first storage id of the temporary relations of sessions, which are no
// agreed state.
const FirstTemporary = 1 << 62

// IsTemporary reports whether a unit belongs to temporary relations.
func IsTemporary(u proof.Unit) bool { return binary.BigEndian.Uint64(u[1:]) >= FirstTemporary }

// TemporaryMeta has the counters of temporary relations, under the keys of the meta unit.
func TemporaryMeta() proof.Unit { return proof.NewUnit(KindMeta, FirstTemporary, 0) }

// RowNumberKey is the key, in the meta unit, of the number that the next row gets of a table
// without a key of its own: u64, from 1.
func RowNumberKey(table uint32) []byte {
	return binary.BigEndian.AppendUint32([]byte{Tag, 4}, table)
}

// SequenceKey is the key, in the meta unit, of where a sequence stands: see package counter.
func SequenceKey(id uint32) []byte { return binary.BigEndian.AppendUint32([]byte{Tag, 5}, id) }

// LoadKey is the key, in the meta unit, of a load: see package bulk. LoadKeys opens all of them.
func LoadKey(id uint64) []byte {
	return binary.BigEndian.AppendUint64(bytes.Clone(LoadKeys), id)
}

// LoadOf is the load of a key.
func LoadOf(key []byte) uint64 { return binary.BigEndian.Uint64(key[len(LoadKeys):]) }

// LeftOutKey is the key, in the meta unit, of how many late rows a view has left out: u64.
func LeftOutKey(view uint32) []byte { return binary.BigEndian.AppendUint32([]byte{Tag, 8}, view) }

// CheckingKey is the key, in the meta unit, of constraints that came to a table of many rows.
func CheckingKey(table uint32) []byte {
	return binary.BigEndian.AppendUint32(slices.Clone(CheckingPrefix), table)
}

// UpkeepKey is the key, in the meta unit, of the background work on the history of a table.
func UpkeepKey(table uint32) []byte {
	return binary.BigEndian.AppendUint32(slices.Clone(UpkeepPrefix), table)
}

// CatalogKey is the key of one leaf of a relation, a function or an index in the catalog unit.
func CatalogKey(id uint32, leaf catalog.LeafKind) []byte {
	return append(RelationPrefix(id), byte(leaf))
}

// NameClass parts names that may be equal: a function may have the name of a relation.
type NameClass byte

// The classes. Indexes have names among relations; 3 and 4 are kept for types and models. Schemas
// have theirs in public.
const (
	RelationNames NameClass = 1
	FunctionNames NameClass = 2
	SchemaNames   NameClass = 5
)

// nameTag opens the keys of names in the catalog unit.
const nameTag = Tag + 1

// NameKey is the key that says what has a name: tag, schema u32, class, length, name, id u32.
// Its value is 01, as a tree has no empty ones. Overloads of a function differ in their ids alone.
func NameKey(class NameClass, name catalog.Name, id uint32) []byte {
	b := binary.BigEndian.AppendUint32([]byte{nameTag}, name.Schema)
	b = append(append(b, byte(class), byte(len(name.Name))), name.Name...)
	return binary.BigEndian.AppendUint32(b, id)
}

// NameRange returns the keys between which everything lies that has a name, and nothing else.
func NameRange(class NameClass, name catalog.Name) (lo, hi []byte) {
	return NameKey(class, name, 0), NameKey(class, name, math.MaxUint32)
}

// CatalogRange returns the keys between which a relation's definition and status lie, and nothing
// else.
func CatalogRange(relation uint32) (lo, hi []byte) {
	return CatalogKey(relation, catalog.LeafDefinition), CatalogKey(relation, catalog.LeafStatus+1)
}

// IndexRange returns the keys between which an index's definition lies, and how far it has been
// filled if it has not every row.
func IndexRange(id uint32) (lo, hi []byte) {
	return CatalogKey(id, catalog.LeafIndex), CatalogKey(id, catalog.LeafIndexFill+1)
}

// RelationPrefix opens every key that belongs to one relation: tag, relation id.
func RelationPrefix(id uint32) []byte { return binary.BigEndian.AppendUint32([]byte{Tag}, id) }

// StreamMarkKey is the key of a stream's own entry of its watermark k, from 0, in the unit of
// producers: prefix, 2k.
func StreamMarkKey(stream uint32, k int) []byte { return append(RelationPrefix(stream), byte(2*k)) }

// ProducerKey is the key of a producer's entry of it: prefix, 2k+1, the producer's name.
func ProducerKey(stream uint32, k int, name string) []byte {
	return append(append(RelationPrefix(stream), byte(2*k+1)), name...)
}

// SegmentKey is the key of a segment of a stream's log: prefix, 0, index of the first leaf.
func SegmentKey(stream uint32, first uint64) []byte {
	return binary.BigEndian.AppendUint64(append(RelationPrefix(stream), 0), first)
}

// ErasureKey is the key of an erasure, in the same unit: prefix, 1, index of the first leaf.
func ErasureKey(stream uint32, first uint64) []byte {
	return binary.BigEndian.AppendUint64(append(RelationPrefix(stream), 1), first)
}
