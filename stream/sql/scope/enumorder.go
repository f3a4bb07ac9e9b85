package scope

import (
	"slices"
	"strings"

	"weir/internal/invariant"
	"weir/stream/expr"
	"weir/stream/fn/library"
	"weir/stream/fn/texts"
	"weir/stream/plan"
	"weir/stream/value"
)

// Enum values are stored as text. With the feature EnumOrder, expressions keep their enum type, and
// comparisons use the rank of a value, which is the position of its label. Package order does the
// same for sorts.

// Rank returns an expression that comparisons order as SQL orders e.
func (b *Binder) Rank(e expr.Expr) expr.Expr {
	t := e.Type()
	if t.Kind == value.Record && plan.HasRank(t) {
		return b.recordRank(e)
	}
	if plan.HasSortKey(t) {
		return b.sortKey(e)
	}
	b.RanksEnums = b.RanksEnums || b.sorting && plan.HasEnum(t)
	r := b.enumOf(ElementOf(t))
	switch {
	case r == nil:
		return e
	case t.Kind == value.Array:
		return &expr.Call{
			Fn: texts.EnumRanks, Args: []expr.Expr{e, b.labelList(r)}, T: value.ArrayOf(Int4Type),
		}
	}
	return libraryCall("array_position", Int4Type, b.labelList(r), e)
}

