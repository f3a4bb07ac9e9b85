package parse

import (
	"cmp"
	"slices"

	"github.com/multigres/multigres/go/common/parser"
	"github.com/multigres/multigres/go/common/parser/ast"

	"weir/protocol/feature"
)

// QUALIFY and TRY_CAST contain expressions, so they cannot be cut out. The grammar instead reads a
// longer text, in which they are spliced into forms that it knows:
//
//	QUALIFY c          WINDOW "weir qualify" AS (PARTITION BY COALESCE(c))
//	TRY_CAST(x AS t)   TRY_CAST(VARIADIC CAST(x AS t))
//
// Neither Raw.Text nor any position refers to that text.

const qualifyWindow = "weir qualify"

// Qualify returns the condition of a query's QUALIFY clause, or nil. The tree has it after the
// windows, which is its place in the text.
func Qualify(q *ast.SelectStmt) ast.Node {
	if w := q.WindowClause; w != nil && len(w.Items) > 0 {
		if t, ok := w.Items[len(w.Items)-1].(*ast.ResTarget); ok {
			return t.Val
		}
	}
	return nil
}

// TryCast returns the cast of a call that was written as TRY_CAST(x AS t), or nil.
func TryCast(f *ast.FuncCall) *ast.TypeCast {
	if !f.FuncVariadic || len(f.Funcname.Items) != 1 || lastName(f.Funcname) != "try_cast" ||
		f.Args == nil || len(f.Args.Items) != 1 || f.Over != nil || !IsNil(f.AggFilter) ||
		f.AggWithinGroup {
		return nil
	}
	cast, _ := f.Args.Items[0].(*ast.TypeCast)
	return cast
}

// nesting is what is known of the tokens directly inside a pair of parentheses.
type nesting struct {
	open                  int  // index of the opening token
	selects, from, window bool // the clauses of the current SELECT so far
	qualifies             bool // a condition of QUALIFY has begun and not ended
	tries                 bool // these are the parentheses of TRY_CAST
}

// splices returns the edits for the TRY_CAST calls and for the QUALIFY clauses among c.toks.
func (c *cutter) splices() (casts, clauses []edit) {
	qualify := c.rules.Supports(feature.Qualify)
	stack := []nesting{{open: -1}}
	for i := 0; i <= len(c.toks); i++ {
		l := &stack[len(stack)-1]
		if l.qualifies && c.endsQualify(i) {
			l.qualifies, clauses = false, append(clauses, edit{c.toks[i-1].end, c.toks[i-1].end, "))"})
		}
		switch {
		case c.punct(i, '('):
			stack = append(stack, nesting{open: i})
		case c.punct(i, ')') && len(stack) > 1:
			if stack = stack[:len(stack)-1]; l.tries {
				first, last := c.toks[l.open].end, c.toks[i].start
				casts = append(casts, edit{first, first, "VARIADIC CAST("}, edit{last, last, ")"})
			}
		case c.punct(i-1, '.'):
		case c.words(i, "as"):
			l.tries = c.tryCasts && !l.selects && c.words(l.open-1, "try_cast") && !c.punct(l.open-2, '.')
		case c.words(i, "select"):
			*l = nesting{open: l.open, selects: true}
		case c.words(i, "from") && !c.words(i-1, "distinct"):
			l.from = l.selects
		case c.words(i, "window"):
			l.window = l.from
		case qualify && l.from && !l.qualifies && c.beginsQualify(i):
			head := "WINDOW"
			if l.qualifies = true; l.window {
				head = ","
			}
			clauses = append(clauses, edit{
				c.toks[i].start, c.toks[i].end, head + ` "` + qualifyWindow + `" AS (PARTITION BY COALESCE(`,
			})
		}
	}
	return casts, clauses
}

// beginsQualify reports whether token i is the word QUALIFY between the end of an operand and the
// start of an expression. A name can stand there only as an alias with a column list.
func (c *cutter) beginsQualify(i int) bool {
	if !c.words(i, "qualify") || i == 0 || i+1 == len(c.toks) {
		return false
	}
	prev, next := c.toks[i-1], c.toks[i+1]
	operand := func(t token, keywords ...string) bool {
		switch t.kind {
		case parser.ICONST, parser.FCONST, parser.SCONST, parser.BCONST, parser.XCONST, parser.PARAM:
			return true
		}
		if k := parser.LookupKeyword(t.str); t.keyword && k != nil &&
			(k.Category == parser.ReservedKeyword || k.Category == parser.TypeFuncNameKeyword) {
			return slices.Contains(keywords, t.str) || slices.Contains(valueWords, t.str)
		}
		return t.word()
	}
	ends := prev.punct(')') || prev.punct(']') || operand(prev, "end", "isnull", "notnull") &&
		!prev.is("by") && !prev.is("between") && !c.words(i-3, "at", "time", "zone")
	return ends && (next.punct('(') || next.punct('-') || next.punct('+') ||
		operand(next, "not", "case", "cast", "array") ||
		(next.is("left") || next.is("right")) && c.punct(i+2, '('))
}

