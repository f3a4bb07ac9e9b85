package explicit

import (
	"slices"

	"weir/stream/expr"
	"weir/stream/sql/parse"
	"weir/stream/sql/statement"
)

// columnDefault inserts the default of a column explicitly into INSERT INTO t (columns) VALUES ...,
// so that a later round can rewrite its calls.
func (e *editor) columnDefault(use statement.SettingUse) {
	if slices.Contains(e.filled, use.Column) || !e.is(0, "insert") || expr.Draws(use.Default) {
		return
	}
	e.filled = append(e.filled, use.Column)
	open := slices.IndexFunc(e.toks, func(t parse.Token) bool { return e.text[t.Start] == '(' })
	names, end := e.list(open)
	values := end + 1
	if e.is(values, "overriding") {
		values += 3
	}
	if names == nil || e.is(open-1, "values") || !e.is(values, "values") {
		return
	}
	text := expr.PrintSQL(use.Default, nil, nil)
	add := func(before int, item string) {
		at := e.toks[before].Start
		e.edits = append(e.edits, edit{lo: at, hi: at, text: ", " + item})
	}
	column := slices.IndexFunc(names, func(i int) bool { return e.toks[i].Text == use.Column })
	if column < 0 {
		add(end, parse.QuoteIdent(use.Column))
	}
	for at := values; at == values || e.is(at, ","); at = end + 1 {
		var items []int
		switch items, end = e.list(at + 1); {
		case len(items) != len(names):
			return
		case column < 0:
			add(end, text)
		case e.is(items[column], "default"):
			t := e.toks[items[column]]
			e.edits = append(e.edits, edit{lo: t.Start, hi: t.End, text: text})
		}
	}
}

// list returns the first token of each item in the parenthesised list that starts at token open,
// and the closing token.
func (e *editor) list(open int) (items []int, end int) {
	if !e.is(open, "(") {
		return nil, open
	}
	depth := 0
	for i := open; i < len(e.toks); i++ {
		switch {
		case e.is(i, "(", "["):
			depth++
		case e.is(i, ")", "]"):
			depth--
		}
		if depth == 0 {
			return items, i
		}
		if i == open || depth == 1 && e.is(i, ",") {
			items = append(items, i+1)
		}
	}
	return nil, open
}
