package scope

import (
	"slices"
	"strings"

	"weir/stream/expr"
	"weir/stream/fn"
	"weir/stream/fn/library"
	"weir/stream/plan"
	"weir/stream/texttype"
	"weir/stream/value"
)

// Scalar is a bound expression. A string literal, NULL, or a parameter whose type is not yet known
// is untyped: its Expr is a Const with a type of kind Null, and its context coerces it to a type.
type Scalar struct {
	Expr  expr.Expr
	Param int // 1-based number of an untyped parameter, or 0
	At    int // byte offset in the statement text

	// Literal is the source text of a non-integer number. A cast to a float uses it, because a float
	// can represent digits that the numeric has lost.
	Literal string

	IsDefault bool // the keyword DEFAULT in a VALUES list of INSERT

	// Varchar marks a text, or an array of texts, that is the result of a cast to varchar.
	Varchar bool
	// DefaultCollation marks a text with an explicit COLLATE "default", which its type cannot show.
	DefaultCollation bool
	// TextParam marks a parameter of type text or text[], which drivers declare as varchar or leave to
	// be inferred.
	TextParam bool

	// Fields holds the fields of a row constructor or a whole-row reference to a FROM item.
	Fields []Scalar
}

func (s Scalar) Type() value.Type { return s.Expr.Type() }
func (s Scalar) Untyped() bool    { return s.Expr.Type().Kind == value.Null }

var (
	BoolType = value.Type{Kind: value.Bool}
	TextType = value.Type{Kind: value.Text}
	Int8Type = value.Type{Kind: value.Int8}
	Int4Type = value.Type{Kind: value.Int4}
	NoType   = value.Type{}
)

// CoerceUntyped coerces an untyped scalar to t. A literal is parsed by the type's input function,
// and NULL and parameters simply take the type. Typed scalars are returned unchanged.
func (b *Binder) CoerceUntyped(s Scalar, t value.Type) (Scalar, error) {
	if !s.Untyped() {
		return s, nil
	}
	if ElementOf(t) == value.UnboundedChar() {
		e, err := b.castToChar(s, t, true)
		return Scalar{Expr: e, At: s.At}, err
	}
	if t.Declared() && !(s.Param > 0 && t.Read()) {
		return b.coerceDeclared(s, t, true)
	}
	if s.Param > 0 {
		e, err := b.typedParam(s.Param, t, s.At)
		if err == nil && b.Options.EnumOrder && plan.HasEnum(t) { // the parameter itself is a text[]
			return b.asEnum(Scalar{Expr: e, At: s.At}, t)
		}
		return Scalar{Expr: e, At: s.At}, err
	}
	c, ok := s.Expr.(expr.Const)
	if !ok || c.D.IsNull() {
		return Scalar{Expr: expr.Const{T: t}, At: s.At}, nil
	}
	if t.Kind == value.Text {
		return Scalar{Expr: expr.Const{D: c.D, T: t}, At: s.At}, nil
	}
	d, err := b.literal(c.D.S, t, s.At)
	if err != nil {
		return Scalar{}, b.At(s.At, err)
	}
	return Scalar{Expr: expr.Const{D: d, T: t}, At: s.At}, b.checkLabels(d, t, s.At)
}

// literal parses a literal of type t. A jsonb literal may contain numbers that do not fit a
// numeric.
func (b *Binder) literal(text string, t value.Type, at int) (value.Datum, error) {
	if b.readsLocally(t) {
		return b.localLiteral(text, t, at)
	}
	if b.Options.LargeValues && t.Kind == value.Text { // it is only validated
		b.Pay(ExprTicks + len(text)/textBytesPerTick)
		return ParseDatum(text, t)
	}
	b.Pay(ExprTicks + len(text))
	if b.Options.Former {
		return ParseDatum(text, t)
	}
	if err := b.checkArrayLiteral(text, t); err != nil {
		return value.Datum{}, err
	}
	parse := value.ParseWide
	if b.Options.ExactValues {
		parse = value.ParseExact
	}
	d, err := parse(text, t)
	b.Pay(len(d.S)) // jsonb expands numbers with exponents
	if err != nil {
		return value.Datum{}, err
	}
	return d, nil
}

