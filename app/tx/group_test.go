package tx

import (
	"testing"

	weirv1 "weir/proto/weir/v1"
)

func TestGroupHasOnlyUnseenStatements(t *testing.T) {
	for name, change := range map[string]func(*weirv1.Header){
		"":           func(*weirv1.Header) {},
		"lease":      func(h *weirv1.Header) { h.Operations[1] = LeaseOp(1, 1) },
		"digest":     func(h *weirv1.Header) { h.Operations[1].GetStatement().Shown = []byte{1} },
		"began":      func(h *weirv1.Header) { h.Began = 1 },
		"repeatable": func(h *weirv1.Header) { h.Repeatable = true },
		"snapshot":   func(h *weirv1.Header) { h.Snapshot = 1 },
	} {
		h := &weirv1.Header{
			Group: true, Operations: []*weirv1.Operation{StatementOp("CALL p()"), StatementOp("CALL p()")},
		}
		if change(h); (checkGroup(h) == nil) != (name == "") {
			t.Errorf("with %q: %v", name, checkGroup(h))
		}
	}
}
