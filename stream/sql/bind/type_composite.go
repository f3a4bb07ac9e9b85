package bind

import (
	"cmp"
	"slices"
	"strings"

	"github.com/multigres/multigres/go/common/parser/ast"

	"weir/protocol/feature"
	"weir/stream/catalog"
	"weir/stream/expr"
	"weir/stream/fn"
	"weir/stream/fn/library"
	"weir/stream/fn/nested"
	"weir/stream/plan"
	"weir/stream/value"
)

// castRows is castTo for a row type or an array of records.
func (b *binder) castRows(s scalar, t value.Type, explicit bool) (expr.Expr, error) {
	have := s.typ()
	switch {
	case have.Kind == value.Text && t.RowID() != 0 &&
		(explicit && !have.Read() && have.EnumNumber() == 0 || s.textParam):
		call := &expr.Call{Fn: fn.CastID(value.Text, fn.ShapeOf(t)), Args: []expr.Expr{s.expr}, T: t}
		if !plan.HasEnum(t) {
			return b.localize(call, s), nil
		}
		return (&validity{b: b, labels: true}).wrap(b.localize(call, s), 0)
	case fn.ShapeOf(have) != fn.ShapeOf(t):
		return nil, b.cannotCast(s, t, explicit, "")
	}
	from, to := have.RecordFields(), t.RecordFields()
	b.Pay(columnTicks * len(to))
	switch {
	case len(from) < len(to):
		return nil, b.cannotCast(s, t, true, "Input has too few columns.")
	case len(from) > len(to):
		return nil, b.cannotCast(s, t, true, "Input has too many columns.")
	case s.fields == nil &&
		slices.EqualFunc(from, to, func(x, y value.Field) bool { return x.Type == y.Type }),
		t.RowID() == 0 && value.CheckComparable(have, t) == nil:
		return relabel(s.expr, t), nil
	case t.Kind == value.Array:
		row, err := b.castTo(scalar{expr: ColumnAt(0, have.ElemType()), at: s.at}, t.ElemType(), explicit)
		if err != nil {
			return nil, err
		}
		body, err := b.encodeBody(row)
		return hiddenCall(library.MapRows, t, s.expr, body), err
	}
	return b.castFields(s, t, explicit)
}

// castFields casts each field of a record to that of the row type t.
func (b *binder) castFields(s scalar, t value.Type, explicit bool) (expr.Expr, error) {
	_, constructor := s.expr.(*expr.Row)
	bind, coerce := func(e expr.Expr) expr.Expr { return e }, b.coerceAssign
	if !constructor {
		s, bind = b.share(s)
	}
	if explicit {
		coerce = b.coerceImplicit
	}
	row := &expr.Row{T: t}
	for i, f := range t.RecordFields() {
		if !constructor {
			if err := b.countRepeat(s); err != nil {
				return nil, err
			}
		}
		field := fieldAt(s, i, s.at)
		e, err := coerce(field, f.Type)
		if err != nil && strings.HasPrefix(b.asError(err).SQLState, "428") {
			return nil, b.cannotCast(s, t, true, "Cannot cast type "+b.typeText(field.typ())+" to "+
				b.typeText(f.Type)+" in column "+value.Format(value.NewInt4(int32(i+1)))+".")
		} else if err != nil {
			return nil, err
		}
		row.Args = append(row.Args, relabel(e, f.Type))
	}
	if constructor {
		return row, nil
	}
	return bind(unlessNull(s.expr, row)), nil
}

func (b *binder) cannotCast(s scalar, t value.Type, explicit bool, detail string) error {
	from, to := b.typeText(s.typ()), b.typeText(t)
	if !explicit {
		return b.errorf(s.at, stateMismatch, "a value of type %s cannot be assigned to %s", from, to)
	}
	e := b.errorf(s.at, value.StateCannotCoerce, "cannot cast type %s to %s", from, to)
	e.Detail = detail
	return e
}

// checkFieldLabels is checkLabels for a row type or an array of one.
func (b *binder) checkFieldLabels(d value.Datum, t value.Type, at int) error {
	if !plan.HasEnum(t) {
		return nil
	}
	rows, fields := []value.Datum{d}, t.RecordFields()
	if t.Kind == value.Array {
		rows = value.ArrayElems(d)
	}
	for _, row := range slices.DeleteFunc(rows, value.Datum.IsNull) {
		for i, f := range value.RecordValues(row) {
			if err := b.checkLabels(f, fields[i].Type, at); err != nil {
				return err
			}
		}
	}
	return nil
}