// textBytesPerTick is the number of bytes of a text literal that cost one tick.
const textBytesPerTick = 16

// checkArrayLiteral refuses an array with more elements than the protocol version can store.
func (b *Binder) checkArrayLiteral(text string, t value.Type) *value.Error {
	return value.CheckArrayInput(text, t, fn.LimitsFor(b.Options.LargeValues).MaxArray())
}

// ParseDatum parses a literal with the input function of t.
func ParseDatum(text string, t value.Type) (value.Datum, error) {
	d, err := value.Parse(text, t)
	if err != nil {
		return value.Datum{}, err
	}
	return d, nil
}

// CoerceImplicit coerces s to the type that overload resolution or a common type requires.
func (b *Binder) CoerceImplicit(s Scalar, t value.Type) (expr.Expr, error) {
	if s.Untyped() {
		s, err := b.CoerceUntyped(s, t)
		return s.Expr, err
	}
	return b.CastTo(s, t, true)
}

// CoerceAssign coerces s to the type of the column that it is stored in, by an assignment cast.
func (b *Binder) CoerceAssign(s Scalar, t value.Type) (expr.Expr, error) {
	if c, ok := s.Expr.(expr.Const); ok && c.T == TextType && b.enumOf(t) != nil {
		// Enum parameters are described to drivers as text, so they arrive as text constants.
		return b.castToEnum(c, b.enumOf(t), s.At)
	}
	if s.Untyped() && t.Declared() && !(s.Param > 0 && t.Read()) && t != value.UnboundedChar() {
		s, err := b.coerceDeclared(s, t, false)
		return s.Expr, err
	}
	if s.Untyped() {
		s, err := b.CoerceUntyped(s, t)
		return s.Expr, err
	}
	return b.CastTo(b.NetworkText(s, t), t, false)
}

// coerceDeclared coerces an untyped scalar to a declared type: one with a type modifier, an enum or
// a text-backed type.
func (b *Binder) coerceDeclared(s Scalar, t value.Type, explicit bool) (Scalar, error) {
	plain, err := b.CoerceUntyped(s, value.Of(t.Kind))
	if err != nil {
		return Scalar{}, err
	}
	if r := b.enumOf(t); r != nil {
		e, err := b.castToEnum(plain.Expr, r, s.At)
		return Scalar{Expr: e, At: s.At}, err
	}
	if c, ok := plain.Expr.(expr.Const); ok && c.D.IsNull() {
		return Scalar{Expr: expr.Const{T: t}, At: s.At}, nil
	} else if ok && t == value.TimeTZ() && b.readsLocally(t) {
		d, err := b.localLiteral(c.D.S, t, s.At)
		if err != nil {
			return Scalar{}, b.At(s.At, err)
		}
		return Scalar{Expr: expr.Const{D: d, T: t}, At: s.At}, nil
	} else if ok {
		fit := t.Fit
		if b.Options.ExactValues {
			fit = t.FitExact
		}
		d, err := fit(c.D, explicit)
		if err != nil {
			return Scalar{}, b.At(s.At, err)
		}
		return Scalar{Expr: expr.Const{D: d, T: t}, At: s.At}, nil
	}
	return Scalar{Expr: b.applyTypmod(plain.Expr, t, explicit), At: s.At}, nil
}

// applyTypmod converts e, which already has the kind of t, to the declared type t.
func (b *Binder) applyTypmod(e expr.Expr, t value.Type, explicit bool) expr.Expr {
	fn := library.CastID(t.Kind)
	if n, _ := t.Length(); n > 0 && explicit {
		fn = library.CutID
	}
	if id, ok := library.RoundID(t); ok && b.Options.ExactValues {
		fn = id
	}
	return b.Localize(&expr.Call{Fn: fn, Args: []expr.Expr{e}, T: t})
}

