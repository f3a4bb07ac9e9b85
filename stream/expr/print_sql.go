package expr

import (
	"slices"
	"strings"

	"weir/stream/fn"
	"weir/stream/fn/library"
	"weir/stream/fn/texts"
	"weir/stream/value"
)

// Enums returns the SQL name and the labels of the enum with a catalog number. For a negative
// number, it returns the name of the domain or row type whose id is the opposite.
type Enums func(number int) (name string, labels []string)

// PrintSQL is like Print, but writes the calls that the binder has added as the SQL that they stand
// for, so that the text can be bound again. The caller quotes the names of columns. If enums is
// nil, enums are written as text.
//
// ALTER COLUMN TYPE binds this text, so it is part of protocol version 3.
func PrintSQL(e Expr, names []string, enums Enums) string {
	var b strings.Builder
	printer{Builder: &b, names: names, rebinds: true, enums: enums}.expr(e)
	return b.String()
}

// SpellUTC prepares an expression that does not follow the session for PrintSQL. Its ordinary casts
// between the timestamp types stand for AT TIME ZONE 'UTC'.
func SpellUTC(e Expr) Expr {
	utc := Const{D: value.NewText("UTC"), T: value.Of(value.Text)}
	return Rewrite(e, func(e Expr) Expr {
		call, ok := e.(*Call)
		if ok && (call.Fn == fn.CastID(value.Timestamp, value.TimestampTZ) ||
			call.Fn == fn.CastID(value.TimestampTZ, value.Timestamp)) {
			return &Call{Fn: "timezone", Args: []Expr{utc, call.Args[0]}, T: call.T}
		}
		return e
	})
}

// userCall is the function of the calls that UserCall returns.
const userCall = "user_call"

// UserCall returns an expression that only PrintSQL accepts. It is written as the call of a
// user-defined function, whose name the caller has quoted.
func UserCall(name string, variadic bool, args []Expr, result value.Type) Expr {
	head := []Expr{Const{D: value.NewText(name)}, Const{D: value.NewBool(variadic)}}
	return &Call{Fn: userCall, Args: append(head, args...), T: result}
}

func (p printer) userCall(e *Call) {
	p.WriteString(e.Args[0].(Const).D.S + "(")
	for i, arg := range e.Args[2:] {
		if i > 0 {
			p.WriteString(", ")
		}
		if i == len(e.Args)-3 && e.Args[1].(Const).D.Bool() {
			p.WriteString("VARIADIC ")
		}
		p.expr(arg)
	}
	p.WriteString(")")
}

// source writes e and returns true if its form in Print would not bind, or would bind to something
// else.
func (p printer) source(e Expr) bool {
	switch e := e.(type) {
	case Const:
		return p.typedConstant(e)
	case *Coalesce: // with one argument it changes only the type
		return len(e.Args) == 1 && p.relabelled(e.Args[0], e.T)
	case *Row:
		if e.T.RowID() != 0 {
			p.WriteString("ROW(")
			p.list(e.Args, ", ")
			p.WriteString(")::" + p.typeName(e.T))
			return true
		}
	case *Field:
		p.format("(%)", e.Arg)
		p.WriteString("." + texts.QuoteIdent(e.Arg.Type().RecordFields()[e.Index].Name))
		return true
	case *Call:
		return p.comparison(e) || p.sourceCall(e.WithoutSettings())
	}
	return false
}

// format writes text with an argument in place of each percent sign.
func (p printer) format(text string, args ...Expr) {
	for i, part := range strings.Split(text, "%") {
		if p.WriteString(part); i < len(args) {
			p.expr(args[i])
		}
	}
}

func elementOf(t value.Type) value.Type {
	if t.Kind == value.Array {
		return t.ElemType()
	}
	return t
}

func (p printer) typeName(t value.Type) string {
	n := elementOf(t).EnumNumber()
	if t.RowID() != 0 {
		n = -int(t.RowID())
	}
	if n == 0 || p.enums == nil {
		return t.String()
	}
	name, _ := p.enums(n)
	if t.Kind == value.Array {
		name += "[]"
	}
	return name
}

func (p printer) cast(e Expr, to value.Type) {
	if c, ok := e.(Const); ok && (c.T.Kind == value.Int4 || c.T.Kind == value.Numeric) &&
		strings.HasPrefix(value.Format(c.D), "-") {
		p.format("(%)", e)
	} else {
		p.expr(e)
	}
	p.WriteString("::" + p.typeName(to))
}

// typedConstant writes the constants that Print writes with another type.
func (p printer) typedConstant(e Const) bool {
	switch t := elementOf(e.T); {
	case t.Collation() > 0:
		plain := value.Type{Kind: e.T.Kind, Elem: e.T.Elem}
		return p.relabelled(Const{D: e.D, T: plain}, e.T)
	case !t.Read() && !t.IsChar() && t.EnumNumber() == 0 && t.RowID() == 0 &&
		(e.T.Kind != value.Numeric || strings.Contains(value.Format(e.D), ".")):
		return false
	case e.D.IsNull():
		p.WriteString("NULL::" + p.typeName(e.T))
	default:
		p.cast(Const{D: value.NewText(value.Format(e.D)), T: value.Of(value.Text)}, e.T)
	}
	return true
}

