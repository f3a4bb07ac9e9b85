package scope

import (
	"slices"
	"strings"

	"weir/stream/expr"
	"weir/stream/fn"
	"weir/stream/fn/library"
	"weir/stream/plan"
	"weir/stream/value"
)

// Scalar is a bound expression. Untyped ones ('...', NULL, a parameter whose type is not known
// yet) have a Const of kind Null's type and take a type from where they stand.
type Scalar struct {
	Expr  expr.Expr
	Param int // 1-based number of an untyped parameter; 0: none
	At    int // byte offset

	// Literal is how a number was written that is no integer: a float has more digits of it than a
	// numeric can hold.
	Literal string

	IsDefault bool // the word DEFAULT in a VALUES list of INSERT

	// Varchar marks a text that stands for a varchar: a cast to it, or a parameter, which drivers
	// declare so or leave to the context.
	Varchar bool
	// WithBlanks is set for a CASE or COALESCE that PostgreSQL types as char without a length. It is
	// Expr with the padding of its char(n) branches.
	WithBlanks expr.Expr

	// Fields are those of a record that is spelled out where it stands: ROW(a, b), a row of FROM.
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

// AsType gives an untyped scalar a type: a literal is read by the type's input function, NULL and
// parameters are typed in place. Typed scalars stay as they are.
func (b *Binder) AsType(s Scalar, t value.Type) (Scalar, error) {
	if !s.Untyped() {
		return s, nil
	}
	if t.Declared() && !(s.Param > 0 && t.Read()) {
		return b.fitted(s, t, true)
	}
	if s.Param > 0 {
		e, err := b.typedParam(s.Param, t, s.At)
		if err == nil && b.Options.EnumOrder && plan.HasEnum(t) { // the parameter is a text[]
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

// literal reads a literal: a jsonb keeps the numbers that no numeric has room for.
func (b *Binder) literal(text string, t value.Type, at int) (value.Datum, error) {
	if b.readsLocally(t) {
		return b.localLiteral(text, t, at)
	}
	b.Pay(ExprTicks + len(text))
	if b.Options.Former {
		return ParseDatum(text, t)
	}
	parse := value.ParseWide
	if b.Options.ExactValues {
		parse = value.ParseExact
	}
	d, err := parse(text, t)
	b.Pay(len(d.S)) // numbers of jsonb are written out
	if err != nil {
		return value.Datum{}, err
	}
	return d, nil
}

// ParseDatum reads a literal with the input function of a type.
func ParseDatum(text string, t value.Type) (value.Datum, error) {
	d, err := value.Parse(text, t)
	if err != nil {
		return value.Datum{}, err
	}
	return d, nil
}

// Implicit converts a scalar to the type that an overload or a common type asks for.
func (b *Binder) Implicit(s Scalar, t value.Type) (expr.Expr, error) {
	if s.Untyped() {
		s, err := b.AsType(s, t)
		return s.Expr, err
	}
	return b.CastTo(s, t, true)
}

// Assign converts a scalar to the type of the column that it is stored in.
func (b *Binder) Assign(s Scalar, t value.Type) (expr.Expr, error) {
	if c, ok := s.Expr.(expr.Const); ok && c.T == TextType && b.enumOf(t) != nil {
		// Drivers know no enums, so they are told that such a parameter is a text.
		return b.labeled(c, b.enumOf(t), s.At)
	}
	if s.Untyped() && t.Declared() && !(s.Param > 0 && t.Read()) {
		s, err := b.fitted(s, t, false)
		return s.Expr, err
	}
	if s.Untyped() {
		s, err := b.AsType(s, t)
		return s.Expr, err
	}
	return b.CastTo(b.NetworkText(s, t), t, false)
}

// fitted types an untyped scalar and makes it fit a declared type.
func (b *Binder) fitted(s Scalar, t value.Type, explicit bool) (Scalar, error) {
	plain, err := b.AsType(s, value.Of(t.Kind))
	if err != nil {
		return Scalar{}, err
	}
	if r := b.enumOf(t); r != nil {
		e, err := b.labeled(plain.Expr, r, s.At)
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
		d, err := t.Fit(c.D, explicit)
		if err != nil {
			return Scalar{}, b.At(s.At, err)
		}
		return Scalar{Expr: expr.Const{D: d, T: t}, At: s.At}, nil
	}
	return Scalar{Expr: b.fit(plain.Expr, t, explicit), At: s.At}, nil
}

// fit makes a value of the kind fit a declared type.
func (b *Binder) fit(e expr.Expr, t value.Type, explicit bool) expr.Expr {
	fn := library.CastID(t.Kind)
	if n, _ := t.Length(); n > 0 && explicit {
		fn = library.CutID
	}
	return b.Localized(&expr.Call{Fn: fn, Args: []expr.Expr{e}, T: t})
}

// castDeclared casts a typed scalar to a declared type.
func (b *Binder) castDeclared(s Scalar, t value.Type, explicit bool) (expr.Expr, error) {
	same := t.Spelling() > 0 && s.Type().Spelling() == t.Spelling() // but for its length
	if from := s.Type(); t.Read() && from.Kind == value.Text && !explicit && !same {
		return nil, b.Errorf(s.At, StateMismatch, "a value of type %s cannot be assigned to %s", from, t)
	}
	if r := b.enumOf(t); r != nil {
		if s.Type().Kind != value.Text || !explicit {
			return nil, b.Errorf(s.At, StateMismatch, "a value of type %s cannot be assigned to %s",
				b.TypeText(s.Type()), r.Name)
		}
		return b.labeled(s.Expr, r, s.At)
	}
	if t == value.TimeTZ() && s.Type().Kind != value.Text {
		return b.castTimeTZ(s)
	}
	e := s.Expr
	if s.Type().Kind != t.Kind {
		var err error
		if e, err = b.CastTo(s, value.Of(t.Kind), explicit); err != nil {
			return nil, err
		}
	}
	return b.fit(e, t, explicit), nil
}

// CastTo casts a typed scalar, explicitly or by the rules of assignment.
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
		return nil, b.refuseWide(s)
	}
	if t.Declared() {
		return b.castDeclared(s, t, explicit)
	}
	if b.Options.EnumOrder && t.Kind == value.Array && plan.HasEnum(t) && holdsText(s.Type(), t) {
		return b.labeledArray(s, t)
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
		// Values of the type with a modifier are values of the type without it; a node that
		// changes nothing says so.
		return &expr.Coalesce{Args: []expr.Expr{s.Expr}, T: t}, nil
	}
	return b.Localized(&expr.Call{Fn: b.Variant(fn), Args: []expr.Expr{s.Expr}, T: t}, s), nil
}

// Settled gives an untyped scalar the type text, as PostgreSQL does with what is left untyped.
func (b *Binder) Settled(s Scalar) (Scalar, error) { return b.AsType(s, TextType) }

// Apply applies an operator or function.
func (b *Binder) Apply(at int, name string, args ...Scalar) (Scalar, error) {
	b.Pay(resolveTicks + len(args))
	if s, ok, err := b.enumFunction(at, name, args); ok {
		return s, err
	}
	if s, ok, err := b.keyedFunction(at, name, args); ok {
		return s, err
	}
	return b.resolved(at, name, withoutCollationC(name, args))
}

// resolved applies an operator or function of the library.
func (b *Binder) resolved(at int, name string, args []Scalar) (Scalar, error) {
	if s, ok, err := b.jsonOperator(at, name, args); ok {
		return s, err
	}
	if s, ok, err := b.networkFunction(at, name, args); ok {
		return s, err
	}
	if name == "pg_typeof" && len(args) == 1 && b.Options.ExactValues &&
		args[0].Type().Kind == value.Text && args[0].Type().Declared() {
		t, _, _ := strings.Cut(b.TypeText(args[0].Type()), "(")
		return Scalar{Expr: expr.Const{D: value.NewText(t), T: TextType}, At: at}, nil
	}
	args, err := b.ofJSON(name, args)
	if err == nil {
		args, err = b.Padded(name, args)
	}
	if err == nil {
		err = b.checkWide(name, args)
	}
	if err == nil {
		args, err = b.spelledOperands(name, args)
	}
	if err == nil {
		args, err = b.besideChar(name, args)
	}
	if err == nil {
		args, err = b.beside(name, args)
	}
	if err == nil {
		args, err = b.ranked(name, args)
	}
	if err != nil {
		return Scalar{}, err
	}
	args, err = b.rowArgs(name, args)
	if err != nil {
		return Scalar{}, err
	}
	types := make([]value.Type, len(args))
	for i, a := range args {
		types[i] = a.Type()
	}
	fn, casts, result, err := library.Resolve(name, types)
	if err == nil && b.Options.Former {
		if f, _ := library.Find(fn); !f.Former() {
			err = library.NoFunction(name, types)
		}
	}
	return b.applied(at, args, fn, casts, result, err)
}

// ApplyVariadic applies a function to arguments of which the last is an array of more.
func (b *Binder) ApplyVariadic(at int, name string, args []Scalar) (Scalar, error) {
	types := make([]value.Type, len(args))
	for i, a := range args {
		types[i] = a.Type()
	}
	fn, casts, result, err := library.ResolveVariadic(name, types)
	return b.applied(at, args, fn, casts, result, err)
}

// applied is the call of a function that has been resolved.
func (b *Binder) applied(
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
		if out[i], err = b.Implicit(a, casts[i]); err != nil {
			return Scalar{}, err
		}
	}
	call := &expr.Call{Fn: b.Variant(fn, casts...), Args: out, T: result}
	err = b.collatedCall(call, args, at)
	return Scalar{Expr: b.Localized(call, args...), At: at}, err
}

// rowArgs prepares records for a function that takes them.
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
	return b.aligned(args)
}

