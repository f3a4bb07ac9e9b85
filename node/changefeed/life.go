package changefeed

import (
	"bytes"
	"fmt"
	"slices"

	"weir/app/units"
	"weir/ledger"
	"weir/node/pgwire"
	"weir/stream/catalog"
)

// life is what the ledger says of a relation as of a height.
type life struct {
	def    *catalog.Relation // nil: there is none
	raw    []byte            // the definition as it is stored
	state  catalog.State
	reason string
	errors uint64 // rows that a view has left out
}

var catalogUnit = units.System(units.KindCatalog)

// lifeAt reads it from a version.
func lifeAt(v *ledger.Version, id uint32) (l life, err error) {
	keys := [][]byte{
		units.CatalogKey(id, catalog.LeafDefinition), units.CatalogKey(id, catalog.LeafStatus),
	}
	v.Reader(catalogUnit).ProbeSorted(keys, func(i int, value []byte) {
		if err == nil {
			err = l.set(keys[i], value)
		}
	})
	return l, err
}

// next is what it is after the block of a height.
func (l life) next(led *ledger.Ledger, id uint32, height int64) (life, error) {
	var failed error
	lo, hi := units.CatalogRange(id)
	err := led.Wrote(catalogUnit, uint64(height), lo, hi, func(key, value []byte) {
		if failed == nil {
			failed = l.set(key, value)
		}
	})
	if err == nil {
		err = failed
	}
	return l, err
}

// set takes a leaf of the catalog over.
func (l *life) set(key, leaf []byte) error {
	switch kind := catalog.LeafKind(key[len(key)-1]); {
	case kind == catalog.LeafDefinition && bytes.Equal(leaf, l.raw):
	case kind == catalog.LeafDefinition && leaf == nil:
		l.def, l.raw = nil, nil
	case kind == catalog.LeafDefinition:
		def, err := catalog.DecodeDefinition(leaf)
		if err != nil {
			return fmt.Errorf("definition of a relation: %w", err)
		}
		l.def, l.raw = def, bytes.Clone(leaf)
	case kind == catalog.LeafStatus && leaf != nil:
		st, err := catalog.DecodeStatus(leaf)
		if err != nil {
			return fmt.Errorf("status of a relation: %w", err)
		}
		l.state, l.reason, l.errors = st.State, st.Reason, st.ErrorCount
	}
	return nil
}

// answers refuses a relation that does not answer at a height. Errors of a view always do.
func (l *life) answers(height int64) error {
	switch {
	case l.def == nil:
		return &pgwire.Error{
			SQLState: "42P01", Message: fmt.Sprintf("the relation does not exist at height %d", height),
		}
	case l.state == catalog.Live || l.def.Kind == catalog.Errors:
		return nil
	case l.state == catalog.Backfilling:
		return &pgwire.Error{
			SQLState: "55000", Message: fmt.Sprintf(
				"materialized view %q is still being filled at height %d", l.def.Name, height),
			Hint: "Begin again once it answers.",
		}
	}
	return &pgwire.Error{
		SQLState: "55000", Message: fmt.Sprintf(
			"materialized view %q is suspended since height %d: %s", l.def.Name, height, l.reason),
		Hint: "Begin again with a snapshot when it has been resumed.",
	}
}

// goesOn tells whether a feed can go on behind the block of a height, after which a relation is as
// next says.
func (l *life) goesOn(next *life, height int64) error {
	switch {
	case next.def == nil:
		return dropped(l.def, height)
	case l.def == next.def || !replaced(l.def, next.def):
		return next.answers(height)
	}
	if l.def.Kind == catalog.Table {
		return &pgwire.Error{
			SQLState: "55000",
			Message:  fmt.Sprintf("a column of %q got another type at height %d", l.def.Name, height),
			Hint:     "Begin again with a snapshot.",
		}
	}
	return &pgwire.Error{
		SQLState: "55000",
		Message:  fmt.Sprintf("materialized view %q was replaced at height %d", l.def.Name, height),
		Hint:     "Begin again with a snapshot: it may have other columns.",
	}
}

func dropped(def *catalog.Relation, height int64) error {
	return &pgwire.Error{
		SQLState: "42P01", Message: fmt.Sprintf("relation %q was dropped at height %d", def.Name, height),
	}
}

// replaced tells whether a view has got another query. One that was only made anew, since a view
// that it reads was replaced, has other rows under the same columns. A table is replaced when a
// column gets another type.
func replaced(old, now *catalog.Relation) bool {
	if old.Kind == catalog.Table { // stored rows cannot be read by its next definition
		return !slices.EqualFunc(old.Columns, now.Columns[:min(len(old.Columns), len(now.Columns))],
			func(a, b catalog.Column) bool { return a.Type.Loose() == b.Type.Loose() })
	}
	if old.Kind != catalog.View {
		return false
	}
	same := slices.EqualFunc(old.Columns, now.Columns, func(a, b catalog.Column) bool {
		return a.Name == b.Name && a.Type == b.Type && a.Hidden == b.Hidden
	})
	return !same || !slices.Equal(old.Key, now.Key) ||
		old.SQL != now.SQL && old.PlanHash != now.PlanHash
}
