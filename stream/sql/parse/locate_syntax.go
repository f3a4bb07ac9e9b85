package parse

import (
	"slices"

	"github.com/multigres/multigres/go/common/parser/ast"

	"weir/protocol/legacy"
)

// For some syntax, the grammar reorders operands or adds nodes that have no token. A search for
// these runs past the tokens of later nodes, which then lose clauses such as ASOF. That is
// legacy.StreamingClausesLost.

// special visits such syntax, and the nodes that the bug skips. It reports whether n is one.
func (l *locator) special(n ast.Node) bool {
	switch e := n.(type) {
	case *ast.A_Expr:
		if e.Kind != ast.AEXPR_NULLIF {
			return false
		}
		e.SetLocation(l.text("nullif"))
		l.nodes(e.Lexpr, e.Rexpr)
	case *ast.A_Const:
		if e.Location() >= 0 {
			return false
		}
		e.SetLocation(l.here()) // LIMIT ALL, FETCH FIRST ROW
	case *ast.FuncCall:
		return l.specialCall(e)
	case *ast.NamedArgExpr:
		e.SetLocation(l.name(e.Name))
		l.node(e.Arg)
	case *ast.MultiAssignRef:
		if e.SetLocation(l.here()); e.Colno == e.Ncolumns { // the columns share one source
			l.node(e.Source)
		}
	case *ast.ArrayExpr, *ast.A_Indirection, *ast.A_Indices:
		n.SetLocation(l.here())
		l.nodes(appendChildren(nil, n)...)
	default:
		return false
	}
	return true
}

func (l *locator) nodes(list ...ast.Node) {
	for _, n := range list {
		l.node(n)
	}
}

// specialCall visits a call whose arguments may be written in another order.
func (l *locator) specialCall(f *ast.FuncCall) bool {
	if f.Args == nil || len(f.Funcname.Items) != 2 {
		return false
	}
	args := slices.Clone(f.Args.Items)
	switch name := lastName(f.Funcname); {
	case name == "timezone" && !l.qualifiedCallFollows(name):
		f.SetLocation(l.here())
		slices.Reverse(args)
	case f.Funcformat != ast.COERCE_SQL_SYNTAX:
		return false
	case name == "position":
		f.SetLocation(l.text(name))
		slices.Reverse(args)
	case name == "btrim" || name == "ltrim" || name == "rtrim":
		if f.SetLocation(l.text("trim")); l.separator() == "from" {
			slices.Reverse(args)
		}
	case name == "substring":
		if f.SetLocation(l.text(name)); l.separator() == "for" && len(args) == 3 {
			args[1].SetLocation(l.here()) // the implied FROM 1
			args = slices.Delete(args, 1, 2)
		}
	default:
		return false
	}
	f.Args.SetLocation(l.here())
	l.nodes(args...)
	return true
}

func (l *locator) qualifiedCallFollows(name string) bool {
	l.meter.PaySearch(len(l.toks) - l.at)
	for i := l.at; i+2 < len(l.toks); i++ {
		if l.toks[i].punct('.') && l.toks[i+1].str == name && l.toks[i+2].punct('(') {
			return true
		}
	}
	return false
}

// separator returns the first FROM or FOR directly within the next parentheses, or "".
func (l *locator) separator() string {
	i, depth := l.at+1, 1
	defer func() { l.meter.PaySearch(2 * (i - l.at)) }()
	for ; i < len(l.toks) && depth > 0; i++ {
		switch t := l.toks[i]; {
		case t.punct('('):
			depth++
		case t.punct(')'):
			depth--
		case depth == 1 && separatesArguments(l.toks, i):
			return t.str
		}
	}
	return ""
}

// separatesArguments reports whether token i is the FROM or FOR of a call such as SUBSTRING.
func separatesArguments(toks []token, i int) bool {
	return (toks[i].is("from") || toks[i].is("for")) && i > 0 && !toks[i-1].is("distinct") &&
		!toks[i-1].punct('.')
}

// offsetComesFirst reports whether a query has OFFSET before LIMIT or FETCH.
func (l *locator) offsetComesFirst(q *ast.SelectStmt) bool {
	if l.rules.Has(legacy.StreamingClausesLost) || IsNil(q.LimitCount) || IsNil(q.LimitOffset) {
		return false
	}
	l.find(func(t token) bool { return t.is("limit") || t.is("fetch") || t.is("offset") })
	return l.at > 0 && l.toks[l.at-1].is("offset")
}
