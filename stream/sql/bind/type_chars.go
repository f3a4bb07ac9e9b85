package bind

import (
	"slices"
	"strings"

	"weir/protocol/legacy"
	"weir/stream/expr"
	"weir/stream/fn"
	"weir/stream/fn/texts"
	"weir/stream/value"
)

// PostgreSQL stores the trailing spaces of a char value, and ignores them in comparisons and casts
// to text. Weir removes them, so that operators need no special case, and restores them wherever
// they can be seen (see type_padding.go). This file keeps the types char(n), bpchar and varchar
// through the constructs that combine values.

// withElement returns t, or the array type t, with elem in place of its element type.
func withElement(t, elem value.Type) value.Type {
	if t.Kind == value.Array {
		return value.ArrayOf(elem)
	}
	return elem
}

// relabel gives e the type t, which has the same representation.
func relabel(e expr.Expr, t value.Type) expr.Expr {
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
func (b *binder) castToChar(s scalar, t value.Type, explicit bool) (expr.Expr, error) {
	if have := s.typ(); have.Kind == t.Kind && ElementOf(have).IsChar() {
		return &expr.Coalesce{Args: []expr.Expr{s.expr}, T: t}, nil
	}
	plain := withElement(t, textType)
	s, err := b.coerceUntyped(s, plain)
	if err != nil {
		return nil, err
	}
	e, err := b.castTo(s, plain, explicit)
	if err != nil {
		return nil, err
	}
	trimmed := CharCall(texts.TrimChar, e, t)
	if c, ok := e.(expr.Const); ok {
		if d, ok := b.constantOf(trimmed); ok && d.S == c.D.S {
			return expr.Const{D: d, T: t}, nil
		}
	}
	return trimmed, nil
}

// beforeCast prepares a value that contains char for a cast to t, which is not a declared type.
func (b *binder) beforeCast(s scalar, t value.Type) scalar {
	switch have := s.typ(); {
	case b.rules.Has(legacy.CharLosesPadding) || !have.HasChar():
	case t.Kind == value.Text && have.Kind != value.Text, t.Kind == value.Bytea:
		s = scalar{expr: b.withSpaces(s.expr), at: s.at}
	case have.HasUnboundedChar() && !t.HasChar():
		if d, ok := b.constantOf(s.expr); ok { // keys and indexes need a constant
			s.expr = expr.Const{D: d, T: have}
		}
	}
	return s
}

// charType returns the type that PostgreSQL gives to a list of strings, or of arrays of them, if
// that is not text. The first typed scalar decides, unless the one at index first has a type.
func (b *binder) charType(list []scalar, first int) (elem value.Type, ok bool) {
	if b.rules.Has(legacy.CharBecomesText) || len(list) == 0 {
		return elem, false
	}
	if list[first].untyped() {
		if first = slices.IndexFunc(list, func(s scalar) bool { return !s.untyped() }); first < 0 {
			return elem, false
		}
	}
	elem = ElementOf(list[first].typ())
	lead := scalar{expr: expr.Const{T: elem}, varchar: list[first].varchar}
	if !elem.IsChar() && !lead.isVarchar() {
		return elem, false
	}
	same := elem != textType
	for _, s := range list {
		t := ElementOf(s.typ())
		if !s.untyped() && (!collatable(t) || t.Collation() > 0) {
			return elem, false
		}
		same = same && (t == elem || s.untyped() && !isUntypedValue(s))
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
func (b *binder) asChars(s scalar, t value.Type) (scalar, error) {
	if ElementOf(t) == value.UnboundedChar() {
		e, err := b.coerceImplicit(s, t)
		return scalar{expr: e, at: s.at}, err
	}
	s, err := b.coerceUntyped(s, withElement(t, textType))
	if err != nil {
		return s, err
	}
	return scalar{expr: relabel(s.expr, t), at: s.at}, nil
}

// unifyChars coerces the branches of a CASE, COALESCE or UNION to their charType, if they have one.
func (b *binder) unifyChars(list []scalar, first int) (out []scalar, err error) {
	elem, ok := b.charType(list, first)
	if !ok {
		return list, nil
	}
	t := list[slices.IndexFunc(list, func(s scalar) bool { return !s.untyped() })].typ()
	if slices.ContainsFunc(list, func(s scalar) bool {
		return !s.untyped() && s.typ().Kind != t.Kind
	}) {
		return list, nil
	}
	out = make([]scalar, len(list))
	for i := 0; i < len(list) && err == nil; i++ {
		out[i], err = b.asChars(list[i], withElement(t, elem))
	}
	return out, err
}

// withCharFields returns t, the common type of some types, with bpchar wherever it has text in
// place of their char. PostgreSQL does not convert the fields of rows, so they keep their spaces.
func (b *binder) withCharFields(t value.Type, types []value.Type) (value.Type, error) {
	if !slices.ContainsFunc(types, value.Type.HasChar) {
		return t, nil
	}
	if t.RowID() != 0 {
		return t, nil
	}
	if !t.HoldsRows() {
		if !t.HasChar() {
			t = withElement(t, value.UnboundedChar())
		}
		return t, nil
	}
	fields := t.RecordFields()
	b.Pay(columnTicks * len(fields) * len(types))
	sources := make([][]value.Type, len(fields))
	for _, u := range types {
		if u.HoldsRows() {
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
	row, err := value.RecordOf(fields)
	if err != nil {
		return t, err
	}
	return withElement(t, row), nil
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
func (b *binder) charFunction(
	at int, name string, args []scalar, id fn.Func, casts []value.Type, result value.Type,
) (_ scalar, ok bool, err error) {
	if b.rules.Has(legacy.CharBecomesText) || !selectsStrings(name, result) {
		return scalar{}, false, nil
	}
	var sources []scalar
	for i, s := range args {
		if ElementOf(casts[i]).Kind == value.Text && (i == 0 || name != "array_remove") {
			sources = append(sources, s)
		}
	}
	elem, ok := b.charType(sources, 0)
	if !ok || !elem.IsChar() && slices.ContainsFunc(args, func(s scalar) bool {
		return s.typ().HasChar()
	}) {
		return scalar{}, false, nil
	}
	call := &expr.Call{Fn: b.variant(id, casts...), T: withElement(result, elem)}
	for i, s := range args {
		switch {
		case ElementOf(casts[i]).Kind != value.Text:
			s.expr, err = b.coerceImplicit(s, casts[i])
		case name == "array_remove" && i > 0 && elem.IsChar():
			s, err = b.asChars(s, value.UnboundedChar())
		default:
			s, err = b.asChars(s, withElement(casts[i], elem))
		}
		if err != nil {
			return scalar{}, true, err
		}
		call.Args = append(call.Args, s.expr)
	}
	return scalar{expr: call, at: at}, true, nil
}

// keepVarchar gives the result of a cast to varchar that type, for use as a column of a subquery.
func (b *binder) keepVarchar(s scalar) scalar {
	if s.varchar && !b.rules.Has(legacy.VarcharBecomesText) && ElementOf(s.typ()) == textType {
		s.expr = relabel(s.expr, withElement(s.typ(), value.UnboundedVarchar()))
	}
	return s
}

// padChars restores the trailing spaces of char arguments for the functions that see them in
// PostgreSQL.
func (b *binder) padChars(name string, args []scalar) ([]scalar, error) {
	if b.rules.Has(legacy.CharLosesPadding) {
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
		if len(args) == 1 && !args[0].typ().IsChar() {
			to = 1
		}
	case "to_jsonb":
		return b.padUnbounded(args), nil
	}
	for i := from; i < to; i++ {
		s := args[i]
		if !s.typ().HasChar() {
			continue
		}
		args = slices.Clone(args)
		n, _ := s.typ().Length()
		if n == 0 {
			args[i] = scalar{expr: b.withSpaces(s.expr), at: s.at}
			continue
		}
		var err error
		length := scalar{expr: expr.Const{D: value.NewInt4(int32(n)), T: int4Type}}
		if args[i], err = b.apply(s.at, "rpad", s, length); err != nil {
			return nil, err
		}
	}
	return args, nil
}

// withSpaces is like Padded, but returns a string as text and an array as text[].
func (b *binder) withSpaces(e expr.Expr) expr.Expr {
	if e = b.padded(e); e.Type().HoldsRows() {
		return e
	}
	return relabel(e, withElement(e.Type(), textType))
}

// padUnbounded restores the trailing spaces of bpchar arguments for the JSON functions, which pad a
// char(n) themselves.
func (b *binder) padUnbounded(args []scalar) []scalar {
	out := slices.Clone(args)
	for i, s := range args {
		if s.typ().HasUnboundedChar() {
			out[i] = scalar{expr: b.withSpaces(s.expr), at: s.at}
		}
	}
	return out
}

// checkCollatedChar rejects COLLATE on a char value, which makes it a text, except for sorting.
func (b *binder) checkCollatedChar(s scalar, at int, clause string) error {
	if !s.typ().HasChar() || clause == "ORDER BY" {
		return nil
	}
	return b.refuseMisread(legacy.CollateLosesPadding, at, "COLLATE on a char value is",
		"Cast it to text first, which drops its trailing spaces.")
}
