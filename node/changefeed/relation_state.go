package changefeed

import (
	"bytes"
	"fmt"
	"slices"

	"weir/app/units"
	"weir/ledger"
	"weir/node/pgwire"
	"weir/node/subscribe"
	"weir/stream/catalog"
)

// relationState is the definition and status of a relation as of a height.
type relationState struct {
	def    *catalog.Relation // nil if the relation does not exist
	raw    []byte            // the encoded definition
	state  catalog.State
	reason string
	errors uint64 // number of rows that a view has omitted because of errors

	imports catalog.Imports
}

var catalogUnit = units.System(units.KindCatalog)

// relationStateAt reads the state of a relation from a ledger version.
func relationStateAt(v *ledger.Version, id uint32) (l relationState, err error) {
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

// next returns the state after the block at height.
func (l relationState) next(led *ledger.Ledger, id uint32, height int64) (relationState, error) {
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

// set updates l from a leaf of the catalog.
func (l *relationState) set(key, leaf []byte) error {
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
		l.imports = st.Imports()
	}
	return nil
}

// checkReadable returns an error if the relation cannot be read at height. The error relation of a
// view is readable regardless of the view's status.
func (l *relationState) checkReadable(height int64) error {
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
			Hint: "Subscribe again when the backfill has finished.",
		}
	}
	return &pgwire.Error{
		SQLState: "55000", Message: fmt.Sprintf(
			"materialized view %q is suspended since height %d: %s", l.def.Name, height, l.reason),
		Hint: "Restart with a snapshot after the view has been resumed.",
	}
}

// checkContinues returns an error if a changefeed cannot continue past the block at height, which
// leaves the relation in state next.
func (l *relationState) checkContinues(next *relationState, height int64) error {
	switch {
	case next.def == nil:
		return dropped(l.def, height)
	case l.def == next.def || !replaced(l.def, next.def):
		return next.checkReadable(height)
	}
	if l.def.Kind == catalog.Table {
		return &pgwire.Error{
			SQLState: "55000",
			Message:  fmt.Sprintf("a column of %q changed its type at height %d", l.def.Name, height),
			Hint:     "Restart with a snapshot.",
		}
	}
	return &pgwire.Error{
		SQLState: "55000",
		Message:  fmt.Sprintf("materialized view %q was replaced at height %d", l.def.Name, height),
		Hint:     "Restart with a snapshot. The view may have different columns.",
	}
}

func dropped(def *catalog.Relation, height int64) error {
	return &pgwire.Error{
		SQLState: "42P01", Message: fmt.Sprintf("relation %q was dropped at height %d", def.Name, height),
	}
}

// replaced reports whether a view has a different query, or a column of a table has a different
// type. A view that was only rebuilt because a view it reads was replaced does not count: its rows
// change, but its columns do not.
func replaced(old, now *catalog.Relation) bool {
	if old.Kind == catalog.Table { // the new definition cannot decode the stored rows
		return subscribe.Retyped(old, now)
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
