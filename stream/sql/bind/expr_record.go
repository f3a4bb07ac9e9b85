package bind

import (
	"cmp"
	"strconv"

	"github.com/multigres/multigres/go/common/parser/ast"

	"weir/stream/sql/parse"
	"weir/stream/value"
)

// rowValue binds the row constructors ROW(a, b) and (a, b) as a record with the fields f1, f2, ...
func (b *binder) rowValue(row *ast.RowExpr, c *exprContext) (scalar, error) {
	fields, err := b.rowFields(row, c)
	if err != nil {
		return scalar{}, err
	}
	names := make([]string, len(fields))
	for i := range names {
		names[i] = "f" + strconv.Itoa(i+1)
	}
	return b.record(fields, names, row.Location())
}

// rowFields binds the fields of a row constructor, and expands t.* and (r).*.
func (b *binder) rowFields(row *ast.RowExpr, c *exprContext) ([]scalar, error) {
	var out []scalar
	for _, n := range Items(row.Args) {
		list, _, ok, err := b.expandStar(n, c)
		if err != nil {
			return nil, err
		}
		if ok {
			out = append(out, list...)
			continue
		}
		s, err := b.bindExpr(exprString(n), c)
		if err != nil {
			return nil, err
		}
		out = append(out, s)
	}
	return out, nil
}

// expandStar expands t.* or (r).* to a list of values and their names. ok is false if n is neither.
func (b *binder) expandStar(n ast.Node, c *exprContext) (
	list []scalar, names []string, ok bool, err error,
) {
	switch e := StripParens(n).(type) {
	case *ast.ColumnRef:
		parts, star := NameParts(e.Fields)
		if !star || c.match != nil {
			return nil, nil, false, nil
		}
		if list, names, ok, err = b.variableFields(c.scope, parts, e.Location()); ok {
			return list, names, true, err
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

func (b *binder) noExpansion(at int) error {
	return b.unsupported(at, `row expansion via "*" here is`, "List the fields.")
}

// starOf expands (r).* to the fields of the record.
func (b *binder) starOf(e *ast.A_Indirection, c *exprContext) ([]scalar, []string, error) {
	at := startOf(e)
	s, err := b.applyIndirection(e.Arg, e.Indirection.Items[:len(e.Indirection.Items)-1], at, c)
	if err != nil {
		return nil, nil, err
	}
	if s.typ().Kind != value.Record {
		return nil, nil, b.errorf(at, stateWrongObject, "type %s is not composite", s.typ())
	}
	var list []scalar
	var names []string
	for i, f := range cmp.Or(s.aliased, s.typ()).RecordFields() {
		if err := b.countRepeat(s); err != nil {
			return nil, nil, err
		}
		list = append(list, fieldAt(s, i, at))
		names = append(names, f.Name)
	}
	return list, names, nil
}

// field binds (r).name.
func (b *binder) field(s scalar, name string, at int) (scalar, error) {
	if s.untyped() || s.typ().Kind != value.Record {
		return scalar{}, b.errorf(at, stateWrongObject,
			"column notation .%s applied to type %s, which is not a composite type", name, s.typ())
	}
	for i, f := range cmp.Or(s.aliased, s.typ()).RecordFields() {
		if f.Name == name {
			s = fieldAt(s, i, at)
			s.domain = cmp.Or(f.Domain, s.domain)
			return s, nil
		}
	}
	if t := b.namedText(s.typ(), 0); t != "" {
		return scalar{}, b.errorf(at, stateNoColumn, "column %q not found in data type %s", name, t)
	}
	return scalar{}, b.errorf(at, stateNoColumn,
		"could not identify column %q in record data type", name)
}

// recordTest binds r IS NULL, which is true if r or all its fields are NULL, and r IS NOT NULL,
// which is true if no field is NULL.
func (b *binder) recordTest(s scalar, name string, at int) (scalar, error) {
	if s.fields != nil {
		return b.fieldsTest(s.fields, name, at)
	}
	return b.apply(at, "row_"+name, s)
}

// exprSubquery returns n as a scalar subquery, or nil if it is not one.
func exprSubquery(n ast.Node) *ast.SubLink {
	if parse.IsNil(n) {
		return nil
	}
	sub, ok := StripParens(n).(*ast.SubLink)
	if !ok || sub.SubLinkType != ast.EXPR_SUBLINK {
		return nil
	}
	return sub
}
