package group

import "weir/stream/state"

// prefetch loads the state chunks that the calls will read for the given groups: the start of
// each group, and also its end for a call that needs the last row. Chunks loaded for the state
// version before the step are shared with the version after it.
func (a *Aggregate) prefetch(groups [][]byte) {
	for c, from := range a.from {
		if from.kind != fromEnd && from.kind != fromRun {
			continue
		}
		v := a.runs[from.at].before
		v.PrefetchKeys(groups)
		if from.kind == fromRun || a.calls[c].Func.Def().Last {
			v.Prefetch(len(groups), func(i int) []byte { return state.Successor(groups[i]) })
		}
	}
}
