package bind

import (
	"slices"

	"github.com/multigres/multigres/go/common/parser/ast"

	"weir/stream/catalog"
	"weir/stream/value"
)

// maxFunctionDepth is the maximum nesting of calls of table functions. Exceeding it is 54001.
const maxFunctionDepth = 16

// expansion is a call of a table function whose query is being bound. The condition of a policy
// counts as that of a function without arguments.
type expansion struct {
	function *catalog.Function
	args     []scalar // constants, or expressions over outer references
	depth    int      // 1 for a call in the statement itself
	perRow   bool     // an argument of this call, or of an enclosing one, refers to an outer row
	// stored is set unless the function is being created. Names then resolve only through the
	// recorded bindings, so that a proof cannot change their meaning by omitting an object.
	stored bool
	// literals is set for the condition of a policy, whose literals keep the values that they had when
	// it was created.
	literals *value.Settings
}

// volatileRead is a relation that a volatile table function reads for each outer row.
type volatileRead struct {
	relation uint32
	function string
}

// checkVolatileReads rejects a statement that changes the relation target while a volatile function
// reads it for each row. In PostgreSQL the function would see the rows changed so far, but all of a
// statement's reads here precede its writes.
func (b *binder) checkVolatileReads(target uint32) error {
	b.PaySearch(len(b.volatileReads))
	for _, r := range b.volatileReads {
		if r.relation == target {
			return b.unsupported(0, "calling the volatile function "+r.function+
				" for each row, while changing a relation that it reads, is",
				"Declare it STABLE. It then reads the rows as they were before the statement.")
		}
	}
	return nil
}

// inStoredFunction reports whether the query of an existing table function is being bound.
func (b *binder) inStoredFunction() bool { return b.expansion != nil && b.expansion.stored }

// argument returns argument i of the current expansion.
func (b *binder) argument(i, at int) (scalar, error) {
	s := scalar{expr: b.expansion.args[i].expr, at: at}
	return s, b.countRepeat(s)
}

// argumentNamed resolves x or f.x to a parameter of the table function f that is being expanded.
// missing is the error of resolving it to a column, which takes precedence as in PostgreSQL.
func (b *binder) argumentNamed(ref *ast.ColumnRef, missing error) (scalar, error) {
	parts, star := NameParts(ref.Fields)
	f, state := b.expansion.function, b.asError(missing).SQLState
	if star || state != stateNoColumn && state != stateNoTable ||
		len(parts) > 2 || len(parts) == 2 && parts[0] != f.FirstName() {
		return scalar{}, missing
	}
	b.PaySearch(len(f.Args))
	i := slices.IndexFunc(f.Args, func(a catalog.Argument) bool {
		return a.Name == parts[len(parts)-1]
	})
	if i < 0 {
		return scalar{}, missing
	}
	return b.argument(i, ref.Location())
}
