package bind

import (
	"cmp"
	"slices"
	"strings"

	"weir/internal/invariant"
	"weir/protocol/legacy"
	"weir/stream/expr"
	"weir/stream/fn/library"
	"weir/stream/fn/texts"
	"weir/stream/plan"
	"weir/stream/value"
)

// Enum values are stored as text. Expressions keep their enum type, and comparisons use the rank of
// a value, which is the position of its label. Package order does the same for sorts.

// rank returns an expression that comparisons order as SQL orders e.
func (b *binder) rank(e expr.Expr) expr.Expr {
	t := e.Type()
	if t.Kind == value.Record && plan.HasRank(t) {
		return b.recordRank(e)
	}
	if t.Elem == value.Record && plan.HasRank(t) {
		rank := b.rank(ColumnAt(0, t.ElemType()))
		body, err := b.encodeBody(rank)
		b.sortErr = cmp.Or(b.sortErr, err)
		return hiddenCall(library.MapRows, value.ArrayOf(rank.Type()), e, body)
	}
	if plan.HasSortKey(t) {
		return b.sortKey(e)
	}
	b.info.RanksEnums = b.info.RanksEnums || b.sorting && plan.HasEnum(t)
	r := b.enumOf(ElementOf(t))
	switch {
	case r == nil:
		return e
	case t.Kind == value.Array:
		return &expr.Call{
			Fn: texts.EnumRanks, Args: []expr.Expr{e, b.labelList(r)}, T: value.ArrayOf(int4Type),
		}
	}
	return libraryCall("array_position", int4Type, b.labelList(r), e)
}

// recordRank returns a record of the ranks of the fields of e, which is NULL if e is.
func (b *binder) recordRank(e expr.Expr) expr.Expr {
	fields := e.Type().RecordFields()
	row := &expr.Row{}
	for i := range fields {
		b.PayExpr(e)
		row.Args = append(row.Args, b.rank(expr.NewField(e, i)))
		fields[i].Type = row.Args[i].Type()
	}
	t, err := value.RecordOf(fields)
	invariant.Check(err == nil, "the ranks of a record make no record: %v", err)
	row.T = t
	return &expr.Case{
		Whens: []expr.Expr{Compare("is_distinct", e, expr.Const{T: e.Type()})},
		Thens: []expr.Expr{row}, T: t,
	}
}

// unrank is the inverse of Rank for an enum or a type with a sort key.
func (b *binder) unrank(rank expr.Expr, t value.Type) expr.Expr {
	if plan.HasSortKey(t) {
		return b.fromSortKey(rank, t)
	}
	r := b.enumOf(t)
	if r == nil {
		return rank
	}
	return libraryCall("[]", t, b.labelList(r), rank)
}

// libraryCall calls a built-in function whose arguments are known to need no coercion.
func libraryCall(name string, result value.Type, args ...expr.Expr) expr.Expr {
	types := make([]value.Type, len(args))
	for i, a := range args {
		types[i] = value.Type{Kind: a.Type().Kind, Elem: a.Type().Elem}
	}
	fn, _, _, err := library.Resolve(name, types)
	invariant.Check(err == nil, "%s does not resolve: %v", name, err)
	return &expr.Call{Fn: fn, Args: args, T: result}
}

// ElementOf returns the element type if t is an array, and t otherwise.
func ElementOf(t value.Type) value.Type {
	if t.Kind == value.Array {
		return t.ElemType()
	}
	return t
}

// enumAmong returns the first type in list that is an enum or an array of enums.
func (b *binder) enumAmong(list []scalar) (value.Type, bool) {
	for _, s := range list {
		if !b.rules.Has(legacy.EnumsSortAsText) && b.enumOf(ElementOf(s.typ())) != nil {
			return s.typ(), true
		}
	}
	return value.Type{}, false
}

// checkLabels rejects a constant enum value, or array of them, that is not a label of its type.
func (b *binder) checkLabels(d value.Datum, t value.Type, at int) error {
	if b.rules.Has(legacy.EnumLabelsUnchecked) || d.IsNull() {
		return nil
	}
	if t.RowID() != 0 {
		return b.checkFieldLabels(d, t, at)
	}
	r, elems := b.enumOf(ElementOf(t)), []value.Datum{d}
	if r == nil {
		return nil
	}
	if t.Kind == value.Array {
		elems = value.ArrayElems(d)
	}
	for _, e := range elems {
		if _, err := b.castToEnum(expr.Const{D: e, T: textType}, r, at); err != nil {
			return err
		}
	}
	return nil
}

