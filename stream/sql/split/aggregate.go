package split

import (
	"cmp"
	"errors"
	"slices"
	"strconv"

	"weir/internal/txt"
	"weir/stream/sql"
	"weir/stream/value"
)

// twoPhase rewrites a query block into partial aggregation in the parts and final aggregation in
// the parent. HAVING, window functions, DISTINCT and LIMIT run only in the parent.
type twoPhase struct {
	*splitter
	v        *view
	b        *block
	selected []tokens
	keys     []partialColumn // the block's grouping expressions
	extra    []partialColumn // further grouping expressions of the parts
	states   []partialColumn // the parts' aggregates
	calls    int             // aggregate calls rewritten so far
	empty    bool            // a group can have no rows
	err      error           // the first failure
}

// partialColumn is a column of the parts' view.
type partialColumn struct {
	name, sql string
	tokens    tokens // only for keys
}

func (a *twoPhase) fail(format string, args ...any) string {
	a.err = cmp.Or(a.err, txt.Errorf(format, args...))
	return "NULL"
}

func (s *splitter) aggregate(v *view, b *block) error {
	a := &twoPhase{splitter: s, v: v, b: b, selected: b.expressions(), empty: len(b.group) == 0}
	if len(a.selected) != len(v.labels) {
		if len(b.group) == 0 {
			return errOtherShape
		}
		return errors.New("it groups with a star in its select list: list the columns by name")
	}
	group, names := a.groupBy(b.group), columnNames(v.Relation)
	var items []string
	for i, e := range a.selected {
		items = append(items, aliased(a.rewrite(e), names[i]))
	}
	distinct := b.quantifier(a.orderBy(b.on))
	tail := clause("HAVING", a.rewrite(b.having)) + clause("WINDOW", a.rewrite(b.window)) +
		clause("ORDER BY", a.orderBy(b.order)) + clause("", b.limit.String())
	if a.err != nil || a.calls == 0 && len(a.keys) == 0 {
		return cmp.Or(a.err, errOtherShape)
	}
	link := s.helper(v.Relation, "link")
	end, err := a.export(link)
	if err != nil {
		return err
	}
	if end != "" && !slices.Contains(group, quote(end)) {
		group = append(group, quote(end))
	}
	counted := a.countable()
	if counted {
		count := unique("parts", func(name string) bool { return slices.Contains(names, name) })
		items = append(items, aliased("count(DISTINCT network)", count))
	}
	query := selectList(distinct, items) + clause("FROM", link) + clause("GROUP BY", commas(group)) +
		tail
	if end == "" {
		return s.finish(v, v.finalHead(), query, counted)
	}
	err = s.finish(v, v.finalHead(), query+emitClause, counted)
	if err != nil || s.WaitSeconds == 0 {
		return err
	}
	running := s.helper(v.Relation, "running")
	s.note("it omits parts that are over %d s late; %s includes them", s.WaitSeconds, running)
	return s.finish(v, "CREATE MATERIALIZED VIEW "+running, query, counted)
}

// countable reports whether a parts column leaves the rows unchanged. It would defeat DISTINCT, and
// under LIMIT it would break the tie between rows that differ only as 1.0 and 1.00 do.
func (a *twoPhase) countable() bool {
	hiddenKey := slices.ContainsFunc(a.keys, func(k partialColumn) bool {
		return !slices.ContainsFunc(a.selected, k.tokens.equal)
	})
	if a.b.distinct || len(a.b.limit) > 0 && hiddenKey {
		a.note("it has no parts column, which could change the rows that DISTINCT or LIMIT keeps")
		return false
	}
	return true
}

// export defines the first phase and its link. It returns the link's watermark column, if any.
func (a *twoPhase) export(link string) (end string, err error) {
	head := a.helper(a.v.Relation, "partial") + a.v.options(true)
	closes := a.v.emit != "" && a.v.AppendOnly
	if closes {
		a.addWindowEnd()
	} else if a.v.emit != "" {
		a.note("a window appears when the first part closes it, and is updated as the others do")
	}
	var items, group []string
	for i, c := range slices.Concat(a.keys, a.extra, a.states) {
		if items = append(items, aliased(c.sql, c.name)); i < len(a.keys)+len(a.extra) {
			group = append(group, strconv.Itoa(i+1))
		}
	}
	r, err := a.partial(head, a.b.selecting("", items...)+clause("GROUP BY", commas(group))+a.v.emit)
	if err != nil {
		return "", err
	}
	// The argument of a DISTINCT call must not become a group of the parent.
	if end = windowEnd(r); closes && (end == "" || r.Key[0] >= len(a.keys)) {
		return "", errors.New("a link closes windows by a timestamp: group by window_end of TUMBLE, " +
			"which also has days and months")
	}
	return end, a.link(&a.part, r, link, end)
}

