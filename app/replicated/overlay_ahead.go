package replicated

import (
	"bytes"

	"weir/internal/stages"
	"weir/ledger/tree"
)

// Searching a large tree mostly waits for memory. The functions in this file let an overlay do that
// in parallel. They change no result and no charge.

// LookAhead searches the base for keys that are about to be read and written in this order. It
// replaces the keys of an earlier call.
func (o *Overlay) LookAhead(task *stages.Task, keys []tree.Lookup) {
	o.ahead = nil
	if t, ok := o.base.(*tree.Tree); ok {
		t.LookUp(task, keys)
		o.ahead = keys
	}
}

// lookedUp returns the result of LookAhead if key is the one used last, or the next. Otherwise it
// returns nil.
func (o *Overlay) lookedUp(key []byte) *tree.Lookup {
	for i := range min(2, len(o.ahead)) {
		if !bytes.Equal(o.ahead[i].Key, key) {
			continue
		}
		for i+1 < len(o.ahead) && bytes.Equal(o.ahead[i+1].Key, key) {
			i++
		}
		if o.ahead = o.ahead[i:]; o.ahead[0].Known() {
			return &o.ahead[0]
		}
		break
	}
	return nil
}

// probeKeys is the number of keys that one task of probeBase searches.
const probeKeys = 256

// probeBase is ProbeSorted of the base, which must allow concurrent reads unless task is nil. It
// may call visit concurrently.
func (o *Overlay) probeBase(task *stages.Task, keys [][]byte, visit func(i int, value []byte)) {
	task.Run((len(keys)+probeKeys-1)/probeKeys, func(_ *stages.Task, part int) {
		from := part * probeKeys
		o.base.ProbeSorted(keys[from:min(len(keys), from+probeKeys)], func(i int, value []byte) {
			visit(from+i, value)
		})
	})
}