// castDeclared casts a typed scalar to a declared type.
func (b *Binder) castDeclared(s Scalar, t value.Type, explicit bool) (expr.Expr, error) {
	// the types differ at most in length, or are inet and cidr
	same := t.Spelling() > 0 && s.Type().Spelling() == t.Spelling() ||
		b.Options.ExactValues && isNetwork(t) && isNetwork(s.Type())
	if from := s.Type(); t.Read() && from.Kind == value.Text && !explicit && !same {
		return nil, b.Errorf(s.At, StateMismatch, "a value of type %s cannot be assigned to %s", from, t)
	}
	if r := b.enumOf(t); r != nil {
		if s.Type().Kind != value.Text || !explicit {
			return nil, b.Errorf(s.At, StateMismatch, "a value of type %s cannot be assigned to %s",
				b.TypeText(s.Type()), r.Name)
		}
		return b.castToEnum(s.Expr, r, s.At)
	}
	if b.Options.ExactValues && s.Type().Spelling() == texttype.Box &&
		t.Spelling() == texttype.Polygon { // their texts list different corners
		return nil, b.Unsupported(s.At, "a cast of a box to a polygon is", "")
	}
	if t == value.TimeTZ() && s.Type().Kind != value.Text {
		return b.castTimeTZ(s)
	}
	e := s.Expr
	if b.Options.ExactValues && s.Type().IsChar() && t.Read() { // it is parsed with its spaces
		e = b.withSpaces(e)
	}
	if s.Type().Kind != t.Kind {
		var err error
		if e, err = b.CastTo(s, value.Of(t.Kind), explicit); err != nil {
			return nil, err
		}
	}
	return b.applyTypmod(e, t, explicit), nil
}

// CastTo casts a typed scalar to t. Unless explicit is set, only assignment casts are allowed.
func (b *Binder) CastTo(s Scalar, t value.Type, explicit bool) (expr.Expr, error) {
	if s.Type() == t {
		return s.Expr, nil
	}
	if s.Literal != "" && (t.Kind == value.Float4 || t.Kind == value.Float8) {
		d, err := ParseDatum(s.Literal, t)
		if err != nil {
			return nil, b.At(s.At, err)
		}
		return expr.Const{D: d, T: t}, nil
	}
	if isWide(s) && t.Kind == value.Text && b.Options.ExactValues {
		return nil, b.wideLiteralError(s)
	}
	if ElementOf(t) == value.UnboundedChar() {
		return b.castToChar(s, t, explicit)
	}
	if t.Declared() {
		return b.castDeclared(s, t, explicit)
	}
	if e, ok, err := b.castElements(s, t, explicit); ok {
		return e, err
	}
	s = b.beforeCast(s, t)
	if id, ok := library.RoundID(t); ok && b.Options.ExactValues { // an array of timestamp(n)
		e, err := b.CastTo(s, fn.PlainType(fn.ShapeOf(t)), explicit)
		return &expr.Call{Fn: id, Args: []expr.Expr{e}, T: t}, err
	}
	if b.Options.ExactValues && skipsModifier(s.Type(), t) {
		e, err := b.CastTo(s, fn.PlainType(fn.ShapeOf(t)), explicit)
		if err != nil {
			return nil, err
		}
		return b.CastTo(Scalar{Expr: e, At: s.At}, t, explicit)
	}
	if b.Options.EnumOrder && t.Kind == value.Array && plan.HasEnum(t) && s.Type().Elem == t.Elem {
		return b.castToEnumArray(s, t)
	}
	if b.Options.StrictStatements && !explicit && mayTruncate(s.Type(), t) {
		return b.assignTextArray(s, t)
	}
	if s.Type().IsJSON() && t.Kind == value.JSONB {
		explicit = true
	}
	if t.Kind == value.Record && s.Type().Kind == value.Record &&
		value.CheckComparable(s.Type(), t) != nil {
		return b.castRecord(s, t)
	}
	fn, err := library.Cast(s.Type(), t, explicit)
	if err != nil {
		return nil, b.At(s.At, err)
	}
	if fn == "" {
		if c, ok := s.Expr.(expr.Const); ok {
			return expr.Const{D: c.D, T: t}, nil
		}
		// The cast changes no value, as when it drops a type modifier. A COALESCE of one argument
		// relabels the type.
		return &expr.Coalesce{Args: []expr.Expr{s.Expr}, T: t}, nil
	}
	return b.Localize(&expr.Call{Fn: b.Variant(fn), Args: []expr.Expr{s.Expr}, T: t}, s), nil
}

