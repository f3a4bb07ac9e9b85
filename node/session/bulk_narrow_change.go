package session

import (
	"fmt"
	"slices"
	"strings"

	"weir/app/dml"
	"weir/stream/catalog"
	"weir/stream/fn/texts"
	"weir/stream/plan"
	"weir/stream/sql"
)

// changeText is the text of an UPDATE or DELETE, by clauses.
type changeText struct {
	verb, joiner   string // "UPDATE" and "FROM", or "DELETE FROM" and "USING"
	target         fragment
	set, from, end string // end is the RETURNING clause
	where          []string
}

func splitChange(f fragment) *changeText {
	c, first := &changeText{verb: "UPDATE", joiner: "FROM"}, 1
	if f.is(0, "delete") {
		c.verb, c.joiner, first = "DELETE FROM", "USING", 2
	}
	end := f.find(0, "returning")
	where := min(f.find(0, "where"), end)
	from := min(f.find(first, strings.ToLower(c.joiner)), where)
	set := from
	if first == 1 {
		set = f.find(2, "set")
	}
	c.target, c.set = f.slice(first, set), f.slice(set, from).String()
	c.from, c.end = f.slice(from, where).from(1).String(), f.from(end).String()
	for _, conjunct := range f.slice(where, end).from(1).conjuncts() {
		c.where = append(c.where, conjunct.String())
	}
	return c
}

func (c *changeText) String() string {
	text := c.verb + " " + c.target.String() + " " + c.set
	if c.from != "" {
		text += " " + c.joiner + " " + c.from
	}
	return text + whereClause(c.where...) + " " + c.end
}

// matching returns the FROM and WHERE clauses of a query for the affected rows.
func (c *changeText) matching(from string) string {
	if from != "" {
		from = ", " + from
	}
	return " FROM " + c.target.String() + from + whereClause(c.where...)
}

func whereClause(conjuncts ...string) string {
	if len(conjuncts) == 0 {
		return ""
	}
	return " WHERE (" + strings.Join(conjuncts, ") AND (") + ")"
}

// change narrows an UPDATE or DELETE. blind means that it may change rows which the policies for
// SELECT hide, and which naming the keys would therefore exclude.
func (n *narrower) change(f fragment, def *catalog.Relation, blind bool) string {
	c := splitChange(f)
	before := c.String()
	keys, keyed := n.keysOf(def, c.target)
	inline := func(text string) string { return fragmentOf(text).mapQueries(n.subquery) }
	for i, conjunct := range c.where {
		if keyed && len(n.original.Common().CTIDs) == 0 {
			conjunct = ctidsAsKeys(fragmentOf(conjunct), keys)
		}
		c.where[i] = inline(conjunct)
	}
	c.set, c.from, c.end = inline(c.set), inline(c.from), inline(c.end)
	if keyed && !blind {
		c.from = n.joined(fragmentOf(c.from), c.String(), c.matching)
		n.restrict(c, keys)
	}
	if c.String() == before {
		return f.String()
	}
	return c.String()
}

// ctidsAsKeys rewrites ctid IN (SELECT ctid FROM target ...) to compare keys. It is for a statement
// in which the binder has done the same, which has checked the rest of that form.
func ctidsAsKeys(f fragment, keys keyList) string {
	last := f.len() - 1
	shadows := func(c catalog.Column) bool { return c.Name == "ctid" }
	if slices.ContainsFunc(keys.def.Columns, shadows) || !f.is(last, "(") ||
		!slices.Contains(namesIn(f.slice(0, last).String()), "ctid") {
		return f.String()
	}
	q := f.inside(last)
	from := q.find(0, "from")
	if !q.is(0, "select") || from == q.len() || q.terms[from-1].Text != "ctid" {
		return f.String()
	}
	var inner []string
	for _, c := range keys.def.Key {
		inner = append(inner, texts.QuoteIdent(keys.def.Columns[c].Name))
	}
	return "(" + strings.Join(keys.columns(), ", ") + ") IN (" +
		q.with(edit{1, from, strings.Join(inner, ", ")}) + ")"
}