// recordRank returns a record of the ranks of the fields of e, which is NULL if e is.
func (b *Binder) recordRank(e expr.Expr) expr.Expr {
	fields := e.Type().RecordFields()
	row := &expr.Row{}
	for i := range fields {
		b.PayExpr(e)
		row.Args = append(row.Args, b.Rank(expr.NewField(e, i)))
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

// Unrank is the inverse of Rank for an enum or a type with a sort key.
func (b *Binder) Unrank(rank expr.Expr, t value.Type) expr.Expr {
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
func (b *Binder) enumAmong(list []Scalar) (value.Type, bool) {
	for _, s := range list {
		if b.Options.EnumOrder && b.enumOf(ElementOf(s.Type())) != nil {
			return s.Type(), true
		}
	}
	return value.Type{}, false
}

// checkLabels rejects a constant enum value, or array of them, that is not a label of its type.
func (b *Binder) checkLabels(d value.Datum, t value.Type, at int) error {
	if !b.Options.EnumOrder || d.IsNull() {
		return nil
	}
	r, elems := b.enumOf(ElementOf(t)), []value.Datum{d}
	if r == nil {
		return nil
	}
	if t.Kind == value.Array {
		elems = value.ArrayElems(d)
	}
	for _, e := range elems {
		if _, err := b.castToEnum(expr.Const{D: e, T: TextType}, r, at); err != nil {
			return err
		}
	}
	return nil
}

// asEnum coerces a literal or parameter to t, which is an enum or an array of enums. Such
// parameters are described to drivers as text, so constants of type text are coerced too. Other
// scalars are returned unchanged.
func (b *Binder) asEnum(s Scalar, t value.Type) (Scalar, error) {
	s, err := b.CoerceUntyped(s, value.Type{Kind: t.Kind, Elem: t.Elem})
	c, constant := s.Expr.(expr.Const)
	if err != nil || !constant || !holdsText(c.T, t) {
		return s, err
	}
	return Scalar{Expr: expr.Const{D: c.D, T: t}, At: s.At}, b.checkLabels(c.D, t, s.At)
}

// castToEnumArray casts a text[] to an array of enums. An element that is not a label is an error
// (22P02).
func (b *Binder) castToEnumArray(s Scalar, t value.Type) (expr.Expr, error) {
	if !holdsText(s.Type(), t) {
		return nil, b.Errorf(s.At, StateMismatch, "cannot convert %s[] to %s[]",
			b.TypeText(s.Type().ElemType()), b.TypeText(t.ElemType()))
	}
	s, err := b.asEnum(s, t)
	if err != nil || s.Type() == t {
		return s.Expr, err
	}
	s, bind := b.Share(s)
	typed := &expr.Coalesce{Args: []expr.Expr{s.Expr}, T: t}
	return bind(UnlessNull(b.Rank(typed), typed)), b.CountRepeat(s)
}

// holdsText reports whether values of type have can be reinterpreted as t, which is an enum or an
// array of enums.
func holdsText(have, t value.Type) bool {
	return have == t || have.Kind == t.Kind && have.Elem == t.Elem && !plan.HasEnum(have)
}

// unifyEnums coerces the constants in list to an enum type, if all other scalars have that type.
func (b *Binder) unifyEnums(list []Scalar) ([]Scalar, error) {
	t, ok := b.enumAmong(list)
	if !ok || slices.ContainsFunc(list, func(s Scalar) bool {
		_, constant := s.Expr.(expr.Const)
		return !constant && s.Type() != t
	}) {
		return list, nil
	}
	out := make([]Scalar, len(list))
	for i, s := range list {
		var err error
		if out[i], err = b.asEnum(s, t); err != nil {
			return nil, err
		}
	}
	return out, nil
}

func isOrdering(op string) bool { return op == "<" || op == "<=" || op == ">" || op == ">=" }

func isEquality(op string) bool {
	return op == "=" || op == "<>" || op == "is_distinct" || op == "is_not_distinct"
}

// enumOperands prepares the operands of a comparison that involves enums.
func (b *Binder) enumOperands(op string, args []Scalar) ([]Scalar, error) {
	if len(args) != 2 || !isOrdering(op) && !isEquality(op) {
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
	if !isOrdering(op) || !plan.HasEnum(args[0].Type()) && !plan.HasEnum(args[1].Type()) {
		return args, nil
	}
	records, t, err := b.Unify(args, args[0].At)
	if err != nil {
		return nil, err
	}
	if !plan.HasEnum(t) {
		return nil, b.Unsupported(args[0].At, "comparing rows with an enum to rows with a text is",
			"Cast the text to the enum.")
	}
	for i, e := range records {
		out[i] = Scalar{Expr: b.Rank(e), At: args[i].At}
	}
	return out, nil
}

// enumOperand prepares one operand of a comparison in type t. Equality still compares the text
// values, so that it can use keys and indexes.
func (b *Binder) enumOperand(op string, s Scalar, t value.Type) (Scalar, error) {
	typed, err := b.asEnum(s, t)
	if err != nil {
		return s, err
	}
	switch have := typed.Type(); {
	case !holdsText(have, t):
		return s, b.Errorf(s.At, "42883", "operator does not exist: %s %s %s", b.TypeText(t), op,
			b.TypeText(have))
	case isEquality(op):
		return s, nil
	case have == t:
	case t.Kind == value.Array:
		return s, b.Errorf(s.At, "42883", "operator does not exist: %s[] %s %s",
			b.TypeText(t.ElemType()), op, have)
	default:
		if typed.Expr, err = b.castToEnum(s.Expr, b.enumOf(t), s.At); err != nil {
			return s, err
		}
	}
	return Scalar{Expr: b.Rank(typed.Expr), At: s.At}, nil
}

// EnumQuantified prepares the operands of x op ANY (array) and x op ALL (array) if they are enums.
func (b *Binder) EnumQuantified(op string, x, array Scalar) (_, _ Scalar, err error) {
	t, ok := b.enumAmong([]Scalar{x, array})
	if !ok || !isOrdering(op) && !isEquality(op) {
		return x, array, nil
	}
	if x, err = b.enumOperand(op, x, ElementOf(t)); err == nil {
		array, err = b.enumOperand(op, array, value.ArrayOf(ElementOf(t)))
	}
	return x, array, err
}

// enumFunction binds the functions whose result has the enum type of an argument. ok is false for
// other calls.
func (b *Binder) enumFunction(at int, name string, args []Scalar) (s Scalar, ok bool, err error) {
	if !b.Options.EnumOrder ||
		!slices.ContainsFunc(args, func(s Scalar) bool { return plan.HasEnum(s.Type()) }) {
		return s, false, nil
	}
	t, ok := b.enumAmong(args)
	single := ok && t.Kind != value.Array
	switch {
	case name == "greatest" || name == "least":
		if !single {
			return s, true, b.Unsupported(at, name+" of arrays or rows with enums is", "Use CASE.")
		}
		s, err = b.extremeLabel(at, name, args, t)
		return s, true, err
	case ok && name == "width_bucket" && len(args) == 2:
		x, bounds, err := b.EnumQuantified("<", args[0], args[1])
		if err == nil {
			s, err = b.applyBuiltin(at, name, []Scalar{x, bounds})
		}
		return s, true, err
	case single && strings.HasPrefix(name, "enum_"):
		return b.enumRange(at, name, args, t)
	case ok && (strings.HasPrefix(name, "array_") ||
		selectsStrings(name, value.ArrayOf(TextType))):
		s, err = b.applyBuiltin(at, name, args)
		if c, isCall := s.Expr.(*expr.Call); isCall && c.T.Kind == value.Array && c.T.Elem == value.Text {
			s.Expr = &expr.Call{Fn: c.Fn, Args: c.Args, T: value.ArrayOf(ElementOf(t))}
		}
		return s, true, err
	}
	return s, false, nil
}

// extremeLabel binds greatest and least over enums.
func (b *Binder) extremeLabel(at int, name string, args []Scalar, t value.Type) (Scalar, error) {
	b.RanksEnums = true
	ranks := make([]Scalar, len(args))
	for i, a := range args {
		var err error
		if ranks[i], err = b.enumOperand("<", a, t); err != nil {
			return Scalar{}, err
		}
	}
	s, err := b.applyBuiltin(at, name, ranks)
	if err == nil {
		s.Expr = b.Unrank(s.Expr, t)
	}
	return s, err
}

// enumRange binds enum_first, enum_last and enum_range. The boolean result is false for other
// calls.
func (b *Binder) enumRange(at int, name string, args []Scalar, t value.Type) (Scalar, bool, error) {
	labels, list := b.labelList(b.enumOf(t)), value.ArrayOf(t)
	ends := []expr.Expr{
		expr.Const{D: value.NewInt4(1), T: Int4Type}, libraryCall("cardinality", Int4Type, labels),
	}
	s := Scalar{At: at}
	switch {
	case name == "enum_first" && len(args) == 1:
		s.Expr = b.Unrank(ends[0], t)
	case name == "enum_last" && len(args) == 1:
		s.Expr = b.Unrank(ends[1], t)
	case name == "enum_range" && len(args) == 1:
		s.Expr = &expr.Coalesce{Args: []expr.Expr{labels}, T: list}
	case name == "enum_range" && len(args) == 2:
		for i, a := range args {
			rank, err := b.enumOperand("<", a, t)
			if err != nil {
				return s, true, err
			}
			ends[i] = &expr.Coalesce{Args: []expr.Expr{rank.Expr, ends[i]}, T: Int4Type}
		}
		s.Expr = libraryCall("[:]", list, labels, ends[0], ends[1])
	}
	if s.Expr != nil {
		b.noteListed(b.enumOf(t))
	}
	return s, s.Expr != nil, nil
}
