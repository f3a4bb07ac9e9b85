package deparse

import (
	"slices"
	"strings"

	"weir/stream/fn/texts"
)

// aliasFormerColumns restores the former column names of a source with FOR SYSTEM_TIME, and reports
// whether it has. It uses an alias, because a WITH query has no history. An alias cannot hide
// columns, so it does not serve a query that reads whole rows of a table that has gained or lost
// some.
func (v *view) aliasFormerColumns(s *source, name string) bool {
	first, last, end := v.systemTimeOf(s)
	if first < 0 {
		return false
	}
	var list, taken []string
	for _, t := range v.toks {
		taken = append(taken, t.Text)
	}
	taken = append(taken, s.binding.Columns...)
	for i, c := range s.def.Columns {
		then, now := s.column(i)
		switch {
		case c.Hidden && !c.Dropped():
		case (then == "") != (now == "") && v.readsWholeRows(s):
			return false
		case now == "":
		case then == "": // a NATURAL JOIN must not match it
			list = append(list, texts.QuoteIdent(unusedName("added_"+now, &taken)))
		default:
			list = append(list, texts.QuoteIdent(then))
		}
	}
	v.replace(s.first, end, name+" "+v.edited(first, last)+" AS "+texts.QuoteIdent(s.qualifier())+
		" ("+strings.Join(list, ", ")+")")
	return true
}

// systemTimeOf returns the token range of the FOR SYSTEM_TIME clause of a source, and the last
// token of the source with its clause and alias. first is -1 if it has no such clause.
func (v *view) systemTimeOf(s *source) (first, last, end int) {
	first = v.skipAlias(s, s.last) + 1
	if !v.is(first, "for") || !v.is(first+1, "system_time") {
		return -1, -1, -1
	}
	if last = v.lastPart(first + 4); v.is(last+1, "(") { // a column, or PROCTIME()
		last += 2
	}
	for _, t := range v.times {
		if t.At == v.toks[first].Start {
			last = v.find(first, func(i int) bool { return v.toks[i].Start == t.Last })
		}
	}
	return first, last, v.skipAlias(s, last)
}

// skipAlias returns the last token of a source's alias if that follows token i, and otherwise i.
func (v *view) skipAlias(s *source, i int) int {
	name := i + 1
	if v.is(name, "as") {
		name++
	}
	switch {
	case s.alias == nil || !v.text.names(name, s.alias.AliasName):
		return i
	case v.is(name+1, "("):
		return v.find(name, func(i int) bool { return v.is(i, ")") })
	}
	return name
}

// readsWholeRows reports whether the query may expand all columns of a source.
func (v *view) readsWholeRows(s *source) bool {
	return slices.ContainsFunc(v.references, func(r reference) bool {
		if n := len(r.parts); r.parts[n-1] != "*" {
			return n == 1 && r.parts[0] == s.qualifier() && !hasColumn(s, r.parts[0])
		}
		return r.resolve() == s || len(r.parts) == 1 && slices.Contains(r.scope.sources, s)
	})
}
