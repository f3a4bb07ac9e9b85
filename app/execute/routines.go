package execute

import (
	"iter"
	"slices"

	"weir/app/dml"
	"weir/app/routine"
	"weir/app/tx"
	"weir/internal/invariant"
)

// callEffect is an operation together with the statements that its routines and triggers have run.
type callEffect struct {
	main    effect
	nested  []effect
	notices []tx.Notice // of deferred triggers, which follow the last operation
}

func (e *callEffect) apply(b *blockState, position int) tx.OpResult {
	res := e.main.apply(b, position)
	res.Notices, res.Defines = append(slices.Clip(res.Notices), e.notices...), runnerOf(e) != nil
	for _, n := range e.nested {
		done := n.apply(b, position)
		res.Nested, res.Notices = append(res.Nested, done.Nested...), append(res.Notices, done.Notices...)
	}
	return res
}

// nestedChange is the effect of a change that a routine has made, whose result no client sees.
type nestedChange struct{ *dml.Change }

func (e nestedChange) apply(b *blockState, _ int) tx.OpResult {
	e.Deltas(b.stage)
	return tx.OpResult{}
}

// withNested adds to e the effects that routines have left in the write set.
func (b *blockExecutor) withNested(e effect) effect {
	values := b.s.TakeEffects()
	if len(values) == 0 {
		return e
	}
	out := &callEffect{main: e, nested: make([]effect, 0, len(values))}
	for _, v := range values {
		switch v := v.(type) {
		case *dml.Change:
			out.nested = append(out.nested, nestedChange{v})
		case *routine.Definition:
			out.nested = append(out.nested, &defineEffect{runner: v.Runner, steps: v.Steps})
		default:
			invariant.Fail("a routine has an effect of type %T", v)
		}
	}
	return out
}

// parts iterates over effects, and replaces each callEffect with those that it contains.
func parts(effects ...effect) iter.Seq[effect] {
	return func(yield func(effect) bool) { eachOf(effects, yield) }
}

func eachOf(effects []effect, yield func(effect) bool) bool {
	return !slices.ContainsFunc(effects, func(e effect) bool { return !eachPart(e, yield) })
}

func eachPart(e effect, yield func(effect) bool) bool {
	if call, ok := e.(*callEffect); ok {
		return eachPart(call.main, yield) && eachOf(call.nested, yield)
	}
	return yield(e)
}

// mainOf returns an effect without those that are nested in it.
func mainOf(e effect) effect {
	if call, ok := e.(*callEffect); ok {
		return mainOf(call.main)
	}
	return e
}
