package bind

import (
	"slices"
	"strconv"
	"strings"

	"github.com/multigres/multigres/go/common/parser/ast"

	"weir/protocol/legacy"
	"weir/stream/catalog"
	"weir/stream/expr"
	"weir/stream/fn/volatile"
	"weir/stream/plan"
	"weir/stream/routine"
	"weir/stream/sql/plpgsql"
	"weir/stream/sql/statement"
	"weir/stream/value"
)

// frame is the fragment of a routine that is being bound, with the variables that it can see.
type frame struct {
	statement.Frame
	*plpgsql.Fragment
	unit  *plpgsql.Unit
	query *statement.Select // computes the value of an expression that needs a plan
	uses  []int             // see statement.Fragment.Uses

	references *[]statement.Reference // nil unless the statement has statement.Options.Variables

	recorded []catalog.Binding // the BodyBindings of the routine, once they are needed
	rebound  string            // a name that has changed its meaning since then, or ""
	system   string            // the system catalog that it has read last, or ""
}

func (fr *frame) typeOf(v int) routine.Type {
	fr.uses = append(fr.uses, v)
	return fr.Types[v]
}

func (fr *frame) isRow(v int) bool {
	declared := fr.unit.Variables[v]
	return declared.Dynamic && declared.Name != "" || fr.typeOf(v).Kind == value.Record
}

func (*frame) placeholder(v int, t value.Type) expr.Expr {
	return expr.NewVariable(volatile.Variable, v, t)
}

// variable returns the value of a variable. A record that has not been assigned is an untyped NULL.
func (fr *frame) variable(v, at int) scalar {
	switch t := fr.typeOf(v).Type; {
	case t.Kind == value.Null:
		return scalar{expr: expr.Const{}, at: at}
	case fr.Values != nil:
		return scalar{expr: expr.Const{D: fr.Values[v], T: t}, at: at}
	default:
		return scalar{expr: fr.placeholder(v, t), at: at}
	}
}

// seesVariables reports whether the text being bound is that of a routine, and not that of a table
// function or a policy which it uses.
func (b *binder) seesVariables() bool { return b.routine != nil && b.expansion == nil }

// lookupVariable resolves the start of a name, as plpgsql.Scope.Lookup does.
func (b *binder) lookupVariable(parts []string) (variable, used int) {
	if !b.seesVariables() || len(parts) == 0 {
		return -1, 0
	}
	b.PaySearch(2 * b.routine.Scope.Depth)
	return b.routine.Scope.Lookup(parts, b.routine.isRow)
}

// variableRef binds a name that refers to a variable or one of its fields. ok is false if it refers
// to a column, or to nothing.
func (b *binder) variableRef(ref *ast.ColumnRef, c *exprContext) (s scalar, ok bool, err error) {
	parts, star := NameParts(ref.Fields)
	v, used := b.lookupVariable(parts)
	if used == 0 || star && (used < len(parts) || !b.routine.isRow(v)) {
		return s, false, nil
	}
	defer func() {
		if ok && err == nil {
			b.noteVariable(parts, star, false, ref.Location())
		}
	}()
	s, err = b.fieldOfVariable(v, parts[used:], ref.Location())
	if !b.namesColumn(c.scope, parts, star) {
		return s, true, err
	}
	if err != nil || b.routine.unit.OnConflict == plpgsql.UseColumn {
		return s, false, nil
	}
	if b.routine.unit.OnConflict == plpgsql.RaiseError {
		e := b.errorf(ref.Location(), stateAmbiguousColumn, "column reference %q is ambiguous",
			strings.Join(parts, "."))
		e.Detail = "It could refer to either a PL/pgSQL variable or a table column."
		return s, true, e
	}
	return s, true, nil
}

