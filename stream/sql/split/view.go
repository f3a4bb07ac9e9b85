package split

import (
	"cmp"
	"errors"
	"fmt"
	"slices"
	"strings"

	"weir/stream/catalog"
	"weir/stream/plan"
	"weir/stream/sql"
)

const emitClause = "\n  EMIT ON WINDOW CLOSE"

// view is a view that is being split.
type view struct {
	*catalog.Relation          // in the whole application
	text              string   // its statement
	head              tokens   // up to AS
	query             tokens   // without EMIT
	emit              string   // emitClause or ""
	labels            []string // the names of the query's columns, which the view may rename
	collect           bool
}

func parseView(r *catalog.Relation, st statement) *view {
	ts := slices.Clone(st.tokens)
	v := &view{Relation: r, text: st.Text}
	for i := 0; i < len(ts); i = ts.next(i) {
		if ts.is(i, "emit") && ts.is(i+1, "on") && ts.is(i+2, "window") {
			ts, v.emit = slices.Delete(ts, i, i+4), emitClause
		}
	}
	if n := len(ts); ts.is(n-2, "with") && ts.is(n-1, "data") {
		ts = ts[:n-2]
	}
	as := ts.find("as")
	v.head, v.query = ts[:as], ts[as+1:]
	for v.query.parenthesised() {
		v.query = v.query.inside(0)
	}
	return v
}

// options returns the WITH clause for one phase. Lateness applies where the events are, and the
// other options to the result. Rows can fail in both.
func (v *view) options(inPart bool) string {
	var list []string
	if i := v.head.find("with"); v.head.is(i+1, "(") {
		for _, o := range v.head.inside(i + 1).list() {
			if (o[0].Text == "allowed_lateness") == inPart || o[0].Text == "on_error" {
				list = append(list, o.String())
			}
		}
	}
	if len(list) == 0 {
		return ""
	}
	return " WITH (" + commas(list) + ")"
}

// finalHead returns the start of the statement that defines the second phase.
func (v *view) finalHead() string {
	return v.head[:v.head.find("with", "(")].String() + v.options(false)
}

func labels(p plan.Node) (names []string) {
	for _, f := range p.Schema() {
		if !f.Hidden {
			names = append(names, f.Name)
		}
	}
	return names
}

// view places a view.
func (s *splitter) view(v *view) (Placement, error) {
	query := v.query.String() + v.emit
	p, err := s.whole.plan(query)
	if err != nil {
		return Refused, err
	}
	placement, err := s.divide(v, p)
	home := s.placed[v.ID].location
	linked := home == central || slices.ContainsFunc(plan.Inputs(p), func(id uint32) bool {
		return s.stored(id).location != home
	})
	if err == nil && linked {
		err = s.whole.checkOrder(query)
	}
	return placement, err
}

// divide chooses the rewrite for a view with the plan p.
func (s *splitter) divide(v *view, p plan.Node) (Placement, error) {
	for _, id := range plan.Inputs(p) {
		if s.stored(id).location == unavailable {
			return Refused, fmt.Errorf("it reads %s, which cannot be split", s.whole.cat.ByID(id).Name)
		}
	}
	v.labels = labels(p)
	d, obstacle := s.distribute(p)
	if obstacle == nil && d.location == partitioned {
		s.placed[v.ID] = d.project(plan.Visible(p.Schema()))
		return s.local(v, p)
	}
	s.placed[v.ID] = distribution{location: central}
	if obstacle == nil {
		s.placed[v.ID] = distribution{location: d.location}
	}
	if _, err := s.parent.bind(v.text); err == nil || obstacle == nil {
		return InParent, s.finish(v, v.head.String(), clause("", v.query.String())+v.emit, false)
	}
	if err := s.hoist(v); err != nil {
		return Refused, err
	}
	if _, err := s.parent.plan(v.query.String()); err == nil {
		return Merged, s.finish(v, v.head.String(), clause("", v.query.String())+v.emit, false)
	}
	b := parseBlock(v.query)
	if b == nil {
		return Refused, obstacle
	}
	if _, _, err := s.probe(b.selecting("", "1")); err != nil {
		return Refused, err
	}
	err := s.topN(v, b)
	if errors.Is(err, errOtherShape) {
		err = s.aggregate(v, b)
	}
	if errors.Is(err, errOtherShape) {
		err = obstacle
	}
	return Merged, err
}

// errOtherShape reports that a rewrite does not apply to a query.
var errOtherShape = errors.New("the query has another shape")

// probe checks that the result of a query is the union of its results in the parts.
func (s *splitter) probe(query string) (p plan.Node, d distribution, err error) {
	if p, err = s.whole.plan(query); err != nil {
		return nil, d, err
	}
	if d, err = s.distribute(p); err == nil && d.location != partitioned {
		err = errors.New("a subquery reads rows of the parts: compute it in a view of its own")
	}
	return p, d, err
}

