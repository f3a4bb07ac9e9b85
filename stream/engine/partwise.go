package engine

import (
	"weir/stream/batch"
	"weir/stream/circuit"
	"weir/stream/operator"
	"weir/stream/zonemap"
)

// A query that sums up a large relation takes it in parts that fit the caches of the processor,
// instead of copying all of it first.
const (
	// partRows is the least number of rows in a part.
	partRows = 2048
	// Each step pays again for the rows of the other relations, and for the groups that it changes. So
	// a part has this many rows for each of the former, and for each row that the last step put out.
	perOther = 16
	perOut   = 256
)

// input is what a query has read of a relation.
type input struct {
	delta operator.Delta
	parts *zonemap.Reading // set: delta has no rows yet
}

// whole gives all relations their rows, but for one.
func whole(ctx *operator.Context, ids []uint32, in map[uint32]*input, but uint32) {
	for _, id := range ids {
		i := in[id]
		if i.parts != nil && id != but {
			i.delta.Rows, i.parts = emptyOr(i.parts.Rows(i.parts.Parts)), nil
		}
		if ctx.Watch != nil && i.delta.Rows != nil {
			ctx.Held += i.delta.Rows.Size()
		}
	}
}

// largest returns the relation that is worth taking in parts, 0 if none is, and how many rows the
// others have.
func largest(ids []uint32, in map[uint32]*input, least int) (relation uint32, others int) {
	most := 0
	for _, id := range ids {
		n := 0
		if i := in[id]; i.parts != nil {
			if n = i.parts.Kept; n > most {
				relation, most = id, n
			}
		} else if i.delta.Rows != nil {
			n = i.delta.Rows.Len
		}
		others += n
	}
	if others -= most; most/2 < least || most < 2*others {
		return 0, 0
	}
	return relation, others
}

// partwise steps a circuit through the parts of one relation. Without watermarks: they would free
// groups that later parts have rows for.
func partwise(
	ctx *operator.Context, c *circuit.Circuit, in map[uint32]*input, relation uint32,
	others, least int,
) *batch.Batch {
	made := make([]int64, len(c.Nodes))
	c.Observe = func(node int, out operator.Delta) {
		if len(c.Nodes[node].In) > 1 { // the limit is for all that a join makes
			made[node] += ctx.Count(out.Rows)
			ctx.Bound(int(made[node]))
		}
	}
	var outs []*batch.Batch
	read, held, last := in[relation].parts, ctx.Held, 0
	for left := read.Parts; len(left) > 0; {
		n := 0
		for rows := 0; n < len(left) && rows < max(least, perOther*others+perOut*last); n++ {
			rows += left[n].Len
		}
		part := read.Rows(left[:n])
		if left = left[n:]; ctx.Watch != nil {
			ctx.Held = held + part.Size()
		}
		out, _ := c.Step(ctx, func(id uint32) operator.Delta {
			if id == relation {
				return operator.Delta{Rows: emptyOr(part)}
			}
			return operator.Delta{Rows: in[id].delta.Rows}
		})
		if last = 0; out.Rows != nil {
			outs, last, held = append(outs, out.Rows), out.Rows.Len, held+out.Rows.Size()
		}
	}
	return emptyOr(batch.Concat(c.Types(), outs...))
}
