package engine

import (
	"weir/internal/invariant"
	"weir/stream/batch"
	"weir/stream/catalog"
	"weir/stream/operator"
	"weir/stream/plan"
	"weir/stream/value"
	"weir/stream/window"
)

// versions are the schema versions under which a plan reads its inputs. A relation that has got
// columns since shows the plan only those that it was bound over.
type versions map[uint32]uint32

func versionsOf(p plan.Node) versions {
	out := versions{}
	plan.Walk(p, func(n plan.Node) {
		if s, ok := n.(*plan.Scan); ok {
			out[s.Relation] = s.Version
		}
	})
	return out
}

// adapt cuts a delta of an input, which the plan has under an id, to the row space of the version
// that the plan knows. It copies no rows.
func (vs versions) adapt(id uint32, r *relation, d operator.Delta) operator.Delta {
	keep := columnsSince(r.def, vs[id])
	if keep == nil || d.Rows == nil && d.Marks == nil {
		return d
	}
	out := operator.Delta{}
	if d.Rows != nil {
		out.Rows = project(d.Rows, keep, r.def, vs[id])
	}
	if d.Marks != nil {
		out.Marks = make([]int64, len(keep))
		for i, c := range keep {
			if out.Marks[i] = window.None; c >= 0 {
				out.Marks[i] = d.Marks[c]
			}
		}
	}
	return out
}

// project returns the columns keep of some rows. Those that a view has lost are nil, except for the
// first: a scan that needs no column reads that one.
func project(rows *batch.Batch, keep []int, def *catalog.Relation, version uint32) *batch.Batch {
	out := *rows
	out.Cols = make([]*value.Vec, len(keep))
	for i, c := range keep {
		if c >= 0 {
			out.Cols[i] = rows.Cols[c]
		} else if i == 0 {
			out.Cols[i] = value.NewVecNulls(def.FormerColumns(version)[0].Type, rows.Len)
		}
	}
	return &out
}

// columnsSince is like catalog.Relation.ColumnsAt, but returns nil if no column has moved.
func columnsSince(def *catalog.Relation, version uint32) []int {
	if version >= def.Version {
		return nil
	}
	keep := def.ColumnsAt(version)
	if len(keep) == len(def.RowSpace()) && !def.WasReshaped() {
		return nil
	}
	return keep
}

// Redefine gives a base relation, or one that belongs to a stream, its next schema version: the
// definition has more columns. Views that read it go on, over the columns that they know.
func (e *Engine) Redefine(def *catalog.Relation) error {
	if e.busy {
		return ErrOpen
	}
	old := e.rels[def.ID]
	if old == nil {
		return ErrUnknown
	}
	e.cached, e.dirty[def.ID] = nil, true
	if old.view != nil { // it has got other names
		old.def = def
		return nil
	}
	r := &relation{def: def}
	if err := r.base(); err != nil {
		return err
	}
	e.rels[def.ID] = r
	if m := e.marks[def.ID]; m != nil {
		cols := markColumns(old.def)
		invariant.Check(len(cols) > 0, "engine: relation %d has marks", def.ID)
		kept := make([]int64, len(cols))
		for i, col := range cols {
			kept[i] = m[col]
		}
		e.marks[def.ID] = streamMarks(r, kept...)
	}
	return nil
}
