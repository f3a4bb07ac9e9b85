package bind

import (
	"cmp"
	"slices"
	"strings"

	"weir/protocol/feature"
	"weir/protocol/legacy"
	"weir/stream/expr"
	"weir/stream/fn"
	"weir/stream/fn/library"
	"weir/stream/plan"
	"weir/stream/texttype"
	"weir/stream/value"
)

// scalar is a bound expression. A string literal, NULL, or a parameter whose type is not yet known
// is untyped: its Expr is a Const with a type of kind Null, and its context coerces it to a type.
type scalar struct {
	expr  expr.Expr
	param int // 1-based number of an untyped parameter, or 0
	at    int // byte offset in the statement text

	// literal is the source text of a non-integer number. A cast to a float uses it, because a float
	// can represent digits that the numeric has lost.
	literal string

	isDefault bool // the keyword DEFAULT in a VALUES list of INSERT
	variadic  bool // an argument that follows the keyword VARIADIC

	// varchar marks a text, or an array of texts, that is the result of a cast to varchar.
	varchar bool
	// defaultCollation marks a text with an explicit COLLATE "default", which its type cannot show.
	defaultCollation bool
	// textParam marks a parameter of type text or text[], which drivers declare as varchar or leave to
	// be inferred.
	textParam bool

	// domain is the id of the domain of a column, a field or a cast, for pg_typeof; or 0.
	domain uint32

	// fields holds the fields of a row constructor or a whole-row reference to a FROM item.
	fields []scalar
	// aliased has the names by which the fields of a whole-row reference are selected, if its type is
	// that of a table.
	aliased value.Type
}

func (s scalar) typ() value.Type { return s.expr.Type() }
func (s scalar) untyped() bool   { return s.expr.Type().Kind == value.Null }

var (
	boolType = value.Type{Kind: value.Bool}
	textType = value.Type{Kind: value.Text}
	Int8Type = value.Type{Kind: value.Int8}
	int4Type = value.Type{Kind: value.Int4}
	noType   = value.Type{}
)

// coerceUntyped coerces an untyped scalar to t. A literal is parsed by the type's input function,
// and NULL and parameters simply take the type. Typed scalars are returned unchanged.
func (b *binder) coerceUntyped(s scalar, t value.Type) (scalar, error) {
	if !s.untyped() {
		return s, nil
	}
	if ElementOf(t) == value.UnboundedChar() {
		e, err := b.castToChar(s, t, true)
		return scalar{expr: e, at: s.at}, err
	}
	if t.Declared() && !(s.param > 0 && t.Read()) {
		return b.coerceDeclared(s, t, true)
	}
	if s.param > 0 {
		e, err := b.typedParam(s.param, t, s.at)
		if c, ok := e.(expr.Const); ok && t.HoldsRows() {
			err = b.checkLabels(c.D, t, s.at)
		} else if err == nil && !b.rules.Has(legacy.EnumsSortAsText) && plan.HasEnum(t) {
			return b.asEnum(scalar{expr: e, at: s.at}, t) // the parameter itself is a text[]
		}
		return scalar{expr: e, at: s.at}, err
	}
	c, ok := s.expr.(expr.Const)
	if !ok || c.D.IsNull() {
		return scalar{expr: expr.Const{T: t}, at: s.at}, nil
	}
	if t.Kind == value.Text {
		return scalar{expr: expr.Const{D: c.D, T: t}, at: s.at}, nil
	}
	if b.readsLate(c.D.S, t) {
		e, err := b.castTo(scalar{expr: expr.Const{D: c.D, T: textType}, at: s.at}, t, true)
		return scalar{expr: e, at: s.at}, err
	}
	d, err := b.literal(c.D.S, t, s.at)
	if err != nil {
		return scalar{}, b.positioned(s.at, err)
	}
	return scalar{expr: expr.Const{D: d, T: t}, at: s.at}, b.checkLabels(d, t, s.at)
}