// DefaultToText coerces a scalar that is still untyped to text, as PostgreSQL does.
func (b *Binder) DefaultToText(s Scalar) (Scalar, error) { return b.CoerceUntyped(s, TextType) }

// Apply resolves and applies a built-in operator or function.
func (b *Binder) Apply(at int, name string, args ...Scalar) (Scalar, error) {
	if slices.ContainsFunc(args, func(s Scalar) bool { return s.DefaultCollation }) {
		return b.applyInDefaultCollation(at, name, args)
	}
	b.Pay(resolveTicks + len(args))
	if s, ok, err := b.enumFunction(at, name, args); ok {
		return s, err
	}
	if s, ok, err := b.applyToSortKeys(at, name, args); ok {
		return s, err
	}
	return b.applyBuiltin(at, name, withoutCollationC(name, args))
}

// applyBuiltin coerces the arguments of a built-in operator or function, resolves the overload and
// builds the call.
func (b *Binder) applyBuiltin(at int, name string, args []Scalar) (Scalar, error) {
	if s, ok, err := b.jsonOperator(at, name, args); ok {
		return s, err
	}
	if s, ok, err := b.networkFunction(at, name, args); ok {
		return s, err
	}
	if s, ok, err := b.correctedCall(at, name, args); ok {
		return s, err
	}
	if name == "pg_typeof" && len(args) == 1 && b.Options.ExactValues &&
		args[0].Type().Kind == value.Text && args[0].Type().Declared() {
		t, _, _ := strings.Cut(b.TypeText(args[0].Type()), "(")
		if args[0].Type().IsChar() {
			t = "character"
		}
		return Scalar{Expr: expr.Const{D: value.NewText(t), T: TextType}, At: at}, nil
	}
	args, err := b.coerceJSONArgs(name, args)
	if err == nil {
		args, err = b.PadChars(name, args)
	}
	if err == nil {
		err = b.checkWide(name, args)
	}
	if err == nil {
		args, err = b.textBackedOperands(name, args)
	}
	if err == nil {
		args, err = b.trimCharOperand(name, args)
	}
	if err == nil {
		args, err = b.coerceTextBacked(name, args)
	}
	if err == nil {
		args, err = b.rankOperands(name, args)
	}
	if err != nil {
		return Scalar{}, err
	}
	args, err = b.rowArgs(name, args)
	if err != nil {
		return Scalar{}, err
	}
	return b.resolveCall(at, name, args)
}

// resolveCall selects the overload of a built-in operator or function, and builds the call.
func (b *Binder) resolveCall(at int, name string, args []Scalar) (Scalar, error) {
	types := TypesOf(args)
	fn, casts, result, err := library.Resolve(name, types)
	if err == nil && b.Options.Former {
		if f, _ := library.Find(fn); !f.InVersion1() {
			err = library.NoFunction(name, types)
		}
	}
	if err == nil {
		if s, ok, err := b.charFunction(at, name, args, fn, casts, result); ok {
			return s, err
		}
		if s, ok, err := b.textBackedFunction(at, name, args, fn, casts, result); ok {
			return s, err
		}
	}
	if err == nil && sharesElements(name) {
		if args, err = b.ElementOperands(b.firstStringDecides(name, args), casts, result); err != nil {
			return Scalar{}, err
		}
	}
	return b.makeCall(at, args, fn, casts, result, err)
}