// Boolean converts a scalar to a condition.
func (b *Binder) Boolean(s Scalar, clause string) (expr.Expr, error) {
	s, err := b.AsType(s, BoolType)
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

// Unify gives scalars their common type, as CASE, COALESCE, UNION and VALUES do.
func (b *Binder) Unify(list []Scalar, at int) ([]expr.Expr, value.Type, error) {
	list, err := b.aligned(list)
	if err == nil {
		list, err = b.sameEnum(list)
	}
	if err == nil {
		list, err = b.sameSpelling(list)
	}
	if err == nil {
		list, err = b.sameCollation(list, at)
	}
	if err != nil {
		return nil, value.Type{}, err
	}
	types := make([]value.Type, len(list))
	for i, s := range list {
		types[i] = s.Type()
	}
	t, err := library.CommonType(types)
	if err != nil {
		return nil, t, b.At(at, err)
	}
	if b.Options.ExactValues && (t.Kind == value.Numeric || t.Elem == value.Numeric) &&
		slices.ContainsFunc(list, isUntypedValue) {
		t.Precision, t.Scale = 0, 0 // a literal may have more digits
	}
	out := make([]expr.Expr, len(list))
	for i, s := range list {
		if out[i], err = b.Implicit(s, t); err != nil {
			return nil, t, err
		}
	}
	return out, t, nil
}

// isUntypedValue reports whether s is a parameter or a literal without a type, other than NULL.
func isUntypedValue(s Scalar) bool {
	c, ok := s.Expr.(expr.Const)
	return s.Untyped() && (s.Param > 0 || ok && !c.D.IsNull())
}

// Repeat accounts for an operand that a rewriting uses again.
func (b *Binder) Repeat(s Scalar) error {
	b.PayExpr(s.Expr)
	n := SizeOf(s.Expr, MaxRepeated)
	if b.repeated += n; b.repeated > MaxRepeated {
		return b.Errorf(s.At, StateTooComplex,
			"the statement repeats more than %d parts of expressions", MaxRepeated)
	}
	return b.CountParts(n, s.At)
}

// SizeOf counts the nodes of an expression, up to a limit.
func SizeOf(e expr.Expr, limit int) int {
	n := 0
	WalkWhile(e, func(expr.Expr) bool {
		n++
		return n <= limit
	})
	return n
}

// WalkWhile visits an expression, parents first, while visit says so.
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

// children are the operands of an expression.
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

// AllOf and AnyOf join conditions; more than one node may hold are nested, which evaluates alike.
func AllOf(list []expr.Expr) expr.Expr {
	return chunked(list, func(args []expr.Expr) expr.Expr { return &expr.And{Args: args} })
}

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
