package machine

import (
	"math"

	"weir/stream/access"
	"weir/stream/batch"
	"weir/stream/engine"
)

// InPieces returns an Env under which queries run as those of a node's sessions do.
func InPieces(e *engine.Engine, env engine.Env) engine.Env {
	env.Pieces = pieces{e, env}
	return env
}

type pieces struct {
	e   *engine.Engine
	env engine.Env
}

// Stored implements engine.Pieces.
func (p pieces) Stored(id uint32, lo, hi []byte, need []int, visit func(*batch.Batch) bool) {
	visit(p.e.Decode(id, p.env.Relations.Relation(id), lo, hi).Project(need))
}

// Logged implements engine.Pieces.
func (p pieces) Logged(
	id uint32, at access.Interval, need []int, visit func(*batch.Batch) bool,
) error {
	for after := at.From - 1; after < at.To; {
		b, next, more, err := p.env.History.Rows(id, after, int(min(at.To-after-1, math.MaxInt32-1)+1))
		if err != nil || b != nil && b.Len > 0 && !visit(b.Project(need)) || !more {
			return err
		}
		after = next
	}
	return nil
}