// namesColumn reports whether a name refers to a column or a FROM item in a scope or around it.
func (b *binder) namesColumn(sc *scope, parts []string, star bool) bool {
	for ; sc != nil; sc = sc.outer {
		b.PaySearch(len(sc.cols))
		if len(parts) == 1 && sc.has(parts[0]) || !star &&
			slices.ContainsFunc(sc.cols, func(c scopeColumn) bool {
				return c.name == parts[len(parts)-1] && (len(parts) == 1 || c.table == parts[len(parts)-2])
			}) {
			return true
		}
	}
	return false
}

func (b *binder) fieldOfVariable(v int, names []string, at int) (s scalar, err error) {
	s = b.routine.variable(v, at)
	for _, name := range names {
		if s.untyped() {
			return s, b.notAssigned(v)
		}
		b.Pay(len(s.typ().Fields) / 4)
		if s, err = b.field(s, name, at); err != nil {
			return s, b.errorf(at, stateNoColumn, "record %q has no field %q",
				b.routine.unit.Variables[v].Name, name)
		}
	}
	return s, nil
}

func (b *binder) notAssigned(v int) error {
	e := b.errorf(0, "55000", "record %q is not assigned yet", b.routine.unit.Variables[v].Name)
	e.Detail = "The tuple structure of a not-yet-assigned record is indeterminate."
	return e
}

// numberedVariable binds $n in a routine.
func (b *binder) numberedVariable(p *ast.ParamRef) (scalar, error) {
	v, used := b.lookupVariable([]string{"$" + strconv.Itoa(p.Number)})
	if used == 0 {
		return scalar{}, b.errorf(p.Location(), stateNoParameter, "there is no parameter $%d", p.Number)
	}
	return b.routine.variable(v, p.Location()), nil
}

// variableFields expands r.* for a variable r. ok is false if the name is that of a FROM item, or
// of no row variable.
func (b *binder) variableFields(sc *scope, parts []string, at int) (
	list []scalar, names []string, ok bool, err error,
) {
	v, used := b.lookupVariable(parts)
	if used == 0 || used < len(parts) || !b.routine.isRow(v) || b.namesColumn(sc, parts, true) {
		return nil, nil, false, nil
	}
	s := b.routine.variable(v, at)
	if s.untyped() {
		return nil, nil, true, b.notAssigned(v)
	}
	b.noteVariable(parts, true, true, at)
	for i, f := range s.typ().RecordFields() {
		b.PayExpr(s.expr)
		list = append(list, scalar{expr: &expr.Field{Arg: s.expr, Index: i, T: f.Type}, at: at})
		names = append(names, f.Name)
	}
	return list, names, true, nil
}

// transitionTable returns the rows of the trigger's transition table with a name, or nil.
func (b *binder) transitionTable(name string) (node plan.Node, names []string) {
	if !b.seesVariables() {
		return nil, nil
	}
	for i, t := range b.routine.Tables {
		if t.Name != name {
			continue
		}
		given := &plan.Given{Number: statement.FirstTransition + i}
		for f := range t.Type.EachField() {
			given.Fields = append(given.Fields, plan.Field{Name: f.Name, Type: f.Type})
			names = append(names, f.Name)
		}
		return given, names
	}
	return nil, nil
}

// assignPath returns the value of old after s is assigned to a field or an element of it.
func (b *binder) assignPath(old scalar, path []ast.Node, s scalar, c *exprContext) (
	e expr.Expr, err error,
) {
	if len(path) == 0 {
		return b.convert(s, old.typ())
	}
	if err := b.countRepeat(old); err != nil {
		return nil, err
	}
	if name, ok := path[0].(*ast.String); ok {
		row, found := &expr.Row{T: old.typ()}, false
		for i, f := range old.typ().RecordFields() {
			b.PayExpr(old.expr)
			e = &expr.Field{Arg: old.expr, Index: i, T: f.Type}
			if f.Name == name.SVal && !found {
				if e, err = b.assignPath(scalar{expr: e}, path[1:], s, c); err == nil &&
					!b.checksWholeRow(old.typ()) {
					e, err = b.checkDomains(e, f.Domain)
				}
				if err != nil {
					return nil, err
				}
				found = true
			}
			row.Args = append(row.Args, e)
		}
		if !found {
			return nil, b.errorf(0, stateNoColumn, "record %q has no field %q",
				b.routine.unit.Variables[b.routine.Target].Name, name.SVal)
		}
		return row, nil
	}
	n := slices.IndexFunc(path, func(n ast.Node) bool { _, field := n.(*ast.String); return field })
	if n < 0 {
		n = len(path)
	}
	part, err := b.applyIndirection(operandOf(old), path[:n], 0, c)
	if err == nil {
		part.expr, err = b.assignPath(part, path[n:], s, c)
	}
	if err != nil {
		return nil, err
	}
	return b.assignPart(&ast.ResTarget{Indirection: ast.NewNodeList(path[:n]...)},
		catalog.Column{Name: b.routine.unit.Variables[b.routine.Target].Name, Type: old.typ()}, old.expr,
		scalar{expr: part.expr}, c)
}