// relabelled writes a change between two types that are stored as text.
func (p printer) relabelled(e Expr, to value.Type) bool {
	switch from := e.Type(); {
	case to.RowID() != 0:
		p.cast(e, to)
	case elementOf(to).Kind != value.Text:
		return false
	case callName(e) == texts.PadChar: // a cast would remove the spaces again
		p.expr(e)
	case to.Collation() > 0:
		p.format(`(% COLLATE "C")`, e)
	case from.Collation() > 0 && !elementOf(to).Declared():
		p.format(`(% COLLATE "default")`, e)
	default:
		p.cast(e, to)
	}
	return true
}

// callName returns the name of the function that e calls, without a variant, or "".
func callName(e Expr) string {
	call, ok := e.(*Call)
	if !ok {
		return ""
	}
	name, _, _ := strings.Cut(string(call.WithoutSettings().Fn), "(")
	return fn.Original(name)
}

// comparison writes an inequality between the ranks of enums as one between their values.
func (p printer) comparison(e *Call) bool {
	op, _, quantified := overName(callName(e))
	if !quantified {
		op = library.Symbol(callName(e))
	}
	if len(e.Args) != 2 || !slices.Contains([]string{"<", "<=", ">", ">="}, op) {
		return false
	}
	x, y := p.ranked(e.Args[0]), p.ranked(e.Args[1])
	if x == nil || y == nil || elementOf(x.Type()) != elementOf(y.Type()) {
		return false
	}
	p.call(&Call{Fn: e.Fn, Args: []Expr{x, y}, T: e.T})
	return true
}

// ranked returns the enum, or the array of enums, whose rank e computes, or nil.
func (p printer) ranked(e Expr) Expr {
	call, _ := e.(*Call)
	if call != nil && call.Fn == texts.EnumRanks {
		return call.Args[0]
	}
	if callName(e) != "array_position" || len(call.Args) != 2 || p.enums == nil {
		return nil
	}
	list, _ := call.Args[0].(Const)
	n := call.Args[1].Type().EnumNumber()
	if n == 0 || list.D.IsNull() || list.T != value.ArrayOf(value.Of(value.Text)) {
		return nil
	}
	if _, labels := p.enums(n); !slices.EqualFunc(value.ArrayElems(list.D), labels,
		func(d value.Datum, label string) bool { return d.S == label }) {
		return nil
	}
	return call.Args[1]
}

// sourceCall writes the calls that SQL spells differently, or not at all.
func (p printer) sourceCall(e *Call) bool {
	name := callName(e)
	switch base, variadic := strings.CutPrefix(name, library.VariadicPrefix); {
	case e.Fn == texts.SortKey, e.Fn == texts.SortedText, e.Fn == texts.EnumRanks:
		p.expr(e.Args[0]) // comparisons add them again
	case name == "one_dimension", name == "two_columns":
		p.expr(e.Args[0]) // the binder adds them again
	case e.Fn == userCall:
		p.userCall(e)
	case name == library.Checked:
		p.checked(e)
	case name == library.MapRows && e.T.RowID() == 0: // ranks, or a common type
		p.expr(e.Args[0])
	case name == library.MapRows:
		p.cast(e.Args[0], e.T)
	case name == fn.CastName || name == texts.TrimChar || e.Fn == texts.EnumLabel ||
		name == library.CutName || strings.HasPrefix(name, "read_array_"):
		p.cast(castOperand(e), e.T)
	case (name == "array_get" || name == "array_at") && e.T.EnumNumber() > 0 &&
		e.T != elementOf(e.Args[0].Type()): // the label of a rank
		p.cast(&Call{Fn: e.Fn, Args: e.Args, T: value.Of(value.Text)}, e.T)
	case name == "position":
		p.format("POSITION(% IN %)", e.Args[1], e.Args[0])
	case name == "extract":
		p.format("EXTRACT(% FROM %)", e.Args...)
	case name == "quotient":
		p.format("div(%, %)", e.Args...)
	case name == "currval" && Equal(e.Args[0], Const{D: value.NewInt8(0), T: e.T}):
		p.WriteString("lastval()")
	case variadic:
		p.format(fn.Original(base)+"("+strings.Repeat("%, ", len(e.Args)-1)+"VARIADIC %)", e.Args...)
	default:
		return false
	}
	return true
}

// checked writes a call of library.Checked as the cast to its domain.
func (p printer) checked(e *Call) {
	id, _ := e.Args[2].(Const)
	if id.D.I == 0 || p.enums == nil {
		p.expr(e.Args[0])
		return
	}
	name, _ := p.enums(-int(max(id.D.I, -id.D.I)))
	if id.D.I < 0 {
		name += "[]"
	}
	p.format("(%)", e.Args[0])
	p.WriteString("::" + name)
}

// castOperand skips the text through which the binder casts to timetz, since the session's
// DateStyle would apply to it.
func castOperand(cast *Call) Expr {
	if inner := cast.Args[0]; cast.T == value.TimeTZ() && callName(inner) == fn.CastName {
		if from := inner.(*Call).Args[0]; from.Type().Kind == value.TimestampTZ {
			return from
		}
	}
	return cast.Args[0]
}
