package scope

import (
	"slices"

	"github.com/multigres/multigres/go/common/parser/ast"

	"weir/stream/catalog"
)

// MaxFunctionDepth is the maximum nesting of calls of table functions. Exceeding it is 54001.
const MaxFunctionDepth = 16

// Expansion is a call of a table function whose query is being bound.
type Expansion struct {
	Function *catalog.Function
	Args     []Scalar // constants, or expressions over outer references
	Depth    int      // 1 for a call in the statement itself
	PerRow   bool     // an argument of this call, or of an enclosing one, refers to an outer row
	// Stored is set unless the function is being created. Names then resolve only through the
	// recorded bindings, so that a proof cannot change their meaning by omitting an object.
	Stored bool
}

// VolatileRead is a relation that a volatile table function reads for each outer row.
type VolatileRead struct {
	Relation uint32
	Function string
}

// CheckVolatileReads rejects a statement that changes the relation target while a volatile function
// reads it for each row. In PostgreSQL the function would see the rows changed so far, but all of a
// statement's reads here precede its writes.
func (b *Binder) CheckVolatileReads(target uint32) error {
	b.PaySearch(len(b.VolatileReads))
	for _, r := range b.VolatileReads {
		if r.Relation == target {
			return b.Unsupported(0, "calling the volatile function "+r.Function+
				" for each row, while changing a relation that it reads, is",
				"Declare it STABLE. It then reads the rows as they were before the statement.")
		}
	}
	return nil
}

// InStoredFunction reports whether the query of an existing table function is being bound.
func (b *Binder) InStoredFunction() bool { return b.Expansion != nil && b.Expansion.Stored }

// argument returns argument i of the current expansion.
func (b *Binder) argument(i, at int) (Scalar, error) {
	s := Scalar{Expr: b.Expansion.Args[i].Expr, At: at}
	return s, b.CountRepeat(s)
}

// ArgumentNamed resolves x or f.x to a parameter of the table function f that is being expanded.
// missing is the error of resolving it to a column, which takes precedence as in PostgreSQL.
func (b *Binder) ArgumentNamed(ref *ast.ColumnRef, missing error) (Scalar, error) {
	parts, star := NameParts(ref.Fields)
	f, state := b.Expansion.Function, b.AsError(missing).SQLState
	if star || state != StateNoColumn && state != StateNoTable ||
		len(parts) > 2 || len(parts) == 2 && parts[0] != f.FirstName() {
		return Scalar{}, missing
	}
	b.PaySearch(len(f.Args))
	i := slices.IndexFunc(f.Args, func(a catalog.Argument) bool {
		return a.Name == parts[len(parts)-1]
	})
	if i < 0 {
		return Scalar{}, missing
	}
	return b.argument(i, ref.Location())
}