// ApplyVariadic applies a function whose last argument is a VARIADIC array.
func (b *Binder) ApplyVariadic(at int, name string, args []Scalar) (Scalar, error) {
	args, err := b.PadChars(name, args)
	if err != nil {
		return Scalar{}, err
	}
	fn, casts, result, err := library.ResolveVariadic(name, TypesOf(args))
	return b.makeCall(at, args, fn, casts, result, err)
}

// makeCall builds a call from the results of overload resolution. If resolution failed, it returns
// err with a position and a hint.
func (b *Binder) makeCall(
	at int, args []Scalar, fn expr.Func, casts []value.Type, result value.Type, err error,
) (Scalar, error) {
	if err != nil {
		e := b.AsError(err)
		e.Position = b.Position(at)
		if e.SQLState == "42883" && e.Hint == "" {
			e.Hint = "No operator or function matches the given name and argument types. " +
				"You might need to add explicit type casts."
		}
		return Scalar{}, e
	}
	out := make([]expr.Expr, len(args))
	for i, a := range args {
		if out[i], err = b.CoerceImplicit(a, casts[i]); err != nil {
			return Scalar{}, err
		}
	}
	call := &expr.Call{Fn: b.Variant(fn, casts...), Args: out, T: result}
	b.anyEncoding(call)
	err = b.collateCall(call, args, at)
	return Scalar{Expr: b.Localize(call, args...), At: at}, err
}

// rowArgs prepares record arguments for the named function.
func (b *Binder) rowArgs(name string, args []Scalar) ([]Scalar, error) {
	builds := name == "jsonb_build_array" || name == "jsonb_build_object"
	if !slices.ContainsFunc(args, func(s Scalar) bool {
		return s.Type().Kind == value.Record || builds && b.losesValue(s.Type())
	}) {
		return args, nil
	}
	if builds {
		return b.AsJSON(name, args)
	}
	return b.unifyRecords(args)
}

// CoerceBool coerces s to boolean for use as the condition of the named clause.
func (b *Binder) CoerceBool(s Scalar, clause string) (expr.Expr, error) {
	s, err := b.CoerceUntyped(s, BoolType)
	if err != nil {
		return nil, err
	}
	if s.Type().Kind != value.Bool {
		return nil, b.Errorf(s.At, StateMismatch, "argument of %s must be type boolean, not type %s",
			clause, s.Type())
	}
	if len(SetsIn(s.Expr)) > 0 {
		return nil, b.Errorf(s.At, StateMismatch, "argument of %s must not return a set", clause)
	}
	return s.Expr, nil
}

// Unify coerces scalars to their common type, as CASE, COALESCE, UNION and VALUES do.
func (b *Binder) Unify(list []Scalar, at int) ([]expr.Expr, value.Type, error) {
	return b.UnifyFrom(list, 0, at)
}