// literal parses a literal of type t. A jsonb literal may contain numbers that do not fit a
// numeric.
func (b *binder) literal(text string, t value.Type, at int) (value.Datum, error) {
	if b.readsLocally(t) {
		return b.localLiteral(text, t, at)
	}
	if b.rules.Supports(feature.LargeValues) && t.Kind == value.Text { // it is only validated
		b.Pay(exprTicks + len(text)/textBytesPerTick)
		return parseDatum(text, t)
	}
	b.Pay(exprTicks + len(text))
	if b.rules.Has(legacy.JSONBRoundsNumbers) {
		return parseDatum(text, t)
	}
	if err := b.checkArrayLiteral(text, t); err != nil {
		return value.Datum{}, err
	}
	parse := value.ParseExact
	if b.rules.Has(legacy.JSONBLosesZeros) {
		parse = value.ParseWide
	} else if b.rules.WideNumerics() {
		parse = value.ParseLossless
	}
	d, err := parse(text, t)
	b.Pay(d.VarBytes()) // exponents are expanded
	if err != nil {
		return value.Datum{}, err
	}
	return d, nil
}

// textBytesPerTick is the number of bytes of a text literal that cost one tick.
const textBytesPerTick = 16

// checkArrayLiteral refuses an array with more elements than the protocol version can store.
func (b *binder) checkArrayLiteral(text string, t value.Type) *value.Error {
	if b.rules.WideNumerics() && t.Kind != value.Numeric && (t.HoldsNumbers() || t.HoldsRanges()) {
		b.Pay(value.Expansion(text, t))
	}
	limits := fn.LimitsFor(b.rules.Supports(feature.LargeValues))
	return value.CheckArrayInput(text, t, limits.MaxArray())
}

// parseDatum parses a literal with the input function of t.
func parseDatum(text string, t value.Type) (value.Datum, error) {
	d, err := value.Parse(text, t)
	if err != nil {
		return value.Datum{}, err
	}
	return d, nil
}

// coerceImplicit coerces s to the type that overload resolution or a common type requires.
func (b *binder) coerceImplicit(s scalar, t value.Type) (expr.Expr, error) {
	if s.untyped() {
		s, err := b.coerceUntyped(s, t)
		return s.expr, err
	}
	return b.castTo(s, t, true)
}

// coerceAssign coerces s to the type of the column that it is stored in, by an assignment cast.
func (b *binder) coerceAssign(s scalar, t value.Type) (expr.Expr, error) {
	if c, ok := s.expr.(expr.Const); ok && c.T == textType && b.enumOf(t) != nil {
		// Enum parameters are described to drivers as text, so they arrive as text constants.
		return b.castToEnum(c, b.enumOf(t), s.at)
	}
	if s.untyped() && t.Declared() && !(s.param > 0 && t.Read()) && t != value.UnboundedChar() {
		s, err := b.coerceDeclared(s, t, false)
		return s.expr, err
	}
	if s.untyped() {
		s, err := b.coerceUntyped(s, t)
		return s.expr, err
	}
	return b.castTo(b.networkText(s, t), t, false)
}

// coerceDeclared coerces an untyped scalar to a declared type: one with a type modifier, an enum or
// a text-backed type.
func (b *binder) coerceDeclared(s scalar, t value.Type, explicit bool) (scalar, error) {
	plain, err := b.coerceUntyped(s, value.Of(t.Kind))
	if err != nil {
		return scalar{}, err
	}
	if r := b.enumOf(t); r != nil {
		e, err := b.castToEnum(plain.expr, r, s.at)
		return scalar{expr: e, at: s.at}, err
	}
	if c, ok := plain.expr.(expr.Const); ok && c.D.IsNull() {
		return scalar{expr: expr.Const{T: t}, at: s.at}, nil
	} else if ok && t == value.TimeTZ() && b.readsLocally(t) {
		d, err := b.localLiteral(c.D.S, t, s.at)
		if err != nil {
			return scalar{}, b.positioned(s.at, err)
		}
		return scalar{expr: expr.Const{D: d, T: t}, at: s.at}, nil
	} else if ok {
		fit := t.FitExact
		if b.rules.Has(legacy.TimestampTiesRoundUp) {
			fit = t.Fit
		}
		d, err := fit(c.D, explicit)
		if err != nil {
			return scalar{}, b.positioned(s.at, err)
		}
		return scalar{expr: expr.Const{D: d, T: t}, at: s.at}, nil
	}
	return scalar{expr: b.applyTypmod(plain.expr, t, explicit), at: s.at}, nil
}

// applyTypmod converts e, which already has the kind of t, to the declared type t.
func (b *binder) applyTypmod(e expr.Expr, t value.Type, explicit bool) expr.Expr {
	if t == value.SixDigits(t.Kind) && t.Kind != value.Text { // there is nothing to round
		return relabel(e, t)
	}
	fn := library.CastID(t.Kind)
	if n, _ := t.Length(); n > 0 && explicit {
		fn = library.CutID
	}
	if id, ok := library.RoundID(t); ok && !b.rules.Has(legacy.TimestampTiesRoundUp) {
		fn = id
	}
	return b.localize(&expr.Call{Fn: fn, Args: []expr.Expr{e}, T: t})
}