// local places a view that each part computes alone.
func (s *splitter) local(v *view, p plan.Node) (Placement, error) {
	if err := s.broadcast(p); err != nil {
		return Refused, err
	}
	r, err := s.part.add(v.text)
	if err != nil {
		return Refused, fmt.Errorf("a part cannot run it: %w", err)
	}
	if err := sameColumns(visible(v.Relation), visible(r)); err != nil || !v.collect {
		return InParts, err
	}
	watermark := ""
	if b := parseBlock(v.query); b != nil && len(b.group) > 0 && !v.query.has("over") {
		watermark = windowEnd(r)
	}
	return Collected, s.mirror(&s.part, &s.parent, v.Relation, watermark)
}

// partial defines the first phase of a view in the parts.
func (s *splitter) partial(head, query string) (*catalog.Relation, error) {
	p, err := s.whole.plan(query)
	if err == nil {
		err = s.broadcast(p)
	}
	if err != nil {
		return nil, err
	}
	r, err := s.part.add(createView(head, query))
	if err != nil {
		return nil, fmt.Errorf("a part cannot run its first phase: %w", err)
	}
	return r, nil
}

// finish defines a view in the parent. counted says that the query ends with a parts column.
func (s *splitter) finish(v *view, head, query string, counted bool) error {
	query, err := s.hideCounts(query)
	if err == nil && s.placed[v.ID].location == central {
		err = s.parent.checkOrder(query)
	}
	if err != nil {
		return err
	}
	r, err := s.parent.add(head + " AS" + query)
	if e, ok := errors.AsType[*sql.Error](err); ok {
		hint := "compute the totals in a simpler view, and the rest in a view over it"
		if e.SQLState == "42703" || e.SQLState == "42P01" {
			hint = "list each selected expression in GROUP BY, spelled the same way"
		} else if v.emit != "" {
			hint = "use EMIT ON WINDOW CLOSE in the views that it reads too"
		}
		return fmt.Errorf("the parent cannot run it (%s): %s", e.Message, hint)
	}
	if err != nil {
		return err
	}
	columns := visible(r)
	if s.counted[r.ID] = counted; counted {
		columns = columns[:len(columns)-1]
	}
	return sameColumns(visible(v.Relation), columns)
}

// hideCounts keeps a query from seeing the parts column of the totals that it reads, as a star or
// a natural join would. It shadows each with a WITH query that has the original columns.
func (s *splitter) hideCounts(query string) (string, error) {
	ts, err := lex(query)
	exposed := ts.has("natural", "table") || ts.mentions("parts")
	for i := range ts {
		exposed = exposed || ts.is(i, "*") && ts.is(i-1, "select", "distinct", "all", ",", ".")
	}
	p, unbound := s.parent.plan(query)
	var shadows []string
	for _, r := range s.parent.cat.All() {
		if !s.counted[r.ID] || !ts.mentions(r.Name) {
			continue
		}
		names := columnNames(r)
		last := len(names) - 1
		if unbound == nil && !exposed && r.Kind == catalog.View && !reads(p, r.ID, last) {
			continue
		}
		for i := range ts {
			if ts[i].Text == r.Name && ts.is(i-1, ".") && ts[i-2].Text == s.parent.cat.SchemaName(r.Schema) {
				err = cmp.Or(err, fmt.Errorf("%s gains a column %s: select its columns by name",
					quote(r.Name), names[last]))
			}
		}
		if r.Schema == catalog.Public {
			shadows = append(shadows,
				fmt.Sprintf("%s AS (SELECT %s FROM public.%[1]s)", quote(r.Name), commas(quoted(names[:last]))))
		}
	}
	if len(shadows) == 0 || err != nil {
		return query, err
	}
	if !ts.is(0, "with") {
		return clause("WITH", commas(shadows)) + query, nil
	}
	first := ts[0]
	if ts.is(1, "recursive") {
		first = ts[1]
	}
	return strings.TrimRight(query[:first.End], " ") + " " + commas(shadows) + "," +
		query[first.End:], nil
}

func reads(p plan.Node, relation uint32, column int) (found bool) {
	plan.Walk(p, func(n plan.Node) {
		scan, ok := n.(*plan.Scan)
		found = found || ok && scan.Relation == relation && slices.Contains(scan.Columns, column)
	})
	return found
}

func sameColumns(want, got []catalog.Column) error {
	if len(want) != len(got) {
		return errors.New("it would have other columns: list them by name")
	}
	for i, c := range want {
		if g := got[i]; g.Name != c.Name || g.Type != c.Type {
			return fmt.Errorf("column %s %s would become %s %s: give it a cast and a name",
				quote(c.Name), c.Type, quote(g.Name), g.Type)
		}
	}
	return nil
}
