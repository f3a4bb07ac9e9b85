package from

import (
	"strconv"

	"github.com/multigres/multigres/go/common/parser/ast"

	"weir/stream/sql/scope"
)

// MaxStateEntries is the maximum of the view option state_entries and of the parameter
// view_entries.
const MaxStateEntries = 1 << 50

// StateEntries parses the option WITH (state_entries = 1000000).
func (b *Binder) StateEntries(d *ast.DefElem) (uint64, error) {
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
	if err != nil || n < 1 || n > MaxStateEntries {
		return 0, b.Errorf(d.Location(), scope.StateBadParameter,
			"state_entries must be an integer between 1 and %d", uint64(MaxStateEntries))
	}
	return n, nil
}
