package session

import (
	"fmt"
	"regexp"
	"slices"

	"weir/node/pgwire"
	"weir/stream/catalog"
	"weir/stream/sql"
)

// checkStandardBodies protects the routines that were created under legacy.StandardBodiesBindLate.
// It refuses to take the name of a relation that such a body may use, or to add columns that it may
// read implicitly. Only the role's own routines count, or any role could keep a relation from
// changing.
func checkStandardBodies(b *bound) error {
	cat := b.state.Catalog()
	freed, widened := changedNames(b.stmt, cat)
	if len(freed)+len(widened) == 0 {
		return nil
	}
	for _, f := range cat.Functions("") {
		if !f.Interpreted() || f.Options.HasBodyBindings() || f.Owner != b.role {
			continue
		}
		r := f.Routine()
		names := freed
		if r.Atomic && implicitColumns.MatchString(r.Source) {
			names = slices.Concat(freed, widened)
		}
		i := slices.IndexFunc(names, func(name string) bool { return slices.Contains(r.Names, name) })
		if r.Atomic && i >= 0 {
			return &pgwire.Error{
				SQLState: "2BP01",
				Message:  fmt.Sprintf("cannot change %q because %s depends on it", names[i], f.Signature()),
				Hint:     "Drop the routine first, and create it again afterwards.",
			}
		}
	}
	return nil
}

// implicitColumns matches NATURAL, and a * that is not the argument of an aggregate.
var implicitColumns = regexp.MustCompile(`(?i)\bnatural\b|[^(]\*`)

// changedNames returns the names of the relations that a statement drops, renames or moves, and of
// those to which it adds columns.
func changedNames(stmt sql.Statement, cat *catalog.Catalog) (freed, widened []string) {
	var next *catalog.Relation
	switch st := stmt.(type) {
	case *sql.Drop:
		for _, id := range st.Relations {
			if r := cat.ByID(id); r != nil {
				freed = append(freed, r.Name)
			}
		}
	case *sql.Alter:
		next = st.Relation
	case *sql.AlterTable:
		next = st.Relation
	}
	if next == nil {
		return freed, nil
	}
	switch old := cat.ByID(next.ID); {
	case old == nil:
	case old.Name != next.Name || old.Schema != next.Schema:
		freed = []string{old.Name}
	case len(next.Columns) > len(old.Columns):
		widened = []string{old.Name}
	}
	return freed, widened
}