// asTableRow gives a whole-row reference the row type of its table, unless validators do not know
// that table. As in PostgreSQL, the fields then do not have the names of column aliases.
func (b *binder) asTableRow(s scalar, level *scope, table string) scalar {
	at := slices.IndexFunc(level.cols, func(c scopeColumn) bool {
		return c.table == table && c.firstOf != nil && !c.joined
	})
	row, ok := s.expr.(*expr.Row)
	if !ok || at < 0 || !b.rules.Supports(feature.UserTypes) || level.cols[at].firstOf.System() ||
		catalog.IsTemporary(level.cols[at].firstOf.ID) {
		return s
	}
	t, err := b.rowType(level.cols[at].firstOf)
	if err == nil && slices.EqualFunc(t.RecordFields(), row.T.RecordFields(),
		func(x, y value.Field) bool { return x.Type == y.Type }) {
		s.expr, s.aliased = &expr.Row{Args: row.Args, T: t}, row.T
	}
	return s
}

// assignField binds the assignment to a field of old, or to a part of that field. path begins with
// the name of the field.
func (b *binder) assignField(
	col catalog.Column, old expr.Expr, path []ast.Node, s scalar, c *exprContext,
) (expr.Expr, error) {
	name, fields := path[0].(*ast.String).SVal, col.Type.RecordFields()
	b.Pay(columnTicks * len(fields))
	at := slices.IndexFunc(fields, func(f value.Field) bool { return f.Name == name })
	switch {
	case col.Type.Kind != value.Record:
		return nil, b.errorf(s.at, stateMismatch,
			"cannot assign to field %q of column %q because its type %s is not a composite type",
			name, col.Name, b.typeText(col.Type))
	case at < 0:
		return nil, b.errorf(s.at, stateNoColumn,
			"cannot assign to field %q of column %q because there is no such column in data type %s",
			name, col.Name, b.typeText(col.Type))
	case s.isDefault:
		return nil, b.errorf(s.at, stateUnsupported, "cannot set a subfield to DEFAULT")
	}
	row := &expr.Row{T: col.Type}
	_, constructor := old.(*expr.Row)
	for i := range fields {
		if row.Args = append(row.Args, expr.NewField(old, i)); !constructor {
			if err := b.countRepeat(scalar{expr: old, at: s.at}); err != nil {
				return nil, err
			}
		}
	}
	var err error
	field := catalog.Column{Name: name, Type: fields[at].Type}
	row.Args[at], err = b.assignWithin(field, row.Args[at], path[1:], s, c)
	return row, err
}

// assignWithin returns the value of old after s has been assigned to the part that a path of
// subscripts and field names selects.
func (b *binder) assignWithin(
	col catalog.Column, old expr.Expr, path []ast.Node, s scalar, c *exprContext,
) (expr.Expr, error) {
	indices := subscriptsOf(path)
	switch {
	case len(path) == 0:
		return b.assignTo(s, col)
	case len(indices) == len(path):
		return b.assignSubscripts(col, old, indices, s, c)
	case len(indices) == 0:
		if _, ok := path[0].(*ast.String); !ok {
			return nil, b.noExpansion(s.at)
		}
		return b.assignField(col, old, path, s, c)
	}
	elem, err := b.followPath(scalar{expr: old, at: s.at}, path[:len(indices)], s.at, c)
	if err == nil {
		err = b.countRepeat(elem)
	}
	if err == nil {
		elem.expr, err = b.assignWithin(catalog.Column{Name: col.Name, Type: elem.typ()}, elem.expr,
			path[len(indices):], s, c)
	}
	if err != nil {
		return nil, err
	}
	return b.assignSubscripts(col, old, indices, elem, c)
}

// populates reports whether name is json_populate or jsonb_populate followed by suffix.
func (b *binder) populates(name, suffix string) bool {
	return b.rules.Supports(feature.UserTypes) &&
		(name == "json_populate"+suffix || name == "jsonb_populate"+suffix)
}

