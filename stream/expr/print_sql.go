package expr

import (
	"strings"

	"weir/stream/fn/texts"
	"weir/stream/value"
)

// PrintSQL is like Print, but writes the calls that the binder has added as the SQL that they stand
// for, so that the text can be bound again. The caller quotes the names of columns and enums.
func PrintSQL(e Expr, names []string) string {
	var b strings.Builder
	printer{Builder: &b, names: names, rebinds: true}.expr(e)
	return b.String()
}

// source writes e and returns true if its form in Print would not bind, or would bind to something
// else.
func (p printer) source(e Expr) bool {
	switch e := e.(type) {
	case *Coalesce: // with one argument it changes only the type
		if len(e.Args) != 1 || !e.Args[0].Type().HasChar() || e.T.Kind == value.Record {
			return false
		}
		p.expr(e.Args[0])
		p.WriteString("::" + e.T.String())
		return true
	case *Call:
		switch e.Fn {
		case texts.SortKey, texts.SortedText, texts.EnumRanks: // comparisons add them again
			p.expr(e.Args[0])
		case texts.EnumLabel:
			name, _ := e.Args[2].(Const)
			p.expr(e.Args[0])
			p.WriteString("::" + name.D.S)
		case "position(text,text)": // the keyword takes its arguments with IN
			p.call(&Call{Fn: "strpos", Args: e.Args, T: e.T})
		default:
			return false
		}
		return true
	}
	return false
}
