package embedded

import (
	"strings"

	"weir/stream/fn"
	"weir/stream/value"
)

// Find returns the function with the given name and argument kinds, or nil.
func Find(name string, kinds []fn.Shape) *fn.Form {
	if len(kinds) == 0 || kinds[0] != value.Bytea {
		return nil
	}
	if strings.HasPrefix(name, ModelPrefix) {
		return modelForm(name, kinds)
	}
	if strings.HasPrefix(name, ModulePrefix) {
		return moduleForm(name, kinds)
	}
	return nil
}

// errUnlinked is the error of a call whose blob is unavailable. That happens only in a temporary
// view that has outlived it.
var errUnlinked = value.Errorf("55000", "the model or module of this call no longer exists")