// addWindowEnd makes the end of the window a key where the binder has added it as a hidden one.
func (a *twoPhase) addWindowEnd() {
	named := func(name string) int {
		return slices.IndexFunc(a.keys, func(k partialColumn) bool {
			return k.tokens.column() && k.tokens[len(k.tokens)-1].Text == name
		})
	}
	start := named("window_start")
	if start < 0 || named("window_end") >= 0 || len(a.v.Key) == 0 {
		return
	}
	if c := a.v.Columns[a.v.Key[0]]; c.Name == "window_end" {
		end := slices.Clone(a.keys[start].tokens)
		end[len(end)-1].Text, end[len(end)-1].written = c.Name, c.Name
		a.key(end)
	}
}

// input returns the type of an expression over the block's input, which a part must be able to
// evaluate alone.
func (a *twoPhase) input(e string) (value.Type, keyness) {
	p, d, err := a.probe(a.b.selecting("", e+" AS probe"))
	if err != nil {
		a.fail("a part cannot evaluate %s: %w", e, err)
		return value.Type{}, notKey
	}
	return p.Schema()[0].Type, d.key(0)
}

// groupBy records the keys of a GROUP BY list, and returns the list for the parent.
func (a *twoPhase) groupBy(list tokens) (out []string) {
	for _, e := range list.list() {
		e = unwrap(e)
		open := e.find("(")
		if e.parenthesised() && !e.subquery(0) || open == 1 && e.is(0, "rollup", "cube") ||
			open == 2 && e.is(0, "grouping") {
			if open < len(e) {
				a.empty = true
				out = append(out, e[:open].String()+"("+commas(a.groupBy(e.inside(open)))+")")
				continue
			}
		}
		if e.is(0, "tumble", "hop", "session") && e.is(1, "(") {
			a.fail("GROUP BY %s is not split: use the window table function in FROM", e)
		}
		if i := outputIndex(e, a.v.labels); i >= 0 { // an input column takes precedence
			if _, err := a.whole.plan(a.b.selecting("", e.String())); err != nil || !e.column() {
				e = unwrap(a.selected[i])
			}
		}
		out = append(out, quote(a.key(e)))
	}
	return out
}

// key adds a grouping expression, and returns the name of its column. Only a column reference
// keeps its name, so an expression that rewrite overlooks fails to bind in the parent.
func (a *twoPhase) key(e tokens) string {
	for _, k := range a.keys {
		if k.tokens.equal(e) {
			return k.name
		}
	}
	a.input(e.String())
	name := e[len(e)-1].Text
	if !e.column() || reserved(name) || a.taken(name) || len(e) > 1 && a.mergesColumns() {
		name = a.newName("group_key")
	}
	a.keys = append(a.keys, partialColumn{name, e.String(), e})
	return name
}

// mergesColumns reports whether x and t.x can be different columns.
func (a *twoPhase) mergesColumns() bool { return a.b.source.has("using", "natural") }

func (a *twoPhase) taken(name string) bool {
	return slices.ContainsFunc(slices.Concat(a.keys, a.extra, a.states),
		func(c partialColumn) bool { return c.name == name })
}

func (a *twoPhase) newName(base string) string {
	return unique(base, func(name string) bool { return a.names[name] || a.taken(name) })
}

// column adds an expression to a list unless it is there, and returns the name of its column.
func (a *twoPhase) column(list *[]partialColumn, base, text string) string {
	i := slices.IndexFunc(*list, func(c partialColumn) bool { return c.sql == text })
	if i < 0 {
		i, *list = len(*list), append(*list, partialColumn{name: a.newName(base), sql: text})
	}
	return quote((*list)[i].name)
}

