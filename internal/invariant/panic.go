package invariant

import (
	"fmt"
	"runtime"
	"strings"
)

// Panic is a recovered panic that depends only on replicated state and input, so every validator
// encounters it at the same point.
type Panic struct {
	Value any
	Stack string // for the log
}

func (p *Panic) Error() string { return fmt.Sprint(p.Value) }

// maxFrames is the number of stack frames that Contain inspects.
const maxFrames = 64

// Contain classifies the result of recover, and must be called by the deferred function that
// recovered it. It returns nil if there was no panic.
//
// A Fault, and any panic raised by the storage layer, may be local to this node. Treating it as the
// outcome of a transaction or a view would make the node diverge, so Contain panics again with a
// Fault.
func Contain(recovered any) *Panic {
	switch p := recovered.(type) {
	case nil:
		return nil
	case Fault:
		panic(p)
	case *Panic:
		return p
	}
	stack, inStorage := origin()
	if inStorage {
		Raise(fmt.Errorf("panic in the storage layer: %v\n%s", recovered, stack))
	}
	return &Panic{recovered, stack}
}

// origin returns the stack of this goroutine's first panic, and whether its innermost frame in this
// module belongs to the ledger. A callback invoked by a ledger scan does not count as the ledger.
func origin() (stack string, inStorage bool) {
	pcs := make([]uintptr, maxFrames)
	frames := runtime.CallersFrames(pcs[:runtime.Callers(1, pcs)])
	self, more := frames.Next()
	module, _, _ := strings.Cut(self.Function, "internal/invariant")
	var text strings.Builder
	found := false
	for more {
		var f runtime.Frame
		if f, more = frames.Next(); f.Function == "runtime.gopanic" {
			text.Reset()
			found, inStorage = false, false
			continue
		}
		fmt.Fprintf(&text, "%s\n\t%s:%d\n", f.Function, f.File, f.Line)
		name, own := strings.CutPrefix(f.Function, module)
		if own && !found && !strings.HasPrefix(name, "internal/invariant.") {
			found, inStorage = true, strings.HasPrefix(name, "ledger")
		}
	}
	return text.String(), inStorage
}