// castDeclared casts a typed scalar to a declared type.
func (b *binder) castDeclared(s scalar, t value.Type, explicit bool) (expr.Expr, error) {
	// the types differ at most in length, or are inet and cidr
	same := t.Spelling() > 0 && s.typ().Spelling() == t.Spelling() ||
		!b.rules.Has(legacy.NetworkTypesActAsText) && isNetwork(t) && isNetwork(s.typ())
	if from := s.typ(); t.Read() && from.Kind == value.Text && !explicit && !same {
		return nil, b.errorf(s.at, stateMismatch, "a value of type %s cannot be assigned to %s", from, t)
	}
	if r := b.enumOf(t); r != nil {
		if s.typ().Kind != value.Text || !explicit {
			return nil, b.errorf(s.at, stateMismatch, "a value of type %s cannot be assigned to %s",
				b.typeText(s.typ()), r.Name)
		}
		return b.castToEnum(s.expr, r, s.at)
	}
	if !b.rules.Has(legacy.BoxCastReadsText) && s.typ().Spelling() == texttype.Box &&
		t.Spelling() == texttype.Polygon { // their texts list different corners
		return nil, b.unsupported(s.at, "a cast of a box to a polygon is",
			"Write the polygon as a list of its corners.")
	}
	if t == value.TimeTZ() && s.typ().Kind != value.Text {
		return b.castTimeTZ(s)
	}
	e := s.expr
	if !b.rules.Has(legacy.CharLosesPadding) && s.typ().IsChar() && t.Read() {
		e = b.withSpaces(e) // it is parsed with its spaces
	}
	if s.typ().Kind != t.Kind {
		var err error
		if e, err = b.castTo(s, value.Of(t.Kind), explicit); err != nil {
			return nil, err
		}
	}
	return b.applyTypmod(e, t, explicit), nil
}