// UnifyFrom is like Unify, but considers the type of list[first] before the others.
func (b *Binder) UnifyFrom(list []Scalar, first, at int) ([]expr.Expr, value.Type, error) {
	list, err := b.unifyRecords(list)
	if err == nil {
		list, err = b.unifyChars(list, first)
	}
	if err == nil {
		list, err = b.unifyEnums(list)
	}
	if err == nil {
		list, err = b.unifyTextBacked(list)
	}
	if err == nil {
		list, err = b.unifyCollations(list, at)
	}
	if err != nil {
		return nil, value.Type{}, err
	}
	types := make([]value.Type, len(list))
	for i, s := range list {
		types[i] = s.Type()
	}
	t, err := library.CommonType(types)
	if err == nil && t.Kind == value.Record && b.Options.ExactValues {
		t, err = b.withCharFields(t, types)
	}
	if err != nil {
		return nil, t, b.At(at, err)
	}
	rounds := t.Kind == value.Numeric || t.Kind == value.Array && t.Elem != value.Text
	if b.Options.ExactValues && rounds && (slices.ContainsFunc(list, isUntypedValue) ||
		b.ExactModifiers && slices.ContainsFunc(list, Scalar.Untyped)) {
		t.Precision, t.Scale = 0, 0 // a literal may have more digits than the modifier allows
	}
	out := make([]expr.Expr, len(list))
	for i, s := range list {
		if out[i], err = b.CoerceImplicit(s, t); err != nil {
			return nil, t, err
		}
	}
	return out, t, nil
}

// isUntypedValue reports whether s is an untyped parameter or an untyped literal other than NULL.
func isUntypedValue(s Scalar) bool {
	c, ok := s.Expr.(expr.Const)
	return s.Untyped() && (s.Param > 0 || ok && !c.D.IsNull())
}

// CountRepeat counts a further use of an operand against MaxRepeated.
func (b *Binder) CountRepeat(s Scalar) error {
	b.PayExpr(s.Expr)
	n := SizeOf(s.Expr, MaxRepeated)
	if b.repeated += n; b.repeated > MaxRepeated {
		return b.Limitf(s.At, StateTooComplex,
			"the statement duplicates more than %d expression nodes", MaxRepeated)
	}
	return b.CountParts(n, s.At)
}

// SizeOf counts the nodes of an expression, and stops once the count exceeds limit.
func SizeOf(e expr.Expr, limit int) int {
	n := 0
	WalkWhile(e, func(expr.Expr) bool {
		n++
		return n <= limit
	})
	return n
}

// WalkWhile visits an expression in pre-order until visit returns false. It reports whether it
// visited all nodes.
func WalkWhile(e expr.Expr, visit func(expr.Expr) bool) bool {
	if !visit(e) {
		return false
	}
	for _, c := range children(e) {
		if !WalkWhile(c, visit) {
			return false
		}
	}
	return true
}

// children returns the operands of an expression.
func children(e expr.Expr) []expr.Expr {
	switch e := e.(type) {
	case *expr.Call:
		return e.Args
	case *expr.And:
		return e.Args
	case *expr.Or:
		return e.Args
	case *expr.Coalesce:
		return e.Args
	case *expr.Row:
		return e.Args
	case *expr.Field:
		return []expr.Expr{e.Arg}
	case *expr.Case:
		out := make([]expr.Expr, 0, 2*len(e.Whens)+1)
		out = append(append(out, e.Whens...), e.Thens...)
		if e.Else != nil {
			out = append(out, e.Else)
		}
		return out
	default:
		return nil
	}
}

// AllOf returns the conjunction of list. A list longer than fn.MaxArgs becomes nested nodes.
func AllOf(list []expr.Expr) expr.Expr {
	return chunked(list, func(args []expr.Expr) expr.Expr { return &expr.And{Args: args} })
}

// AnyOf returns the disjunction of list, nested as in AllOf.
func AnyOf(list []expr.Expr) expr.Expr {
	return chunked(list, func(args []expr.Expr) expr.Expr { return &expr.Or{Args: args} })
}

func chunked(list []expr.Expr, join func([]expr.Expr) expr.Expr) expr.Expr {
	for len(list) > fn.MaxArgs {
		var next []expr.Expr
		for i := 0; i < len(list); i += fn.MaxArgs {
			part := list[i:min(i+fn.MaxArgs, len(list))]
			if len(part) == 1 {
				next = append(next, part[0])
			} else {
				next = append(next, join(part))
			}
		}
		list = next
	}
	if len(list) == 1 {
		return list[0]
	}
	return join(list)
}