// restrict adds the keys of the affected rows to WHERE, and evaluates the correlated subqueries.
func (n *narrower) restrict(c *changeText, keys keyList) {
	var kept, decided []string
	for _, conjunct := range c.where {
		// Two rows can have the same ctid unless it has their row number, and only validators check that.
		if n.searches(c, conjunct) &&
			(keys.def.RowNumber() >= 0 || !slices.Contains(namesIn(conjunct), "ctid")) {
			decided = append(decided, conjunct)
		} else if !n.decidedByKey(conjunct, keys) {
			kept = append(kept, conjunct)
		}
	}
	locks := decided != nil || n.mayRenumber(keys.def)
	fragmentOf(c.set).mapQueries(func(q fragment, _ bool) string {
		locks = locks || n.valueSearches(c, q, keys.def)
		return q.String()
	})
	switch {
	case !locks && (!n.isLarge(keys.def.ID) || c.where == nil && c.from == ""):
		return
	case locks && !n.s.inOptimisticTxn() && n.err == nil:
		n.err = errNeedsTxn
	}
	columns, distinct := strings.Join(keys.columns(), ", "), ""
	if c.from != "" {
		distinct = "DISTINCT "
	}
	rows, ok := n.rows(n.query("SELECT " + distinct + columns + c.matching(c.from)))
	if ok && locks { // a wait for a lock moves to a newer state, so the conditions are repeated
		rows, ok = n.rows(n.query("SELECT " + columns + " FROM " + c.target.String() +
			whereClause(append([]string{keys.condition(rows)}, decided...)...) +
			" FOR NO KEY UPDATE OF " + texts.QuoteIdent(keys.alias)))
	}
	if !ok {
		return
	}
	c.where = append([]string{keys.condition(rows)}, kept...)
	c.set = fragmentOf(c.set).mapQueries(func(q fragment, ordered bool) string {
		if ordered || !locks || !n.valueSearches(c, q, keys.def) {
			return q.String()
		}
		return n.correlated(q.String(), c, keys)
	})
}

// searches reports whether a condition on the target alone has a subquery over a large relation.
func (n *narrower) searches(c *changeText, condition string) bool {
	st, _ := n.bindInScope("DELETE FROM " + c.target.String() + " WHERE " + condition).(*sql.Delete)
	has := false
	fragmentOf(condition).mapQueries(func(q fragment, _ bool) string {
		has = true
		return q.String()
	})
	return has && st != nil && (st.Rescans && n.isLarge(st.Target) || n.isLarge(dml.JobInputs(st)...))
}

// valueSearches is like searches for a subquery in SET.
func (n *narrower) valueSearches(c *changeText, query fragment, def *catalog.Relation) bool {
	q := n.query("SELECT weir_query.* FROM " + c.target.String() + ", LATERAL (" + query.String() +
		") AS weir_query")
	return q != nil && slices.ContainsFunc(plan.Inputs(q.Plan), func(id uint32) bool {
		return n.isLarge(id) && (id != def.ID || slices.Contains(namesIn(query.String()), def.Name))
	})
}

// decidedByKey reports whether a condition depends on nothing but the key of the target, so that it
// need not be checked again for a key that has satisfied it.
func (n *narrower) decidedByKey(condition string, keys keyList) bool {
	var fields []plan.Field
	for _, i := range keys.def.Key {
		c := keys.def.Columns[i]
		fields = append(fields, plan.Field{Name: c.Name, Type: c.Type})
	}
	q := n.query("SELECT 1 FROM (" + constantQuery(keys.cat, fields, nil) + ") AS " +
		texts.QuoteIdent(keys.alias) + " WHERE " + condition)
	return q != nil && !readsRelations(q) && wholeRows(condition, keys.alias) == 0
}

// correlated replaces a subquery by its rows for each affected row, whose keys are c.where[0].
func (n *narrower) correlated(query string, c *changeText, keys keyList) string {
	columns := keys.columns()
	q := n.query("SELECT " + strings.Join(columns, ", ") + ", weir_query.* FROM " +
		c.target.String() + ", LATERAL (" + query + ") AS weir_query WHERE " + c.where[0])
	rows, ok := n.rows(q)
	if !ok {
		return query
	}
	var equal, values []string
	fields := slices.Clone(q.Columns)
	for i := range fields {
		if fields[i].Name = fmt.Sprintf("weir_column%d", i+1); i < len(columns) {
			equal = append(equal, fields[i].Name+" = "+columns[i])
		} else {
			values = append(values, fields[i].Name)
		}
	}
	return "SELECT " + strings.Join(values, ", ") + " FROM (" +
		constantQuery(n.state.Catalog(), fields, rows) + ") AS weir_values" + whereClause(equal...)
}