// populate binds json_populate_record and jsonb_populate_record. For their set-returning forms it
// returns an array of the rows.
func (b *binder) populate(name string, args []scalar, at int) (scalar, error) {
	document := value.JSONText()
	if strings.HasPrefix(name, "jsonb") {
		document = value.Of(value.JSONB)
	}
	if len(args) != 2 || args[0].typ().Kind != value.Record ||
		!args[1].untyped() && !args[1].textParam && args[1].typ() != document {
		return scalar{}, b.positioned(at, library.NoFunction(name, typesOf(args)))
	}
	t, function := args[0].typ(), nested.RowLiteral
	if t.RowID() == 0 {
		return scalar{}, b.unsupported(at, name+" of a record without a named type is",
			"Cast it to a composite type.")
	}
	if strings.HasSuffix(name, "set") {
		t, function = value.ArrayOf(t), nested.RowsLiteral
	}
	e, err := b.coerceImplicit(args[1], document)
	if err == nil {
		e, err = b.castTo(scalar{expr: e, at: at}, textType, true)
	}
	if err == nil {
		literal := hiddenCall(function, textType, args[0].expr, e)
		e, err = b.castRows(scalar{expr: literal, at: at}, t, true)
	}
	if err == nil {
		e, err = b.checkDomains(e, 0)
	}
	return scalar{expr: e, at: at}, err
}

// expandRows replaces each column of n that holds a record by its fields, as for the result of a
// function in FROM. ok is false if there is no such column.
func (b *binder) expandRows(n plan.Node) (_ plan.Node, names []string, ok bool) {
	p := &plan.Project{Input: n}
	for i, f := range n.Schema() {
		column := ColumnAt(i, f.Type)
		if f.Type.Kind != value.Record {
			p.Exprs, p.Names = append(p.Exprs, column), append(p.Names, f.Name)
			continue
		}
		ok = true
		for k, field := range f.Type.RecordFields() {
			b.Pay(columnTicks)
			p.Exprs = append(p.Exprs, &expr.Field{Arg: column, Index: k, T: field.Type})
			p.Names = append(p.Names, field.Name)
		}
	}
	return p, p.Names, ok && len(p.Names) > 0
}

// mayReturnRow reports whether a call may be that of a scalar function with a row type.
func (b *binder) mayReturnRow(call *ast.FuncCall) bool {
	return b.populates(calledName(call), "_record") || b.rules.Supports(feature.UserTypes) &&
		!b.isSet(call) && slices.ContainsFunc(b.catalog.Functions(LastPart(call.Funcname)),
		func(f *catalog.Function) bool { return f.Result.Kind == value.Record })
}

// fromRow binds such a call in FROM. A row has a column for each field.
func (b *binder) fromRow(
	f *fromList, n *ast.RangeFunction, call *ast.FuncCall, left *scope,
) (*scope, error) {
	at, name := n.Location(), LastPart(call.Funcname)
	s, err := b.bindExpr(call, &exprContext{scope: &scope{outer: left}, clause: inFrom})
	if err = cmp.Or(err, b.countFrom(1, at)); err != nil {
		return nil, err
	}
	p := &plan.Project{Input: oneRow(), Exprs: []expr.Expr{s.expr}, Names: []string{name}}
	if n.Alias != nil {
		p.Names[0] = n.Alias.AliasName
	}
	if n.Ordinality {
		p.Exprs = append(p.Exprs, expr.Const{D: value.NewInt8(1), T: Int8Type})
		p.Names = append(p.Names, ordinality)
	}
	rows, names, _ := b.expandRows(p)
	return b.addAliased(f, rows, name, slices.Clone(names), n.Alias, at)
}

// checkInlinable refuses the signature of a function that is no routine if it needs the checks of a
// domain, or the current columns of a relation.
func (b *binder) checkInlinable(s *ast.CreateFunctionStmt) error {
	if !b.rules.Supports(feature.UserTypes) {
		return nil
	}
	names := []*ast.TypeName{s.ReturnType}
	for _, n := range Items(s.Parameters) {
		names = append(names, n.(*ast.FunctionParameter).ArgType)
	}
	for _, name := range names {
		if name == nil || name.PctType {
			continue
		}
		elem := *name
		elem.ArrayBounds, b.inSetOf = nil, name.Setof
		r := b.definitionNamed(&elem)
		b.inSetOf = false
		if r != nil && !r.IsEnum() && (!r.IsComposite() || name.Setof || hasDomain(r.Type())) {
			return b.unsupported(name.Location(), "the type "+r.Name+" in this kind of function is",
				"Use LANGUAGE sql or plpgsql.")
		}
	}
	return nil
}

func hasDomain(t value.Type) bool {
	return slices.ContainsFunc(t.RecordFields(), func(f value.Field) bool {
		return f.Domain != 0 || hasDomain(f.Type)
	})
}
