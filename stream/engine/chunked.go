package engine

import (
	"weir/stream/batch"
	"weir/stream/circuit"
	"weir/stream/operator"
	"weir/stream/zonemap"
)

// In chunked execution, a query that aggregates a large relation processes it in chunks that fit
// the CPU caches, instead of materializing all of it first.
const (
	// minChunkRows is the default minimum number of rows in a chunk.
	minChunkRows = 2048
	// Every step pays again for the rows of the other relations and for the groups that it updates. To
	// amortise this, a chunk has at least perOther rows for each row of the other relations, plus
	// perOut rows for each row that the previous step emitted.
	perOther = 16
	perOut   = 256
)

// input holds the rows that a query has read from one relation.
type input struct {
	delta operator.Delta
	parts *zonemap.Scanner // if set, the rows are still in chunks and delta is empty
}

// materialize copies the chunks of every input other than except into a single batch per input.
func materialize(ctx *operator.Context, ids []uint32, in map[uint32]*input, except uint32) {
	for _, id := range ids {
		i := in[id]
		if i.parts != nil && id != except {
			i.delta.Rows, i.parts = emptyOr(i.parts.Rows(i.parts.Parts)), nil
		}
		if ctx.Watch != nil && i.delta.Rows != nil {
			ctx.Held += i.delta.Rows.Size()
		}
	}
}

// largest returns the relation that is worth processing in chunks and the total number of rows in
// the other relations. It returns 0 if no relation is large enough.
func largest(ids []uint32, in map[uint32]*input, minRows int) (relation uint32, others int) {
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
	if others -= most; most/2 < minRows || most < 2*others {
		return 0, 0
	}
	return relation, others
}

// runChunked steps a circuit once for each chunk of one relation. It passes no watermarks, because
// they would free groups for which later chunks still have rows.
func runChunked(
	ctx *operator.Context, c *circuit.Circuit, in map[uint32]*input, relation uint32,
	others, minRows int,
) *batch.Batch {
	produced := make([]int64, len(c.Nodes))
	c.Observe = func(node int, out operator.Delta) {
		if len(c.Nodes[node].In) > 1 { // the row limit applies to a join's total output
			produced[node] += ctx.Count(out.Rows)
			ctx.Bound(int(produced[node]))
		}
	}
	var outs []*batch.Batch
	read, held, last := in[relation].parts, ctx.Held, 0
	for left := read.Parts; len(left) > 0; {
		n := 0
		for rows := 0; n < len(left) && rows < max(minRows, perOther*others+perOut*last); n++ {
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