// castTo casts a typed scalar to t. Unless explicit is set, only assignment casts are allowed.
func (b *binder) castTo(s scalar, t value.Type, explicit bool) (expr.Expr, error) {
	if s.typ() == t {
		return s.expr, nil
	}
	if t.RowID() != 0 || t.Elem == value.Record {
		return b.castRows(s, t, explicit)
	}
	if s.literal != "" && (t.Kind == value.Float4 || t.Kind == value.Float8) {
		d, err := parseDatum(s.literal, t)
		if err != nil {
			return nil, b.positioned(s.at, err)
		}
		return expr.Const{D: d, T: t}, nil
	}
	if isWide(s) && t.Kind == value.Text && !b.rules.Has(legacy.WideLiteralsLoseDigits) {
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
	if id, ok := library.RoundID(t); ok && !b.rules.Has(legacy.TimestampTiesRoundUp) {
		// t is an array of timestamp(n).
		e, err := b.castTo(s, fn.PlainType(fn.ShapeOf(t)), explicit)
		return &expr.Call{Fn: id, Args: []expr.Expr{e}, T: t}, err
	}
	if !b.rules.Has(legacy.ArrayCastsSkipElements) && skipsModifier(s.typ(), t) {
		e, err := b.castTo(s, fn.PlainType(fn.ShapeOf(t)), explicit)
		if err != nil {
			return nil, err
		}
		return b.castTo(scalar{expr: e, at: s.at}, t, explicit)
	}
	if !b.rules.Has(legacy.EnumLabelsUnchecked) && t.Kind == value.Array && plan.HasEnum(t) &&
		s.typ().Elem == t.Elem {
		return b.castToEnumArray(s, t)
	}
	if !b.rules.Has(legacy.ArrayAssignmentTruncates) && !explicit && mayTruncate(s.typ(), t) {
		return b.assignTextArray(s, t)
	}
	if s.typ().IsJSON() && t.Kind == value.JSONB {
		explicit = true
	}
	if t.Kind == value.Record && s.typ().Kind == value.Record &&
		value.CheckComparable(s.typ(), t) != nil {
		return b.castRecord(s, t)
	}
	fn, err := library.Cast(s.typ(), t, explicit)
	if err != nil {
		return nil, b.positioned(s.at, err)
	}
	if fn == "" {
		if c, ok := s.expr.(expr.Const); ok {
			return expr.Const{D: c.D, T: t}, nil
		}
		// The cast changes no value, as when it drops a type modifier. A COALESCE of one argument
		// relabels the type.
		return &expr.Coalesce{Args: []expr.Expr{s.expr}, T: t}, nil
	}
	return b.localize(&expr.Call{Fn: b.variant(fn), Args: []expr.Expr{s.expr}, T: t}, s), nil
}

// defaultToText coerces a scalar that is still untyped to text, as PostgreSQL does.
func (b *binder) defaultToText(s scalar) (scalar, error) { return b.coerceUntyped(s, textType) }

// apply resolves and applies a built-in operator or function.
func (b *binder) apply(at int, name string, args ...scalar) (scalar, error) {
	if slices.ContainsFunc(args, func(s scalar) bool { return s.defaultCollation }) {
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
func (b *binder) applyBuiltin(at int, name string, args []scalar) (scalar, error) {
	if s, ok, err := b.jsonOperator(at, name, args); ok {
		return s, err
	}
	if s, ok, err := b.networkFunction(at, name, args); ok {
		return s, err
	}
	if s, ok, err := b.correctedCall(at, name, args); ok {
		return s, err
	}
	if name == "pg_typeof" && len(args) == 1 {
		if t := b.namedText(args[0].typ(), args[0].domain); t != "" {
			b.info.Views = append(b.info.Views, cmp.Or(args[0].domain, args[0].typ().RowID()))
			return scalar{expr: expr.Const{D: value.NewText(t), T: textType}, at: at}, nil
		}
	}
	if name == "pg_typeof" && len(args) == 1 && !b.rules.Has(legacy.TypesLoseDeclaredNames) {
		if t := b.declaredName(args[0]); t != "" {
			return scalar{expr: expr.Const{D: value.NewText(t), T: textType}, at: at}, nil
		}
	}
	if name == "pg_typeof" && len(args) == 1 && !b.rules.Has(legacy.TypeofSaysText) &&
		args[0].typ().Kind == value.Text && args[0].typ().Declared() {
		t, _, _ := strings.Cut(b.typeText(args[0].typ()), "(")
		if args[0].typ().IsChar() {
			t = "character"
		}
		return scalar{expr: expr.Const{D: value.NewText(t), T: textType}, at: at}, nil
	}
	args, err := b.coerceJSONArgs(name, args)
	if err == nil {
		args, err = b.padChars(name, args)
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
		return scalar{}, err
	}
	args, err = b.rowArgs(name, args)
	if err != nil {
		return scalar{}, err
	}
	return b.resolveCall(at, name, args)
}

// resolveCall selects the overload of a built-in operator or function, and builds the call.
func (b *binder) resolveCall(at int, name string, args []scalar) (scalar, error) {
	types := typesOf(args)
	fn, casts, result, err := library.Resolve(name, types)
	if err == nil && !b.knows(library.Since(fn)) {
		err = library.NoFunction(name, types)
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
		if args, err = b.elementOperands(b.firstStringDecides(name, args), casts, result); err != nil {
			return scalar{}, err
		}
	}
	return b.makeCall(at, args, fn, casts, result, err)
}

// applyVariadic applies a function whose last argument is a VARIADIC array.
func (b *binder) applyVariadic(at int, name string, args []scalar) (scalar, error) {
	args, err := b.padChars(name, args)
	if err != nil {
		return scalar{}, err
	}
	fn, casts, result, err := library.ResolveVariadic(name, typesOf(args))
	return b.makeCall(at, args, fn, casts, result, err)
}

// makeCall builds a call from the results of overload resolution. If resolution failed, it returns
// err with a position and a hint.
func (b *binder) makeCall(
	at int, args []scalar, fn fn.Func, casts []value.Type, result value.Type, err error,
) (scalar, error) {
	if err != nil {
		e := b.asError(err)
		e.Position = b.position(at)
		if e.SQLState == "42883" && e.Hint == "" {
			e.Hint = "No operator or function matches the given name and argument types. " +
				"You might need to add explicit type casts."
		}
		return scalar{}, e
	}
	out := make([]expr.Expr, len(args))
	for i, a := range args {
		if out[i], err = b.coerceImplicit(a, casts[i]); err != nil {
			return scalar{}, err
		}
	}
	call := &expr.Call{Fn: b.variant(fn, casts...), Args: out, T: result}
	b.anyEncoding(call)
	b.extend(call)
	b.checkDimensions(fn, call)
	b.checkPath(string(fn), call.Args)
	b.correctMeridiem(call)
	err = b.collateCall(call, args, at)
	return scalar{expr: b.localize(call, args...), at: at}, err
}

// rowArgs prepares record arguments for the named function.
func (b *binder) rowArgs(name string, args []scalar) ([]scalar, error) {
	builds := name == "jsonb_build_array" || name == "jsonb_build_object"
	if !slices.ContainsFunc(args, func(s scalar) bool {
		return s.typ().HoldsRows() || builds && b.losesValue(s.typ())
	}) {
		return args, nil
	}
	if builds {
		return b.asJSON(name, args)
	}
	return b.unifyRecords(args)
}

// coerceBool coerces s to boolean for use as the condition of the named clause.
func (b *binder) coerceBool(s scalar, clause string) (expr.Expr, error) {
	s, err := b.coerceUntyped(s, boolType)
	if err != nil {
		return nil, err
	}
	if s.typ().Kind != value.Bool {
		return nil, b.errorf(s.at, stateMismatch, "argument of %s must be type boolean, not type %s",
			clause, s.typ())
	}
	if len(setsIn(s.expr)) > 0 {
		return nil, b.errorf(s.at, stateMismatch, "argument of %s must not return a set", clause)
	}
	return s.expr, nil
}

// unify coerces scalars to their common type, as CASE, COALESCE, UNION and VALUES do.
func (b *binder) unify(list []scalar, at int) ([]expr.Expr, value.Type, error) {
	return b.unifyFrom(list, 0, at)
}

// unifyFrom is like Unify, but considers the type of list[first] before the others.
func (b *binder) unifyFrom(list []scalar, first, at int) ([]expr.Expr, value.Type, error) {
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
		types[i] = s.typ()
	}
	t, err := library.CommonType(types)
	if err == nil && t.HoldsRows() && !b.rules.Has(legacy.CharBecomesText) {
		t, err = b.withCharFields(t, types)
	}
	if err != nil {
		return nil, t, b.positioned(at, err)
	}
	rounds := t.Kind == value.Numeric || t.Kind == value.Array && t.Elem != value.Text
	if !b.rules.Has(legacy.MergedLiteralIsRounded) && rounds &&
		(slices.ContainsFunc(list, isUntypedValue) ||
			b.exactModifiers && slices.ContainsFunc(list, scalar.untyped)) {
		t = t.Unmodified() // a literal may have more digits than the modifier allows
	}
	out := make([]expr.Expr, len(list))
	for i, s := range list {
		if out[i], err = b.coerceImplicit(s, t); err != nil {
			return nil, t, err
		}
	}
	return out, t, nil
}

// isUntypedValue reports whether s is an untyped parameter or an untyped literal other than NULL.
func isUntypedValue(s scalar) bool {
	c, ok := s.expr.(expr.Const)
	return s.untyped() && (s.param > 0 || ok && !c.D.IsNull())
}

// countRepeat counts a further use of an operand against MaxRepeated.
func (b *binder) countRepeat(s scalar) error {
	b.PayExpr(s.expr)
	n := sizeOf(s.expr, MaxRepeated)
	if b.repeated += n; b.repeated > MaxRepeated {
		return b.limitf(s.at, stateTooComplex,
			"the statement duplicates more than %d expression nodes", MaxRepeated)
	}
	return b.countParts(n, s.at)
}

// sizeOf counts the nodes of an expression, and stops once the count exceeds limit.
func sizeOf(e expr.Expr, limit int) int {
	n := 0
	walkWhile(e, func(expr.Expr) bool {
		n++
		return n <= limit
	})
	return n
}

// walkWhile visits an expression in pre-order until visit returns false. It reports whether it
// visited all nodes.
func walkWhile(e expr.Expr, visit func(expr.Expr) bool) bool {
	if !visit(e) {
		return false
	}
	for _, c := range children(e) {
		if !walkWhile(c, visit) {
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

// allOf returns the conjunction of list. A list longer than fn.MaxArgs becomes nested nodes.
func allOf(list []expr.Expr) expr.Expr {
	return chunked(list, func(args []expr.Expr) expr.Expr { return &expr.And{Args: args} })
}

// anyOf returns the disjunction of list, nested as in allOf.
func anyOf(list []expr.Expr) expr.Expr {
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