func (a *twoPhase) orderBy(list tokens) string {
	var out []string
	names := append(columnNames(a.v.Relation), "parts")
	for _, item := range list.list() {
		e, direction := sortTerm(item)
		i := outputIndex(e, a.v.labels)
		if i < 0 {
			i = slices.IndexFunc(a.selected, e.equal)
		}
		text := strconv.Itoa(i + 1)
		if i < 0 {
			if text = a.rewrite(e); slices.Contains(quoted(names), text) {
				text = "coalesce(" + text + ")" // a bare name would mean the output column
			}
		}
		out = append(out, text+direction)
	}
	return commas(out)
}

// rewrite translates an expression over groups into one over the link.
func (a *twoPhase) rewrite(e tokens) string {
	var out tokens
	for i := 0; i < len(e); {
		text, end := a.matchKey(e, i)
		if end == i {
			text, end = a.matchCall(e, i)
		}
		if end > i {
			out, i = append(out, e[i].replacedBy(text)), end
			continue
		}
		end = max(i+1, e.nameEnd(i))
		if e.subquery(i) {
			end = e.next(i)
			if _, err := a.parent.plan(e.inside(i).String()); err != nil || len(a.b.with) > 0 {
				a.fail("the parent cannot evaluate the subquery %s: join with it instead", e[i:end])
			}
		} else if end == i+1 && e.name(i) && reserved(e[i].Text) {
			a.fail("a link has its own column %s: spell it as in GROUP BY", e[i].Text)
		}
		out, i = append(out, e[i:end]...), end
	}
	return out.String()
}

// matchKey finds a grouping expression that starts at token i. It returns i if there is none.
func (a *twoPhase) matchKey(e tokens, i int) (text string, end int) {
	end = i
	if e.is(i-1, ".", "::", "as", "over") {
		return "", i
	}
	for _, k := range a.keys {
		to := i + len(k.tokens)
		match := to <= len(e) && k.tokens.equal(e[i:to])
		if !match && len(k.tokens) == 1 && k.tokens.column() && !a.mergesColumns() {
			to = e.nameEnd(i)
			match = to > i && k.tokens.equal(e[to-1:to])
		}
		if !match || to <= end || e.is(to, "(", ".") {
			continue
		}
		// With operators in the key, the same tokens can be a different subexpression: a+b in a+b*c.
		n := k.tokens.nameEnd(0)
		atomic := k.tokens.column() || n > 0 && k.tokens[n:].parenthesised()
		delimited := (i == 0 || e.is(i-1, "(", ",", "when", "then", "else", "by")) &&
			(to == len(e) || e.is(to, ")", ",", "when", "then", "else", "end", "asc", "desc", "order"))
		if atomic || delimited && (len(k.tokens) > 1 || len(e) == 1) {
			if text, end = quote(k.name), to; to == i+1 && e[i].Text == k.name {
				text = e[i].written // it may be a keyword here, as in extract(year FROM t)
			}
		}
	}
	return text, end
}

// matchCall rewrites a function call that starts at token i, unless it is a window function.
func (a *twoPhase) matchCall(e tokens, i int) (text string, end int) {
	open := e.nameEnd(i)
	if open == i || !e.is(open, "(") || e.subquery(open) {
		return "", i
	}
	c := call{name: e[open-1].Text, args: e.inside(open)}
	if end = e.next(open); e.is(end, "within") {
		end = e.next(end + 2)
	}
	if e.is(end, "filter") && e.is(end+1, "(") {
		c.filter, end = e.inside(end + 1)[1:].String(), e.next(end+1)
	}
	if e.is(end, "over", "ignore", "respect") {
		return "", i
	}
	if open == i+1 && slices.Contains(decomposable, c.name) {
		a.calls++
		return a.merge(c), end
	}
	before := a.calls
	text = e[i:open].String() + "(" + a.rewrite(c.args) + ")"
	if a.calls == before && !e[i:end].has("grouping") {
		// Only the binder knows all aggregates, and it rejects them in GROUP BY.
		_, err := a.whole.plan(a.b.selecting("", "1") + " GROUP BY " + e[i:end].String())
		if bad, ok := errors.AsType[*sql.Error](err); ok && bad.SQLState == "42803" {
			a.fail("%s cannot be combined from partial results: add %s to GROUP BY, or compute it on "+
				"an export", c.name, quote(a.By))
		}
	}
	return text, end
}
