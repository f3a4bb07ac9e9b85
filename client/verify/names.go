package verify

import (
	names "weir/app/units"
	"weir/ledger/proof"
	"weir/stream/catalog"
)

// The kinds of units that a proof file refers to.
const (
	CatalogKind  = names.KindCatalog
	RelationKind = names.KindRows
	IndexKind    = names.KindIndex
	LogKind      = names.KindLog
)

// The catalog leaves that a proof file refers to. The numbers equal those in stream/catalog.
const (
	LeafDefinition = 1
	LeafStatus     = 2
	LeafIndex      = 5 // an index's definition
	LeafIndexFill  = 6 // backfill progress; absent once the index is complete
)

// CatalogUnit returns the name of the catalog's unit.
func CatalogUnit() proof.Unit { return names.System(names.KindCatalog) }

// RelationUnit returns the name of the unit that holds the rows of a relation without a storage id.
func RelationUnit(id uint32) proof.Unit { return names.Rows(id) }

// IndexUnit returns the name of the unit that holds the entries of an index.
func IndexUnit(id uint32) proof.Unit { return names.Index(id) }

// LogUnit returns the name of the unit that holds a stream's log.
func LogUnit(id uint32) proof.Unit { return names.Log(id) }

// CatalogKey returns the key of one of a relation's catalog leaves.
func CatalogKey(id uint32, leaf byte) []byte { return names.CatalogKey(id, catalog.LeafKind(leaf)) }

// CatalogRange returns the catalog key range that holds exactly a relation's definition and status.
func CatalogRange(id uint32) (lo, hi []byte) { return names.CatalogRange(id) }

// IndexRange returns the catalog key range that proves that an index exists and is complete. For a
// complete index, the range holds only the definition.
func IndexRange(id uint32) (lo, hi []byte) { return names.IndexRange(id) }
