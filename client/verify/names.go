package verify

import (
	names "weir/app/units"
	"weir/ledger/proof"
)

// CatalogUnit returns the name of the catalog's unit.
func CatalogUnit() proof.Unit { return names.System(names.KindCatalog) }

// IndexUnit returns the name of the unit that holds the entries of an index.
func IndexUnit(id uint32) proof.Unit { return names.Index(id) }

// LogUnit returns the name of the unit that holds a stream's log.
func LogUnit(id uint32) proof.Unit { return names.Log(id) }

// CatalogRange returns the catalog key range that holds exactly a relation's definition and status.
func CatalogRange(id uint32) (lo, hi []byte) { return names.CatalogRange(id) }

// IndexRange returns the catalog key range that proves that an index exists and is complete. For a
// complete index, the range holds only the definition.
func IndexRange(id uint32) (lo, hi []byte) { return names.IndexRange(id) }