// asEnum coerces a literal or parameter to t, which is an enum or an array of enums. Such
// parameters are described to drivers as text, so constants of type text are coerced too. Other
// scalars are returned unchanged.
func (b *binder) asEnum(s scalar, t value.Type) (scalar, error) {
	s, err := b.coerceUntyped(s, value.Type{Kind: t.Kind, Elem: t.Elem})
	c, constant := s.expr.(expr.Const)
	if err == nil && !constant && s.typ() != t {
		err = b.needsLiteral(s)
	}
	if err != nil || !constant || !holdsText(c.T, t) {
		return s, err
	}
	return scalar{expr: expr.Const{D: c.D, T: t}, at: s.at}, b.checkLabels(c.D, t, s.at)
}

// castToEnumArray casts a text[] to an array of enums. An element that is not a label is an error
// (22P02).
func (b *binder) castToEnumArray(s scalar, t value.Type) (expr.Expr, error) {
	if !holdsText(s.typ(), t) {
		return nil, b.errorf(s.at, stateMismatch, "cannot convert %s[] to %s[]",
			b.typeText(s.typ().ElemType()), b.typeText(t.ElemType()))
	}
	s, err := b.asEnum(s, t)
	if err != nil || s.typ() == t {
		return s.expr, err
	}
	s, bind := b.share(s)
	typed := &expr.Coalesce{Args: []expr.Expr{s.expr}, T: t}
	return bind(unlessNull(b.rank(typed), typed)), b.countRepeat(s)
}

// holdsText reports whether values of type have can be reinterpreted as t, which is an enum or an
// array of enums.
func holdsText(have, t value.Type) bool {
	return have == t || have.Kind == t.Kind && have.Elem == t.Elem && !plan.HasEnum(have)
}

// unifyEnums coerces the constants in list to an enum type, if all other scalars have that type.
func (b *binder) unifyEnums(list []scalar) ([]scalar, error) {
	t, ok := b.enumAmong(list)
	if !ok {
		return list, nil
	}
	if i := slices.IndexFunc(list, func(s scalar) bool {
		_, constant := s.expr.(expr.Const)
		return !constant && s.typ() != t
	}); i >= 0 {
		return list, b.needsLiteral(list[i])
	}
	out := make([]scalar, len(list))
	for i, s := range list {
		var err error
		if out[i], err = b.asEnum(s, t); err != nil {
			return nil, err
		}
	}
	return out, nil
}

func isOrdering(op string) bool { return op == "<" || op == "<=" || op == ">" || op == ">=" }

func isEqualityOperator(op string) bool {
	return op == "=" || op == "<>" || op == "is_distinct" || op == "is_not_distinct"
}

// enumOperands prepares the operands of a comparison that involves enums.
func (b *binder) enumOperands(op string, args []scalar) ([]scalar, error) {
	if len(args) != 2 || !isOrdering(op) && !isEqualityOperator(op) {
		return args, nil
	}
	out := slices.Clone(args)
	if t, ok := b.enumAmong(args); ok {
		for i, s := range args {
			var err error
			if out[i], err = b.enumOperand(op, s, t); err != nil {
				return nil, err
			}
		}
		return out, nil
	}
	if !isOrdering(op) || !plan.HasEnum(args[0].typ()) && !plan.HasEnum(args[1].typ()) {
		return args, nil
	}
	records, t, err := b.unify(args, args[0].at)
	if err != nil {
		return nil, err
	}
	if !plan.HasEnum(t) {
		return nil, b.unsupported(args[0].at, "comparing rows with an enum to rows with a text is",
			"Cast the text to the enum.")
	}
	for i, e := range records {
		out[i] = scalar{expr: b.rank(e), at: args[i].at}
	}
	return out, nil
}

// enumOperand prepares one operand of a comparison in type t. Equality still compares the text
// values, so that it can use keys and indexes.
func (b *binder) enumOperand(op string, s scalar, t value.Type) (scalar, error) {
	typed, err := b.asEnum(s, t)
	if err != nil {
		return s, err
	}
	switch have := typed.typ(); {
	case !holdsText(have, t):
		return s, b.errorf(s.at, "42883", "operator does not exist: %s %s %s", b.typeText(t), op,
			b.typeText(have))
	case isEqualityOperator(op):
		return s, nil
	case have == t:
	case t.Kind == value.Array:
		return s, b.errorf(s.at, "42883", "operator does not exist: %s[] %s %s",
			b.typeText(t.ElemType()), op, have)
	default:
		if typed.expr, err = b.castToEnum(s.expr, b.enumOf(t), s.at); err != nil {
			return s, err
		}
	}
	return scalar{expr: b.rank(typed.expr), at: s.at}, nil
}

