package engine

import (
	"cmp"
	"slices"

	"weir/stream/batch"
	"weir/stream/catalog"
	"weir/stream/plan"
)

// retracts reports whether a plan subtracts corrections.
func retracts(p plan.Node) (found bool) {
	plan.Walk(p, func(n plan.Node) {
		_, ok := n.(*plan.Retract)
		found = found || ok
	})
	return found
}

// readInput reads the next rows of one input for a view's backfill. read is the number of rows that
// the current chunk has already read. A view that subtracts corrections reads them only in chunks
// after those that read the stream's logs, and skips the corrections of rows that have expired from
// the stream.
func (e *Engine) readInput(v *view, in uint32, env Env, limit, read int) (
	*batch.Batch, cursor, error,
) {
	r, from := e.input(v, in), v.fill.get(in)
	if in == groupsInput {
		rows, c := e.readGroups(v.heir, from, env, limit-read)
		return rows, c, nil
	}
	if !v.retracts || r.def.Kind != catalog.Corrections {
		return e.readOn(r, from, env, limit-read)
	}
	unread := slices.ContainsFunc(v.prog.Inputs, func(id uint32) bool {
		def := e.input(v, id).def
		return def.Log() && cmp.Or(def.Of, def.ID) == r.def.Of && !v.fill.get(id).done
	})
	if unread {
		limit = 0
	} else if read > 0 {
		limit = 1 // only to find out whether any corrections exist
	}
	rows, c, err := e.readOn(r, from, env, limit)
	switch {
	case err != nil || rows.Len == 0:
		return rows, c, err
	case read > 0:
		return rows.Slice(0, 0), from, nil
	case env.KeptFrom == nil:
		return rows, c, nil
	}
	offsets := rows.Cols[catalog.HiddenOffset].Ints[:rows.Len]
	first, _ := slices.BinarySearch(offsets, env.KeptFrom(r.def.Of))
	return rows.Slice(first, rows.Len), c, nil
}
