package expr

import (
	"slices"
	"strings"

	"weir/internal/sqlquote"
	"weir/stream/fn"
	"weir/stream/fn/library"
	"weir/stream/fn/texts"
	"weir/stream/value"
)

// Print writes e as SQL, for EXPLAIN: columns by name (or $i beyond names), every operator in
// parentheses, literals with their type. CHECK constraints store this text, so it must not change.
func Print(e Expr, names []string) string {
	var b strings.Builder
	p := printer{Builder: &b, names: names}
	p.expr(e)
	return b.String()
}

type printer struct {
	*strings.Builder
	names   []string
	rebinds bool // see PrintSQL
	enums   Enums
}

func (p printer) expr(e Expr) {
	if p.rebinds && p.source(e) {
		return
	}
	switch e := e.(type) {
	case Column:
		if e.Index < len(p.names) {
			p.WriteString(p.names[e.Index])
		} else {
			p.WriteString("$" + value.Format(value.NewInt8(int64(e.Index))))
		}
	case Outer:
		p.WriteString("outer" + value.Format(value.NewInt8(int64(e.ID))))
	case Const:
		p.constant(e)
	case *Blob:
		p.WriteString("'" + e.Hash.String() + "'")
	case *Call:
		p.call(e)
	case *And:
		p.WriteByte('(')
		p.list(e.Args, " AND ")
		p.WriteByte(')')
	case *Or:
		p.WriteByte('(')
		p.list(e.Args, " OR ")
		p.WriteByte(')')
	case *Coalesce:
		p.WriteString("coalesce(")
		p.list(e.Args, ", ")
		p.WriteByte(')')
	case *Row:
		p.WriteString("ROW(")
		p.list(e.Args, ", ")
		p.WriteByte(')')
	case *Field:
		p.WriteByte('(')
		p.expr(e.Arg)
		p.WriteString(").")
		p.WriteString(e.Arg.Type().RecordFields()[e.Index].Name)
	case *Case:
		p.caseForm(e)
	}
}

func (p printer) list(es []Expr, sep string) {
	for i, e := range es {
		if i > 0 {
			p.WriteString(sep)
		}
		p.expr(e)
	}
}

func (p printer) constant(e Const) {
	switch k := e.T.Kind; {
	case e.D.IsNull():
		p.WriteString("NULL::" + e.T.String())
	case k == value.Bool && e.D.Bool():
		p.WriteString("true")
	case k == value.Bool:
		p.WriteString("false")
	case k == value.Int4 || k == value.Numeric && e.D.D.IsFinite():
		p.WriteString(value.Format(e.D))
	default:
		p.WriteString(sqlquote.Literal(value.Format(e.D)))
		if k != value.Text {
			p.WriteString("::" + e.T.String())
		}
	}
}

func (p printer) call(e *Call) {
	e = e.WithoutSettings()
	name, _, _ := strings.Cut(string(e.Fn), "(")
	name = fn.Original(name)
	written := library.Written(name)
	if parts := strings.Split(written, "%s"); written != "" && len(parts) == len(e.Args)+1 {
		p.WriteByte('(')
		for i, part := range parts {
			p.WriteString(part)
			if i < len(e.Args) {
				p.expr(e.Args[i])
			}
		}
		p.WriteByte(')')
		return
	}
	if op, word, ok := overName(name); ok {
		p.WriteByte('(')
		p.expr(e.Args[0])
		p.WriteString(" " + op + " " + word + " (")
		p.expr(e.Args[1])
		p.WriteString("))")
		return
	}
	if name == library.CutName || strings.HasPrefix(name, "read_array_") { // stand for casts
		name = fn.CastName
	}
	switch name {
	case "try":
		p.format("TRY_CAST(% AS ", e.Args[0])
		p.WriteString(p.typeName(e.T) + ")")
	case "current_user":
		p.WriteString("CURRENT_USER")
	case "clock_timestamp":
		p.WriteString("clock_timestamp()")
	case "session_user":
		p.WriteString("SESSION_USER")
	case "array", "array_nest":
		p.WriteString("ARRAY[")
		p.list(e.Args, ", ")
		p.WriteByte(']')
	case "array_get", "array_at":
		p.subscripts(e.Args, 1)
	case "array_slice", "array_part":
		p.subscripts(e.Args, 2)
	case fn.CastName, texts.TrimChar:
		p.expr(e.Args[0])
		p.WriteString("::" + e.T.String())
	case texts.CutChar:
		p.expr(e.Args[0])
		p.WriteString(`::"char"` + strings.TrimPrefix(e.T.String(), "text"))
	case texts.PadChar: // it is implicit in SQL
		p.expr(e.Args[0])
	case "wide_jsonb": // is written as what it stands for
		if e.Args[0].Type().Kind == value.Text {
			p.expr(e.Args[0])
			p.WriteString("::jsonb")
			return
		}
		name = "to_jsonb"
		fallthrough
	default:
		p.WriteString(name + "(")
		p.list(e.Args, ", ")
		p.WriteByte(')')
	}
}

// overName spells a function over an array: the operator, and ANY or ALL.
func overName(name string) (op, word string, ok bool) {
	word = "ANY"
	base, ok := strings.CutPrefix(name, library.AnyPrefix)
	if !ok {
		word = "ALL"
		if base, ok = strings.CutPrefix(name, library.AllPrefix); !ok {
			return "", "", false
		}
	}
	base = fn.Original(base)
	if op = library.Symbol(base); op == "" {
		op = base
	}
	return op, word, true
}

func (p printer) caseForm(e *Case) {
	p.WriteString("CASE")
	for i := range e.Whens {
		p.WriteString(" WHEN ")
		p.expr(e.Whens[i])
		p.WriteString(" THEN ")
		p.expr(e.Thens[i])
	}
	if e.Else != nil {
		p.WriteString(" ELSE ")
		p.expr(e.Else)
	}
	p.WriteString(" END")
}

// subscripts writes an array with its subscripts, or slices, which have two ends each.
func (p printer) subscripts(args []Expr, ends int) {
	if _, bare := args[0].(Column); bare || !p.rebinds {
		p.expr(args[0])
	} else {
		p.WriteByte('(')
		p.expr(args[0])
		p.WriteByte(')')
	}
	for part := range slices.Chunk(args[1:], ends) {
		p.WriteByte('[')
		p.list(part, ":")
		p.WriteByte(']')
	}
}
