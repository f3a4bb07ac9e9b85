package execute

import (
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

func (e callEffect) apply(b *blockState, position int) tx.OpResult {
	res := e.main.apply(b, position)
	res.Notices, res.Defines = append(slices.Clip(res.Notices), e.notices...), runnerOf(e) != nil
	for _, n := range e.nested {
		done := n.apply(b, position)
		res.Nested, res.Notices = append(res.Nested, done.Nested...), append(res.Notices, done.Notices...)
	}
	return res
}

// withNested adds to e the effects that routines have left in the write set.
func (b *blockExecutor) withNested(e effect) effect {
	values := b.s.TakeEffects()
	if len(values) == 0 {
		return e
	}
	out := callEffect{main: e}
	for _, v := range values {
		switch v := v.(type) {
		case *dml.Change:
			out.nested = append(out.nested, dmlEffect{Change: v})
		case *routine.Definition:
			out.nested = append(out.nested, &defineEffect{runner: v.Runner, steps: v.Steps})
		default:
			invariant.Fail("a routine has an effect of type %T", v)
		}
	}
	return out
}

// flatten replaces each callEffect with its parts.
func flatten(effects []effect) (out []effect) {
	for _, e := range effects {
		if call, ok := e.(callEffect); ok {
			out = append(append(out, flatten([]effect{call.main})...), call.nested...)
		} else {
			out = append(out, e)
		}
	}
	return out
}
