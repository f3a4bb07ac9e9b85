package statement

import (
	"slices"

	"weir/stream/catalog"
)

// AtCommit specifies what happens to a temporary table at the end of each transaction.
type AtCommit uint8

// The ON COMMIT actions.
const (
	KeepRows AtCommit = iota
	DeleteRows
	DropTable
)

// Temporary reports whether a statement changes only temporary relations (all), and whether it
// changes at least one (some).
func Temporary(cat *catalog.Catalog, stmt Statement) (all, some bool) {
	ids := affectedIDs(cat, stmt)
	for _, p := range stmt.Common().Parts {
		ids = append(ids, affectedIDs(cat, p.Statement)...)
	}
	some = slices.ContainsFunc(ids, catalog.IsTemporary)
	return some && !slices.ContainsFunc(ids, func(id uint32) bool { return !catalog.IsTemporary(id) }),
		some
}

// affectedIDs returns the IDs of the relations that a statement changes. For a relation that it
// creates or redefines, it returns the ID of the schema instead.
func affectedIDs(cat *catalog.Catalog, stmt Statement) []uint32 {
	schemaOf := func(r *catalog.Relation) []uint32 {
		if r == nil {
			return nil
		}
		return []uint32{r.Schema}
	}
	indexes := func(ids ...uint32) (of []uint32) {
		for _, id := range ids {
			if x := cat.IndexByID(id); x != nil {
				of = append(of, x.Of)
			}
		}
		return of
	}
	switch s := stmt.(type) {
	case *Insert:
		return []uint32{s.Target}
	case *Update:
		return []uint32{s.Target}
	case *Delete:
		return []uint32{s.Target}
	case *Merge:
		return []uint32{s.Target}
	case *CreateTable:
		return schemaOf(s.Relation)
	case *CreateTableAs:
		return schemaOf(s.Relation)
	case *CreatePlainView:
		return schemaOf(s.Relation)
	case *CreateSequence:
		return schemaOf(s.Relation)
	case *AlterSequence:
		return schemaOf(s.Relation)
	case *Alter:
		return schemaOf(s.Relation)
	case *AlterTable:
		return schemaOf(s.Relation)
	case *Truncate:
		return s.Tables
	case *Drop:
		return s.Relations
	case *CreateIndex:
		if s.Index != nil {
			return []uint32{s.Index.Of}
		}
	case *DropIndex:
		return indexes(s.Indexes...)
	case *RenameIndex:
		return indexes(s.Index)
	}
	return nil
}
