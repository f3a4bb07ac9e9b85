package bind

import (
	"slices"

	"github.com/multigres/multigres/go/common/parser/ast"

	"weir/protocol/feature"
	"weir/stream/catalog"
	"weir/stream/expr"
	"weir/stream/value"
)

// aggregateHint describes the form of CREATE AGGREGATE that is supported.
const aggregateHint = "A state function cannot retract rows. Write an expression over " +
	"aggregates: CREATE AGGREGATE f(x numeric) RETURNS numeric RETURN sum(x * x) / count(x)."

// marksAggregate reports whether an option of CREATE FUNCTION is SET weir.kind TO 'aggregate'.
// pg_dump writes an aggregate that way, since it knows only PostgreSQL's CREATE AGGREGATE.
func marksAggregate(d *ast.DefElem) bool {
	set, ok := d.Arg.(*ast.VariableSetStmt)
	if !ok || set.Name != catalog.OptionKind || len(Items(set.Args)) != 1 {
		return false
	}
	kind, _ := settingText(set.Args.Items[0])
	return kind == string(catalog.AggregateFunction)
}

// aggregateBody stores the body of an aggregate. root reads the results of aggs as placeholders.
func (b *binder) aggregateBody(
	f *catalog.Function, root expr.Expr, aggs *aggregateCalls, args []value.Type,
) error {
	at := b.raw.Offset
	columns := expr.Columns(root)
	switch {
	case len(aggs.groupings) > 0:
		return b.errorf(at, stateGrouping, "grouping operations are not allowed in a function")
	case len(aggs.calls) == 0:
		e := b.errorf(at, "42P13", "the body of aggregate %s must call an aggregate function", f.Name)
		e.Hint = "Use CREATE FUNCTION for an expression over one row."
		return e
	case slices.ContainsFunc(columns, func(c int) bool { return c < aggBase }):
		e := b.errorf(at, stateGrouping,
			"parameter $%d of aggregate %s must be used in an aggregate function",
			slices.Min(columns)+1, f.Name)
		e.Hint = "If it is the same for all rows, write min() around it."
		return e
	}
	root = expr.Remap(root, func(c int) int { return c - aggBase })
	size, results := sizeOf(root, maxFunctionNodes), make([]value.Type, len(aggs.calls))
	var err error
	for i := range aggs.calls {
		results[i] = aggs.calls[i].typ
		aggs.calls[i].each(func(e *expr.Expr) {
			if size += sizeOf(*e, maxFunctionNodes); err == nil {
				err = b.checkExpr(*e, args)
			}
		})
	}
	if err == nil {
		err = b.checkExpr(root, results)
	}
	if err != nil {
		return b.bodyError(f, err)
	}
	f.Body = encodeAggregate(root, aggs.calls)
	return b.checkFunctionSize(size)
}

// checkKind checks the name of a function against those of other kinds.
func (b *binder) checkKind(f *catalog.Function) error {
	// Procedures are resolved like scalar functions, and the two kinds of sets together.
	group := func(f *catalog.Function) catalog.FunctionKind {
		switch f.Kind() {
		case catalog.Procedure:
			return catalog.ScalarFunction
		case catalog.SetFunction:
			return catalog.TableFunction
		}
		return f.Kind()
	}
	taken := group(f) != catalog.ScalarFunction && b.isBuiltin(f.Name)
	for _, o := range b.catalog.Within(f.Schema).Functions(f.Name) {
		aggregate := group(o) == catalog.AggregateFunction || group(f) == catalog.AggregateFunction
		taken = taken || group(o) != group(f) &&
			(aggregate || o.IsModel() || f.IsModel() || !b.rules.Supports(feature.ScalarAndSetOverloads))
	}
	if !taken {
		return nil
	}
	e := b.errorf(b.raw.Offset, "42723", "function %q already exists", f.Name)
	e.Hint = "An aggregate or a table function can share its name only with user-defined " +
		"functions of the same kind."
	return e
}

// namesFunction reports whether ALTER of this type of object names a function.
func (b *binder) namesFunction(t ast.ObjectType) bool {
	return (t == ast.OBJECT_FUNCTION || t == ast.OBJECT_AGGREGATE || t == ast.OBJECT_PROCEDURE ||
		t == ast.OBJECT_ROUTINE) && b.rules.Supports(objectSince[t])
}

// objectType returns the word by which the statement names a function.
func (b *binder) objectType() ast.ObjectType {
	t := ast.OBJECT_ROUTINE
	switch s := b.raw.Tree.(type) {
	case *ast.DropStmt:
		t = s.RemoveType
	case *ast.RenameStmt:
		t = s.RenameType
	case *ast.AlterObjectSchemaStmt:
		t = s.ObjectType
	case *ast.AlterOwnerStmt:
		t = s.ObjectType
	case *ast.AlterFunctionStmt:
		t = s.ObjType
	case *ast.CommentStmt:
		t = s.Objtype
	}
	return t
}

// checkAggregate rejects DROP or ALTER of another kind of function than the statement says.
// FUNCTION may name an aggregate, as a dump does.
func (b *binder) checkAggregate(f *catalog.Function) error {
	var problem string
	switch t := b.objectType(); {
	case t == ast.OBJECT_AGGREGATE && f.Kind() != catalog.AggregateFunction:
		problem = "function %s is not an aggregate"
	case t == ast.OBJECT_PROCEDURE && f.Kind() != catalog.Procedure:
		problem = "%s is not a procedure"
	case t == ast.OBJECT_FUNCTION && f.Kind() == catalog.Procedure:
		problem = "%s is not a function"
	default:
		return nil
	}
	return b.errorf(b.raw.Offset, stateWrongObject, problem, f.Signature())
}