// checksWholeRow reports whether an assignment to a field checks the domains of all fields. Those
// of a query's row can be NULL whatever their domain, as after an outer join.
func (b *binder) checksWholeRow(t value.Type) bool {
	return t.Kind != value.Record || t.RowID() != 0 || b.rules.Has(legacy.RecordsLoseDomains)
}

// convert coerces s as an assignment in PL/pgSQL does: by an assignment cast if there is one, and
// otherwise through its text. A row is converted field by field.
func (b *binder) convert(s scalar, t value.Type) (expr.Expr, error) {
	if s.typ().Kind == value.Record && t.Kind == value.Record {
		return b.convertRow(s, t)
	}
	e, err := b.coerceAssign(s, t)
	if err == nil || s.untyped() ||
		!slices.Contains([]string{stateMismatch, value.StateCannotCoerce}, b.asError(err).SQLState) {
		return e, err
	}
	if t.Kind == value.Record && b.routine.Exact {
		return nil, b.errorf(0, stateMismatch,
			"cannot return non-composite value from function returning composite type")
	}
	if e, err = b.outputText(s); err != nil {
		return nil, err
	}
	return b.castTo(scalar{expr: e, at: s.at}, t, true)
}

func (b *binder) convertRow(s scalar, t value.Type) (expr.Expr, error) {
	if s.typ() == t {
		return s.expr, nil
	}
	have, want := s.typ().RecordFields(), t.RecordFields()
	b.Pay(columnTicks * (len(have) + len(want)))
	if b.routine.Exact && len(have) != len(want) {
		return nil, b.resultMismatch(len(have), len(want))
	}
	if s.fields == nil &&
		slices.EqualFunc(have, want, func(x, y value.Field) bool { return x.Type == y.Type }) {
		return &expr.Coalesce{Args: []expr.Expr{s.expr}, T: t}, nil
	}
	_, constructor := s.expr.(*expr.Row)
	wrap := func(e expr.Expr) expr.Expr { return e }
	if !constructor {
		s, wrap = b.share(s)
	}
	row := &expr.Row{T: t}
	for i, f := range want {
		from := scalar{expr: expr.Const{}}
		if b.Pay(len(have)); i < len(have) {
			from = fieldAt(s, i, s.at)
		}
		e, err := b.convert(from, f.Type)
		if err == nil {
			err = b.countRepeat(scalar{expr: e})
		}
		if row.Args = append(row.Args, e); err != nil {
			return nil, err
		}
	}
	if constructor {
		return row, nil
	}
	return wrap(unlessNull(s.expr, row)), nil
}

// outputText returns the text that a client would see for s. Unlike a cast, it gives t for true.
func (b *binder) outputText(s scalar) (expr.Expr, error) {
	s, err := b.defaultToText(s)
	if err != nil || s.typ() == textType {
		return s.expr, err
	}
	s, wrap := b.share(s)
	text, err := b.apply(s.at, "concat", s)
	if err != nil {
		return nil, err
	}
	return wrap(unlessNull(s.expr, text.expr)), nil
}