// enumQuantified prepares the operands of x op ANY (array) and x op ALL (array) if they are enums.
func (b *binder) enumQuantified(op string, x, array scalar) (_, _ scalar, err error) {
	t, ok := b.enumAmong([]scalar{x, array})
	if !ok || !isOrdering(op) && !isEqualityOperator(op) {
		return x, array, nil
	}
	if x, err = b.enumOperand(op, x, ElementOf(t)); err == nil {
		array, err = b.enumOperand(op, array, value.ArrayOf(ElementOf(t)))
	}
	return x, array, err
}

// enumFunction binds the functions whose result has the enum type of an argument. ok is false for
// other calls.
func (b *binder) enumFunction(at int, name string, args []scalar) (s scalar, ok bool, err error) {
	if b.rules.Has(legacy.EnumsSortAsText) ||
		!slices.ContainsFunc(args, func(s scalar) bool { return plan.HasEnum(s.typ()) }) {
		return s, false, nil
	}
	t, ok := b.enumAmong(args)
	single := ok && t.Kind != value.Array
	switch {
	case name == "greatest" || name == "least":
		if !single {
			return s, true, b.unsupported(at, name+" of arrays or rows with enums is", "Use CASE.")
		}
		s, err = b.extremeLabel(at, name, args, t)
		return s, true, err
	case ok && name == "width_bucket" && len(args) == 2:
		x, bounds, err := b.enumQuantified("<", args[0], args[1])
		if err == nil {
			s, err = b.applyBuiltin(at, name, []scalar{x, bounds})
		}
		return s, true, err
	case single && strings.HasPrefix(name, "enum_"):
		return b.enumRange(at, name, args, t)
	case ok && (strings.HasPrefix(name, "array_") ||
		selectsStrings(name, value.ArrayOf(textType))):
		s, err = b.applyBuiltin(at, name, args)
		if c, isCall := s.expr.(*expr.Call); isCall && c.T.Kind == value.Array && c.T.Elem == value.Text {
			s.expr = &expr.Call{Fn: c.Fn, Args: c.Args, T: value.ArrayOf(ElementOf(t))}
		}
		return s, true, err
	}
	return s, false, nil
}

// extremeLabel binds greatest and least over enums.
func (b *binder) extremeLabel(at int, name string, args []scalar, t value.Type) (scalar, error) {
	b.info.RanksEnums = true
	ranks := make([]scalar, len(args))
	for i, a := range args {
		var err error
		if ranks[i], err = b.enumOperand("<", a, t); err != nil {
			return scalar{}, err
		}
	}
	s, err := b.applyBuiltin(at, name, ranks)
	if err == nil {
		s.expr = b.unrank(s.expr, t)
	}
	return s, err
}

// enumRange binds enum_first, enum_last and enum_range. The boolean result is false for other
// calls.
func (b *binder) enumRange(at int, name string, args []scalar, t value.Type) (scalar, bool, error) {
	labels, list := b.labelList(b.enumOf(t)), value.ArrayOf(t)
	ends := []expr.Expr{
		expr.Const{D: value.NewInt4(1), T: int4Type}, libraryCall("cardinality", int4Type, labels),
	}
	s := scalar{at: at}
	switch {
	case name == "enum_first" && len(args) == 1:
		s.expr = b.unrank(ends[0], t)
	case name == "enum_last" && len(args) == 1:
		s.expr = b.unrank(ends[1], t)
	case name == "enum_range" && len(args) == 1:
		s.expr = &expr.Coalesce{Args: []expr.Expr{labels}, T: list}
	case name == "enum_range" && len(args) == 2:
		for i, a := range args {
			rank, err := b.enumOperand("<", a, t)
			if err != nil {
				return s, true, err
			}
			ends[i] = &expr.Coalesce{Args: []expr.Expr{rank.expr, ends[i]}, T: int4Type}
		}
		s.expr = libraryCall("[:]", list, labels, ends[0], ends[1])
	}
	if s.expr != nil {
		b.noteListed(b.enumOf(t))
	}
	return s, s.expr != nil, nil
}
