package scope

import (
	"slices"
	"strings"

	"weir/stream/expr"
	"weir/stream/fn"
	"weir/stream/fn/texts"
	"weir/stream/value"
)

// PostgreSQL stores the trailing spaces of a char value, and ignores them in comparisons and casts
// to text. Weir removes them, so that operators need no special case, and with the feature
// ExactValues restores them wherever they can be seen (see padding.go). This file keeps the types
// char(n), bpchar and varchar through the constructs that combine values.

// WithElement returns t, or the array type t, with elem in place of its element type.
func WithElement(t, elem value.Type) value.Type {
	if t.Kind == value.Array {
		return value.ArrayOf(elem)
	}
	return elem
}

// Relabel gives e the type t, which has the same representation.
func Relabel(e expr.Expr, t value.Type) expr.Expr {
	if c, ok := e.(expr.Const); ok {
		return expr.Const{D: c.D, T: t}
	}
	if e.Type() == t {
		return e
	}
	return &expr.Coalesce{Args: []expr.Expr{e}, T: t}
}

// CharCall applies one of the casts in package texts to e. The result has type t.
func CharCall(name string, e expr.Expr, t value.Type) expr.Expr {
	return &expr.Call{Fn: texts.CharFunc(name, e.Type()), Args: []expr.Expr{e}, T: t}
}

// charOperand returns the operand of e if e is the named cast, and nil otherwise.
func charOperand(name string, e expr.Expr) expr.Expr {
	if c, ok := e.(*expr.Call); ok && len(c.Args) == 1 && c.T.HasChar() &&
		c.Fn == texts.CharFunc(name, c.T) {
		return c.Args[0]
	}
	return nil
}

// castToChar casts s to t, which is bpchar or an array of it. The operand stays in the expression
// unless it is a constant without trailing spaces.
func (b *Binder) castToChar(s Scalar, t value.Type, explicit bool) (expr.Expr, error) {
	if have := s.Type(); have.Kind == t.Kind && ElementOf(have).IsChar() {
		return &expr.Coalesce{Args: []expr.Expr{s.Expr}, T: t}, nil
	}
	plain := WithElement(t, TextType)
	s, err := b.CoerceUntyped(s, plain)
	if err != nil {
		return nil, err
	}
	e, err := b.CastTo(s, plain, explicit)
	if err != nil {
		return nil, err
	}
	trimmed := CharCall(texts.TrimChar, e, t)
	if c, ok := e.(expr.Const); ok {
		if d, ok := b.ConstantOf(trimmed); ok && d.S == c.D.S {
			return expr.Const{D: d, T: t}, nil
		}
	}
	return trimmed, nil
}

// beforeCast prepares a value that contains char for a cast to t, which is not a declared type.
func (b *Binder) beforeCast(s Scalar, t value.Type) Scalar {
	switch have := s.Type(); {
	case !b.Options.ExactValues || !have.HasChar():
	case t.Kind == value.Text && have.Kind != value.Text, t.Kind == value.Bytea:
		s = Scalar{Expr: b.withSpaces(s.Expr), At: s.At}
	case have.HasUnboundedChar() && !t.HasChar():
		if d, ok := b.ConstantOf(s.Expr); ok { // keys and indexes need a constant
			s.Expr = expr.Const{D: d, T: have}
		}
	}
	return s
}

// charType returns the type that PostgreSQL gives to a list of strings, or of arrays of them, if
// that is not text. The first typed scalar decides, unless the one at index first has a type.
func (b *Binder) charType(list []Scalar, first int) (elem value.Type, ok bool) {
	if !b.Options.ExactValues || len(list) == 0 {
		return elem, false
	}
	if list[first].Untyped() {
		if first = slices.IndexFunc(list, func(s Scalar) bool { return !s.Untyped() }); first < 0 {
			return elem, false
		}
	}
	elem = ElementOf(list[first].Type())
	lead := Scalar{Expr: expr.Const{T: elem}, Varchar: list[first].Varchar}
	if !elem.IsChar() && !lead.IsVarchar() {
		return elem, false
	}
	same := elem != TextType
	for _, s := range list {
		t := ElementOf(s.Type())
		if !s.Untyped() && (!collatable(t) || t.Collation() > 0) {
			return elem, false
		}
		same = same && (t == elem || s.Untyped() && !isUntypedValue(s))
	}
	switch {
	case same:
		return elem, true
	case elem.IsChar():
		return value.UnboundedChar(), true
	}
	return value.UnboundedVarchar(), true
}

// asChars coerces s to a type that charType has chosen, or to an array of it.
func (b *Binder) asChars(s Scalar, t value.Type) (Scalar, error) {
	if ElementOf(t) == value.UnboundedChar() {
		e, err := b.CoerceImplicit(s, t)
		return Scalar{Expr: e, At: s.At}, err
	}
	s, err := b.CoerceUntyped(s, WithElement(t, TextType))
	if err != nil {
		return s, err
	}
	return Scalar{Expr: Relabel(s.Expr, t), At: s.At}, nil
}

// unifyChars coerces the branches of a CASE, COALESCE or UNION to their charType, if they have one.
func (b *Binder) unifyChars(list []Scalar, first int) (out []Scalar, err error) {
	elem, ok := b.charType(list, first)
	if !ok {
		return list, nil
	}
	t := list[slices.IndexFunc(list, func(s Scalar) bool { return !s.Untyped() })].Type()
	if slices.ContainsFunc(list, func(s Scalar) bool {
		return !s.Untyped() && s.Type().Kind != t.Kind
	}) {
		return list, nil
	}
	out = make([]Scalar, len(list))
	for i := 0; i < len(list) && err == nil; i++ {
		out[i], err = b.asChars(list[i], WithElement(t, elem))
	}
	return out, err
}

