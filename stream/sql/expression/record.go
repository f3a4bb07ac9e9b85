package expression

import (
	"strconv"

	"github.com/multigres/multigres/go/common/parser/ast"

	"weir/stream/sql/parse"
	"weir/stream/sql/scope"
	"weir/stream/value"
)

// rowValue binds the row constructors ROW(a, b) and (a, b) as a record with the fields f1, f2, ...
func (b *Binder) rowValue(row *ast.RowExpr, c *Context) (scope.Scalar, error) {
	fields, err := b.RowFields(row, c)
	if err != nil {
		return scope.Scalar{}, err
	}
	names := make([]string, len(fields))
	for i := range names {
		names[i] = "f" + strconv.Itoa(i+1)
	}
	return b.Record(fields, names, row.Location())
}

// RowFields binds the fields of a row constructor, and expands t.* and (r).*.
func (b *Binder) RowFields(row *ast.RowExpr, c *Context) ([]scope.Scalar, error) {
	var out []scope.Scalar
	for _, n := range scope.Items(row.Args) {
		list, _, ok, err := b.ExpandStar(n, c)
		if err != nil {
			return nil, err
		}
		if ok {
			out = append(out, list...)
			continue
		}
		s, err := b.Expr(scope.ExprString(n), c)
		if err != nil {
			return nil, err
		}
		out = append(out, s)
	}
	return out, nil
}

// ExpandStar expands t.* or (r).* to a list of values and their names. ok is false if n is neither.
func (b *Binder) ExpandStar(n ast.Node, c *Context) (
	list []scope.Scalar, names []string, ok bool, err error,
) {
	switch e := scope.StripParens(n).(type) {
	case *ast.ColumnRef:
		parts, star := scope.NameParts(e.Fields)
		if !star || c.Match != nil {
			return nil, nil, false, nil
		}
		if len(parts) != 1 {
			return nil, nil, true, b.noExpansion(e.Location())
		}
		list, names, err = b.tableFields(c, parts[0], e.Location())
		return list, names, true, err
	case *ast.A_Indirection:
		last := e.Indirection.Items[len(e.Indirection.Items)-1]
		if _, star := last.(*ast.A_Star); !star {
			return nil, nil, false, nil
		}
		list, names, err = b.starOf(e, c)
		return list, names, true, err
	}
	return nil, nil, false, nil
}

func (b *Binder) noExpansion(at int) error {
	return b.Unsupported(at, `row expansion via "*" here is`, "")
}

// starOf expands (r).* to the fields of the record.
func (b *Binder) starOf(e *ast.A_Indirection, c *Context) ([]scope.Scalar, []string, error) {
	at := startOf(e)
	s, err := b.applyIndirection(e.Arg, e.Indirection.Items[:len(e.Indirection.Items)-1], at, c)
	if err != nil {
		return nil, nil, err
	}
	if s.Type().Kind != value.Record {
		return nil, nil, b.Errorf(at, scope.StateWrongObject, "type %s is not composite", s.Type())
	}
	var list []scope.Scalar
	var names []string
	for i, f := range s.Type().RecordFields() {
		if err := b.CountRepeat(s); err != nil {
			return nil, nil, err
		}
		list = append(list, scope.FieldAt(s, i, at))
		names = append(names, f.Name)
	}
	return list, names, nil
}

// field binds (r).name.
func (b *Binder) field(s scope.Scalar, name string, at int) (scope.Scalar, error) {
	if s.Untyped() || s.Type().Kind != value.Record {
		return scope.Scalar{}, b.Errorf(at, scope.StateWrongObject,
			"column notation .%s applied to type %s, which is not a composite type", name, s.Type())
	}
	for i, f := range s.Type().RecordFields() {
		if f.Name == name {
			return scope.FieldAt(s, i, at), nil
		}
	}
	return scope.Scalar{}, b.Errorf(at, scope.StateNoColumn,
		"could not identify column %q in record data type", name)
}

// recordTest binds r IS NULL, which is true if r or all its fields are NULL, and r IS NOT NULL,
// which is true if no field is NULL.
func (b *Binder) recordTest(s scope.Scalar, name string, at int) (scope.Scalar, error) {
	if s.Fields != nil {
		return b.fieldsTest(s.Fields, name, at)
	}
	return b.Apply(at, "row_"+name, s)
}

// exprSubquery returns n as a scalar subquery, or nil if it is not one.
func exprSubquery(n ast.Node) *ast.SubLink {
	if parse.IsNil(n) {
		return nil
	}
	sub, ok := scope.StripParens(n).(*ast.SubLink)
	if !ok || sub.SubLinkType != ast.EXPR_SUBLINK {
		return nil
	}
	return sub
}
