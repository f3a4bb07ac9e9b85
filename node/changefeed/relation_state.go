package changefeed

import (
	"bytes"
	"fmt"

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
	failed catalog.Status // only ErrorCount and Rows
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
		l.state, l.reason = st.State, st.Reason
		if st.Filling() && l.def != nil && l.def.Kind == catalog.View {
			l.state = catalog.Backfilling // a load is one step too
		}
		l.failed = catalog.Status{ErrorCount: st.ErrorCount, Rows: st.Rows}
	}
	return nil
}

func (l relationState) unreadable() bool {
	return l.state == catalog.Live && l.failed.Rows == catalog.Unreadable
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

// refilling reports whether a view is unreadable only until it has been filled. Protocol version 1
// does not count, since it fills a view in place.
func (l *relationState) refilling() bool {
	return l.def != nil && l.def.Kind == catalog.View && l.def.Storage != 0 &&
		l.state == catalog.Backfilling
}

// continued returns the columns of a changefeed after the block at height, which leaves the
// relation with the definition def, or an error if the changefeed cannot continue past that block.
func continued(c *subscribe.Columns, def *catalog.Relation, height int64) (
	*subscribe.Columns, error,
) {
	switch old := c.Now; {
	case def == nil:
		return nil, dropped(old, height)
	case def.Kind == catalog.View && def.Storage == 0 && old.SQL != def.SQL &&
		old.PlanHash != def.PlanHash: // protocol version 1 refills the view in place
		return nil, subscribe.Incompatible(
			fmt.Sprintf("materialized view %q was replaced at height %d", old.Name, height))
	}
	return c.Next(def, fmt.Sprint("at height ", height))
}

func dropped(def *catalog.Relation, height int64) error {
	return &pgwire.Error{
		SQLState: "42P01", Message: fmt.Sprintf("relation %q was dropped at height %d", def.Name, height),
	}
}
