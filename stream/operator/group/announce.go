package group

import "weir/stream/state"

// announce tells the runs which groups their calls will read: where each begins, and for a call
// that wants the last row also where it ends. What the version before the step gets, the one after
// it has without another read.
func (a *Aggregate) announce(groups [][]byte) {
	for c, from := range a.from {
		if from.kind != fromEnd && from.kind != fromRun {
			continue
		}
		v := a.runs[from.at].before
		v.AnnounceKeys(groups)
		if from.kind == fromRun || a.calls[c].Func.Def().Last {
			v.Announce(len(groups), func(i int) []byte { return state.Successor(groups[i]) })
		}
	}
}