// withCharFields returns t, the common type of some types, with bpchar wherever it has text in
// place of their char. PostgreSQL does not convert the fields of rows, so they keep their spaces.
func (b *Binder) withCharFields(t value.Type, types []value.Type) (value.Type, error) {
	if !slices.ContainsFunc(types, value.Type.HasChar) {
		return t, nil
	}
	if t.Kind != value.Record {
		if !t.HasChar() {
			t = WithElement(t, value.UnboundedChar())
		}
		return t, nil
	}
	fields := t.RecordFields()
	b.Pay(ColumnTicks * len(fields) * len(types))
	sources := make([][]value.Type, len(fields))
	for _, u := range types {
		if u.Kind == value.Record {
			for i, f := range u.RecordFields() {
				sources[i] = append(sources[i], f.Type)
			}
		}
	}
	for i, f := range fields {
		var err error
		if fields[i].Type, err = b.withCharFields(f.Type, sources[i]); err != nil {
			return t, err
		}
	}
	t, err := value.RecordOf(fields)
	if err != nil {
		return t, err
	}
	return t, nil
}

// selectsStrings reports whether the named function returns only strings that occur in its
// arguments, or an array of them.
func selectsStrings(name string, result value.Type) bool {
	if name == "||" {
		return result.Elem == value.Text
	}
	return ElementOf(result).Kind == value.Text && (strings.HasPrefix(name, "[") ||
		slices.Contains([]string{
			"greatest", "least", "ARRAY[]", "ARRAY[][]", "array_append", "array_prepend", "array_cat",
			"array_remove", "array_replace", "array_fill", "trim_array",
		}, name))
}

// charFunction binds a call for which selectsStrings holds, if its strings have a charType. id,
// casts and result are those of overload resolution.
func (b *Binder) charFunction(
	at int, name string, args []Scalar, id fn.Func, casts []value.Type, result value.Type,
) (_ Scalar, ok bool, err error) {
	if !b.Options.ExactValues || !selectsStrings(name, result) {
		return Scalar{}, false, nil
	}
	var sources []Scalar
	for i, s := range args {
		if ElementOf(casts[i]).Kind == value.Text && (i == 0 || name != "array_remove") {
			sources = append(sources, s)
		}
	}
	elem, ok := b.charType(sources, 0)
	if !ok || !elem.IsChar() && slices.ContainsFunc(args, func(s Scalar) bool {
		return s.Type().HasChar()
	}) {
		return Scalar{}, false, nil
	}
	call := &expr.Call{Fn: b.Variant(id, casts...), T: WithElement(result, elem)}
	for i, s := range args {
		switch {
		case ElementOf(casts[i]).Kind != value.Text:
			s.Expr, err = b.CoerceImplicit(s, casts[i])
		case name == "array_remove" && i > 0 && elem.IsChar():
			s, err = b.asChars(s, value.UnboundedChar())
		default:
			s, err = b.asChars(s, WithElement(casts[i], elem))
		}
		if err != nil {
			return Scalar{}, true, err
		}
		call.Args = append(call.Args, s.Expr)
	}
	return Scalar{Expr: call, At: at}, true, nil
}

// KeepVarchar gives the result of a cast to varchar that type, for use as a column of a subquery.
func (b *Binder) KeepVarchar(s Scalar) Scalar {
	if s.Varchar && b.Options.ExactValues && ElementOf(s.Type()) == TextType {
		s.Expr = Relabel(s.Expr, WithElement(s.Type(), value.UnboundedVarchar()))
	}
	return s
}

// PadChars restores the trailing spaces of char arguments for the functions that see them in
// PostgreSQL.
func (b *Binder) PadChars(name string, args []Scalar) ([]Scalar, error) {
	if !b.Options.ExactValues {
		return args, nil
	}
	from, to := 0, 0
	switch name {
	case "~~", "!~~", "~~*", "!~~*", "like", "not_like", "ilike", "not_ilike", "~", "!~", "~*", "!~*",
		"octet_length", "array_to_string":
		to = min(1, len(args))
	case "concat":
		to = len(args)
	case "concat_ws", "format":
		from, to = 1, len(args)
	case "quote_literal", "quote_nullable": // a single char is cast to text
		if len(args) == 1 && !args[0].Type().IsChar() {
			to = 1
		}
	case "to_jsonb":
		return b.padUnbounded(args), nil
	}
	for i := from; i < to; i++ {
		s := args[i]
		if !s.Type().HasChar() {
			continue
		}
		args = slices.Clone(args)
		n, _ := s.Type().Length()
		if n == 0 {
			args[i] = Scalar{Expr: b.withSpaces(s.Expr), At: s.At}
			continue
		}
		var err error
		length := Scalar{Expr: expr.Const{D: value.NewInt4(int32(n)), T: Int4Type}}
		if args[i], err = b.Apply(s.At, "rpad", s, length); err != nil {
			return nil, err
		}
	}
	return args, nil
}

// withSpaces is like Padded, but returns a string as text and an array as text[].
func (b *Binder) withSpaces(e expr.Expr) expr.Expr {
	if e = b.Padded(e); e.Type().Kind == value.Record {
		return e
	}
	return Relabel(e, WithElement(e.Type(), TextType))
}

// padUnbounded restores the trailing spaces of bpchar arguments for the JSON functions, which pad a
// char(n) themselves.
func (b *Binder) padUnbounded(args []Scalar) []Scalar {
	out := slices.Clone(args)
	for i, s := range args {
		if s.Type().HasUnboundedChar() {
			out[i] = Scalar{Expr: b.withSpaces(s.Expr), At: s.At}
		}
	}
	return out
}
