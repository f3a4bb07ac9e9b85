package machine

import (
	"math"

	"weir/stream/access"
	"weir/stream/batch"
	"weir/stream/engine"
	"weir/stream/zonemap"
)

// InPieces returns an Env in which queries use columnar scans, as they do in a node's sessions.
// Each row is a chunk of its own, so that even small relations have zone maps and several workers.
func InPieces(e *engine.Engine, env engine.Env) engine.Env {
	env.Pieces = pieces{e, env}
	return env
}

type pieces struct {
	e   *engine.Engine
	env engine.Env
}

// Stored implements engine.Pieces.
func (p pieces) Stored(id uint32, lo, hi []byte, visit func(zonemap.Chunk) bool) {
	eachRow(p.e.Decode(id, p.env.Relations.Relation(id), lo, hi), visit)
}

func eachRow(b *batch.Batch, visit func(zonemap.Chunk) bool) bool {
	for i := range b.Len {
		if !visit(zonemap.Decoded{Rows: b.Slice(i, i+1)}) {
			return false
		}
	}
	return true
}

// Logged implements engine.Pieces.
func (p pieces) Logged(
	id uint32, at access.Interval, visit func(zonemap.Chunk) bool,
) error {
	for after := at.From - 1; after < at.To; {
		b, next, more, err := p.env.History.Rows(id, after, int(min(at.To-after-1, math.MaxInt32-1)+1))
		if err != nil || b != nil && !eachRow(b, visit) || !more {
			return err
		}
		after = next
	}
	return nil
}