// valueWords are the reserved words that are expressions by themselves.
var valueWords = []string{
	"true", "false", "null", "current_date", "current_time", "current_timestamp", "localtime",
	"localtimestamp", "current_user", "current_role", "session_user", "user",
}

// endsQualify reports whether the condition of QUALIFY ends before token i.
func (c *cutter) endsQualify(i int) bool {
	if i == len(c.toks) || c.punct(i, ')') {
		return true
	}
	switch c.toks[i].kind {
	case parser.ORDER, parser.LIMIT, parser.OFFSET, parser.FETCH, parser.FOR, parser.UNION,
		parser.INTERSECT, parser.EXCEPT, parser.ON, parser.RETURNING:
		return !c.punct(i-1, '.')
	}
	return c.words(i, "with") && !c.words(i+1, "time")
}

// spliced is like tree for a text that may have QUALIFY or TRY_CAST. A text that parses with
// qualify as a name keeps that meaning.
func (c *cutter) spliced(text string, offset int, toks []token) (ast.Stmt, error) {
	within := *c
	within.toks = toks
	casts, clauses := within.splices()
	tree, err := c.edited(text, offset, toks, casts)
	if err == nil || clauses == nil {
		return tree, err
	}
	c.meter.Pay(grammarTicks * len(toks))
	if tree, err = c.edited(text, offset, toks, append(casts, clauses...)); err != nil {
		return nil, err
	}
	Visit(tree, func(n ast.Node) bool {
		if q, ok := n.(*ast.SelectStmt); ok && q.WindowClause != nil && !liftQualify(q.WindowClause) {
			err = &Error{
				SQLState: stateSyntax, Message: "QUALIFY takes one condition",
				Position: position(c.source, clauses[0].from),
			}
		}
		return true
	})
	return tree, err
}

// liftQualify replaces the window that stands for QUALIFY with its condition. It reports false if
// that is malformed.
func liftQualify(windows *ast.NodeList) bool {
	for i, n := range windows.Items {
		w, ok := n.(*ast.WindowDef)
		if !ok || w.Name != qualifyWindow {
			continue
		}
		if w.PartitionClause == nil || len(w.PartitionClause.Items) != 1 || i+1 < len(windows.Items) {
			return false
		}
		call, ok := w.PartitionClause.Items[0].(*ast.CoalesceExpr)
		if !ok || len(call.Args.Items) != 1 {
			return false
		}
		windows.Items[i] = ast.NewResTarget("", call.Args.Items[0])
	}
	return true
}

// edited parses a text with edits, none of which divides a token. An error points into the source.
func (c *cutter) edited(text string, offset int, toks []token, edits []edit) (ast.Stmt, error) {
	if len(edits) == 0 {
		return c.plainTree(text, offset, toks)
	}
	c.meter.Pay(startTicks*len(edits) + len(c.source)/8)
	slices.SortStableFunc(edits, func(a, b edit) int { return cmp.Compare(a.from, b.from) })
	whole := &translation{written: c.source, edits: edits}
	part := &translation{written: text}
	for _, e := range edits {
		part.edits = append(part.edits, edit{e.from - offset, e.to - offset, e.text})
	}
	longer, moved, by := *c, slices.Clone(toks), 0
	for i, t := range toks {
		for ; len(edits) > 0 && edits[0].to <= t.start; edits = edits[1:] {
			by += len(edits[0].text) - (edits[0].to - edits[0].from)
		}
		moved[i].start, moved[i].end = t.start+by, t.end+by
	}
	longer.source = whole.apply()
	tree, err := longer.plainTree(part.apply(), offset, moved)
	return tree, whole.relocate(longer.source, err)
}

// cutLateralTable turns [LATERAL] TABLE(f(x)) in FROM into [LATERAL] f(x).
func (c *cutter) cutLateralTable() error {
	for i := 1; i+3 < len(c.toks); i++ {
		if !c.words(i, "table") || !c.punct(i+1, '(') || !c.toks[i+2].word() ||
			!c.words(i-1, "lateral") && !c.words(i-1, "from") && !c.words(i-1, "join") &&
				!c.punct(i-1, ',') {
			continue
		}
		args := i + 3
		for c.punct(args, '.') {
			args += 2
		}
		if end := c.closing(i + 1); c.punct(args, '(') && end > 0 && c.closing(args) == end-1 {
			c.cut(end, end+1)
			c.cut(i, i+2)
		}
	}
	return nil
}
