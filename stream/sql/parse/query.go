package parse

import (
	"errors"

	"github.com/multigres/multigres/go/common/parser/ast"

	"weir/protocol"
	"weir/stream/cost"
)

// Errors for a text that is not a single query.
var (
	errNotOne   = errors.New("it is not exactly one statement")
	errNotQuery = errors.New("it is not a query")
)

// Query parses a text that consists of one query. It passes no other kind of statement to the
// grammar, because the browser build has a grammar that is reduced to queries.
func Query(text string, rules protocol.Rules, meter *cost.Meter) (Raw, error) {
	var toks []token
	var err error
	rules = StoredSyntax(rules)
	bound := cost.New(cost.MaxWork) // the caller's meter pays when the text is read again
	over := bound.Run(func() { text, toks, err = lexAs(text, rules, rules, bound) })
	if over != nil {
		err = TooMuchWork(over)
	}
	if err != nil {
		return Raw{}, err
	}
	return oneQuery(text, toks, rules, meter)
}

// PlainQuery is like Query in plainSyntax, so that every protocol version reads a text alike.
func PlainQuery(text string, meter *cost.Meter) (Raw, error) {
	toks, err := lex(text)
	if err != nil {
		return Raw{}, err
	}
	return oneQuery(text, toks, plainSyntax, meter)
}

func oneQuery(text string, toks []token, rules protocol.Rules, meter *cost.Meter) (Raw, error) {
	var first []token
	for i, t := range toks {
		if !t.punct(';') && (i == 0 || toks[i-1].punct(';')) {
			first = append(first, t)
		}
	}
	if len(first) != 1 {
		return Raw{}, errNotOne
	}
	_, rest, err := cutSettings(text, toks, rules)
	if err != nil {
		return Raw{}, err
	}
	if len(rest) < len(toks) {
		first = rest
	}
	if t := first[0]; !t.punct('(') && !t.is("select") && !t.is("with") && !t.is("values") &&
		!t.is("table") {
		return Raw{}, errNotQuery
	}
	raws, err := parseWith(text, rules, rules, (*translator).expressions, meter)
	if err != nil {
		return Raw{}, err
	}
	if _, ok := raws[0].Tree.(*ast.SelectStmt); !ok { // WITH ... INSERT
		return Raw{}, errNotQuery
	}
	return raws[0], nil
}
