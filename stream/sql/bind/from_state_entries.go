package bind

import (
	"strconv"

	"github.com/multigres/multigres/go/common/parser/ast"
)

// maxStateEntries is the maximum of the view option state_entries and of the parameter
// view_entries.
const maxStateEntries = 1 << 50

// stateEntries parses the option WITH (state_entries = 1000000).
func (b *binder) stateEntries(d *ast.DefElem) (uint64, error) {
	text := ""
	switch v := d.Arg.(type) {
	case *ast.Integer:
		text = strconv.Itoa(v.IVal)
	case *ast.Float: // also used for integers of more than 32 bits
		text = v.FVal
	case *ast.String:
		text = v.SVal
	}
	n, err := strconv.ParseUint(text, 10, 64)
	if err != nil || n < 1 || n > maxStateEntries {
		return 0, b.errorf(d.Location(), stateBadParameter,
			"state_entries must be an integer between 1 and %d", uint64(maxStateEntries))
	}
	return n, nil
}
