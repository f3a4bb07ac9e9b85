package split

import (
	"errors"
	"slices"
	"strings"

	"weir/stream/plan"
)

// hoist moves each uncorrelated subquery that needs rows of several parts into a view of its own,
// splits that view, and makes v read it.
func (s *splitter) hoist(v *view) error {
	out, err := s.hoistChained(v)
	if err == nil {
		out, err = s.hoistWithin(v, out, nil)
	}
	if err == nil {
		v.query, err = lex(out.String())
	}
	return err
}

// hoistChained hoists the WITH queries of a view, each with the earlier ones that it reads.
func (s *splitter) hoistChained(v *view) (tokens, error) {
	main := v.query.find("select")
	if !v.query.is(0, "with") || v.query.is(1, "recursive") || main == len(v.query) {
		return v.query, nil
	}
	ctes := v.query[1:main].list()
	for i, cte := range ctes {
		open := cte.find("as")
		if open += cte[open:].find("("); !cte[open:].parenthesised() {
			return v.query, nil // the main query starts with a parenthesis
		}
		if !cte.is(open+1, "select") {
			continue
		}
		q, err := withUsed(ctes[:i], cte.inside(open))
		if err != nil {
			return nil, err
		}
		if p, err := s.whole.plan(q.String()); err != nil || s.evaluable(p) {
			continue
		}
		if q, err = s.hoistQuery(v, q, nil); err == nil {
			ctes[i], err = lex(cte[:open].String() + " (" + q.String() + ")")
		}
		if err != nil {
			return nil, err
		}
	}
	return withUsed(ctes, v.query[main:])
}

// withUsed puts in front of a query those WITH queries that it may read.
func withUsed(ctes []tokens, q tokens) (tokens, error) {
	var used []string
	readers := slices.Clone(q)
	for _, cte := range slices.Backward(ctes) {
		if readers.mentions(cte[0].Text) {
			used, readers = slices.Insert(used, 0, cte.String()), append(readers, cte...)
		}
	}
	return lex(clause("WITH", commas(used)) + " " + q.String())
}

// evaluable reports whether the parts alone, or the parent alone, can evaluate a plan.
func (s *splitter) evaluable(p plan.Node) bool {
	_, err := s.distribute(p)
	return err == nil
}

// hoistWithin hoists from the operands of a set operation and from parentheses. ctes are the names
// of the WITH queries in scope.
func (s *splitter) hoistWithin(v *view, q tokens, ctes []string) (out tokens, err error) {
	if q.is(0, "with") {
		for _, cte := range q[1:q.find("select")].list() {
			if cte.is(0, "recursive") {
				cte = cte[1:]
			}
			ctes = append(slices.Clip(ctes), cte[0].Text)
		}
	}
	operands := q.find(setOperators...) < len(q)
	for i := 0; i < len(q) && err == nil; {
		end := i + 1
		var inner tokens
		switch {
		case operands && q.is(i, "select"):
			end = i + min(q[i:].find(setOperators...), q[i:].find("order", "limit", "offset", "fetch"))
			inner, err = s.hoistQuery(v, q[i:end], ctes)
			out = append(out, inner...)
		case q.is(i, "("):
			end = q.next(i)
			inner, err = s.hoistQuery(v, q.inside(i), ctes)
			out = append(append(append(out, q[i]), inner...), q[end-1])
		default:
			out = append(out, q[i])
		}
		i = end
	}
	return out, err
}

// hoistQuery hoists q itself if it can, and otherwise from within it.
func (s *splitter) hoistQuery(v *view, q tokens, ctes []string) (tokens, error) {
	if !q.is(0, "select", "with") || slices.ContainsFunc(ctes, q.mentions) {
		return s.hoistWithin(v, q, ctes)
	}
	p, err := s.whole.plan(q.String())
	if err != nil { // it is correlated
		return s.hoistWithin(v, q, ctes)
	}
	if s.evaluable(p) {
		return q, nil
	}
	if q.find("order") < len(q) { // the outer query can observe the order, which a view would lose
		return s.hoistWithin(v, q, ctes)
	}
	if v.emit != "" || v.options(true) != "" {
		return nil, errors.New("a subquery needs rows of several parts: make it a view of its own " +
			"with EMIT ON WINDOW CLOSE")
	}
	name, columns := s.helper(v.Relation, "subquery"), linkable(labels(p))
	var st statement
	st.Text = createView(name+" ("+commas(quoted(columns))+")", " "+q.String())
	r, err := s.whole.add(st.Text)
	if err == nil {
		st.tokens, err = lex(st.Text)
	}
	if err == nil {
		_, err = s.view(parseView(r, st))
	}
	return tokens{q[0].replacedBy(strings.TrimSpace(renaming(columns, labels(p), name)))}, err
}
