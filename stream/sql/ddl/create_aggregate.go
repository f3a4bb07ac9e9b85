package ddl

import (
	"slices"

	"github.com/multigres/multigres/go/common/parser/ast"

	"weir/stream/catalog"
	"weir/stream/expr"
	"weir/stream/sql/call"
	"weir/stream/sql/expression"
	"weir/stream/sql/scope"
	"weir/stream/value"
)

// AggregateHint describes the form of CREATE AGGREGATE that is supported.
const AggregateHint = "A state function cannot retract rows. Write an expression over " +
	"aggregates: CREATE AGGREGATE f(x numeric) RETURNS numeric RETURN sum(x * x) / count(x)."

// marksAggregate reports whether an option of CREATE FUNCTION is SET weir.kind TO 'aggregate'.
// pg_dump writes an aggregate that way, since it knows only PostgreSQL's CREATE AGGREGATE.
func marksAggregate(d *ast.DefElem) bool {
	set, ok := d.Arg.(*ast.VariableSetStmt)
	if !ok || set.Name != catalog.OptionKind || len(scope.Items(set.Args)) != 1 {
		return false
	}
	kind, _ := scope.SettingText(set.Args.Items[0])
	return kind == string(catalog.AggregateFunction)
}

// aggregateBody stores the body of an aggregate. root reads the results of aggs as placeholders.
func (b *Binder) aggregateBody(
	f *catalog.Function, root expr.Expr, aggs *expression.Aggregates, args []value.Type,
) error {
	at := b.Raw.Offset
	columns := expr.Columns(root)
	switch {
	case len(aggs.Groupings) > 0:
		return b.Errorf(at, scope.StateGrouping, "grouping operations are not allowed in a function")
	case len(aggs.Calls) == 0:
		e := b.Errorf(at, "42P13", "the body of aggregate %s must call an aggregate function", f.Name)
		e.Hint = "Use CREATE FUNCTION for an expression over one row."
		return e
	case slices.ContainsFunc(columns, func(c int) bool { return c < scope.AggBase }):
		e := b.Errorf(at, scope.StateGrouping,
			"parameter $%d of aggregate %s must be used in an aggregate function",
			slices.Min(columns)+1, f.Name)
		e.Hint = "If it is the same for all rows, write min() around it."
		return e
	}
	root = expr.Remap(root, func(c int) int { return c - scope.AggBase })
	size, results := scope.SizeOf(root, MaxFunctionNodes), make([]value.Type, len(aggs.Calls))
	var err error
	for i := range aggs.Calls {
		results[i] = aggs.Calls[i].Type
		aggs.Calls[i].Each(func(e *expr.Expr) {
			if size += scope.SizeOf(*e, MaxFunctionNodes); err == nil {
				err = b.CheckExpr(*e, args)
			}
		})
	}
	if err == nil {
		err = b.CheckExpr(root, results)
	}
	if err != nil {
		return b.bodyError(f, err)
	}
	f.Body = call.EncodeAggregate(root, aggs.Calls)
	return b.checkFunctionSize(size)
}

// checkKind checks the name of a function against those of other kinds.
func (b *Binder) checkKind(f *catalog.Function) error {
	if !b.Options.MoreFunctions {
		return nil
	}
	taken := f.Kind() != catalog.ScalarFunction && b.IsBuiltin(f.Name)
	for _, o := range b.Catalog.Within(f.Schema).Functions(f.Name) {
		taken = taken || o.Kind() != f.Kind()
	}
	if !taken {
		return nil
	}
	e := b.Errorf(b.Raw.Offset, "42723", "function %q already exists", f.Name)
	e.Hint = "An aggregate or a table function can share its name only with user-defined " +
		"functions of the same kind."
	return e
}

// NamesFunction reports whether DROP or ALTER of this type of object names a function.
func (b *Binder) NamesFunction(t ast.ObjectType) bool {
	return t == ast.OBJECT_FUNCTION || t == ast.OBJECT_AGGREGATE && b.Options.MoreFunctions
}

// checkAggregate rejects DROP AGGREGATE or ALTER AGGREGATE of another kind of function. The reverse
// is allowed, because a dump names aggregates as functions.
func (b *Binder) checkAggregate(f *catalog.Function) error {
	t := ast.OBJECT_FUNCTION
	switch s := b.Raw.Tree.(type) {
	case *ast.DropStmt:
		t = s.RemoveType
	case *ast.RenameStmt:
		t = s.RenameType
	case *ast.AlterObjectSchemaStmt:
		t = s.ObjectType
	case *ast.AlterOwnerStmt:
		t = s.ObjectType
	}
	if t != ast.OBJECT_AGGREGATE || f.Kind() == catalog.AggregateFunction {
		return nil
	}
	return b.Errorf(b.Raw.Offset, scope.StateWrongObject, "function %s is not an aggregate",
		f.Signature())
}
