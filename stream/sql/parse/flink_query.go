package parse

import (
	"slices"
	"strconv"
	"strings"

	"github.com/multigres/multigres/go/common/parser"

	"weir/internal/txt"
)

// enclosure is an open parenthesis or bracket, or the statement itself.
type enclosure struct {
	open      int  // index of the opening token; -1 for the statement
	inTargets bool // within a select list or RETURNING, where a bare word can be an alias
	arguments int  // commas so far
}

// expressions translates the syntax that can occur in any statement.
func (t *translator) expressions() (err error) {
	groups := append(make([]enclosure, 0, 8), enclosure{open: -1})
	for i := 0; i < len(t.toks) && err == nil; i++ {
		g := &groups[len(groups)-1]
		switch tok := t.toks[i]; {
		case tok.punct('(') || tok.punct('['):
			groups = append(groups, enclosure{open: i})
		case tok.punct(')') || tok.punct(']'):
			groups = groups[:max(1, len(groups)-1)]
		case tok.punct(','):
			g.arguments++
		case tok.kind == parser.EQUALS_GREATER:
			err = t.windowArgument(i, g)
		case !tok.word() || tok.quoted || t.punct(i-1, '.'):
		case tok.is("select") || tok.is("returning"):
			g.inTargets = true
		case tok.is("interval"):
			t.intervalUnit(i, g.inTargets)
		case t.words(i-1, "as") || i > 0 && t.toks[i-1].kind == parser.TYPECAST:
			if t.words(i-1, "as") || tok.is("array") { // x::map < y compares an enum named map
				i, err = t.compositeType(i)
			}
		case endsTargets(tok):
			if !t.words(i-1, "distinct", "from") && !t.words(i-1, "within", "group") {
				g.inTargets = false
			}
		case t.words(i, "with", "local", "time", "zone"):
			t.rewrite(i+1, i+2, "")
		case tok.is("to") && t.punct(i+2, ')') && t.toks[i+1].word() && !t.toks[i+1].quoted &&
			(t.words(g.open-1, "floor") || t.words(g.open-1, "ceil") || t.words(g.open-1, "ceiling")):
			t.rewrite(i, i+2, ", '"+t.toks[i+1].str+"'")
		}
	}
	return err
}

// endsTargets reports whether a keyword can follow a select list.
func endsTargets(t token) bool {
	if !t.keyword {
		return false
	}
	switch t.str {
	case "from", "where", "group", "having", "window", "order", "limit", "offset", "fetch", "for",
		"union", "intersect", "except", "into", "returning":
		return true
	}
	return false
}

// intervalUnit translates the unit of the interval literal at token i: a plural, WEEK, QUARTER, or
// a unit with a precision, as in DAY(3).
func (t *translator) intervalUnit(i int, inTargets bool) {
	if i+2 >= len(t.toks) || t.toks[i+1].kind != parser.SCONST || !t.toks[i+2].word() ||
		t.toks[i+2].quoted {
		return
	}
	amount, written := strings.TrimSpace(t.toks[i+1].str), t.toks[i+2].str
	unit := strings.TrimSuffix(written, "s")
	_, standard := unitKinds[unit]
	end := i + 3
	if t.punct(end, '(') && t.punct(end+2, ')') && t.toks[end+1].kind == parser.ICONST &&
		unit != "second" {
		end += 3 // the precision only bounds the number of digits
	}
	count, notCount := strconv.ParseInt(amount, 10, 32)
	switch {
	case standard && unit == written && end == i+3:
	case !standard && notCount != nil:
	case !standard && unit != "week" && unit != "quarter" && unit != "millisecond":
	case inTargets && end == i+3 && t.endsTarget(end):
		if _, err := strconv.ParseFloat(amount, 64); err == nil && unit != "second" {
			t.unitAlias(txt.ToUpper(written))
		}
	case standard:
		t.rewrite(i+2, end, txt.ToUpper(unit))
	case unit == "quarter":
		t.rewrite(i+1, end, "'"+strconv.FormatInt(3*count, 10)+" months'")
	default:
		t.rewrite(i+1, end, "'"+amount+" "+unit+"s'")
	}
}

// endsTarget reports whether an item of a select list ends before token i.
func (t *translator) endsTarget(i int) bool {
	return i == len(t.toks) || t.punct(i, ',') || t.punct(i, ')') || endsTargets(t.toks[i]) ||
		t.words(i, "on") || t.words(i, "with") || t.words(i, "emit", "on") || t.words(i, "as", "of")
}

// windowParameters lists the parameters of Flink's window table functions.
var windowParameters = map[string][]string{
	"tumble":   {"data", "timecol", "size", "offset"},
	"hop":      {"data", "timecol", "slide", "size", "offset"},
	"cumulate": {"data", "timecol", "step", "size", "offset"},
	"session":  {"data", "timecol", "gap"},
}

// windowArgument removes the name of an argument in TABLE(TUMBLE(DATA => TABLE t, ...)). Token i is
// the arrow.
func (t *translator) windowArgument(i int, g *enclosure) error {
	if !t.words(g.open-3, "table") || !t.punct(g.open-2, '(') || !windowFunction(t.toks[g.open-1]) {
		return nil
	}
	name := t.toks[g.open-1].str
	list := windowParameters[name]
	if slices.Index(list, t.toks[i-1].str) != g.arguments {
		return t.unsupported(i-1, "this order of named arguments is", "The arguments of "+
			txt.ToUpper(name+" ")+"are "+txt.ToUpper(strings.Join(list, ", "))+".")
	}
	t.rewrite(i-1, i+1, "")
	return nil
}

// compositeType translates ARRAY<T> at token i to T[], and refuses the other types with angle
// brackets. It returns the index of the last token that it has dealt with.
func (t *translator) compositeType(i int) (int, error) {
	first, depth := i, 0
	for ; t.words(i, "array") && t.punct(i+1, '<'); i += 2 {
		depth++
	}
	for _, name := range [...]string{"map", "row", "multiset", "struct"} {
		if t.words(i, name) && t.punct(i+1, '<') {
			return i, t.unsupported(i, "type "+txt.ToUpper(name)+" is",
				"Use jsonb, or one column for each field.")
		}
	}
	if depth == 0 {
		return i, nil
	}
	t.rewrite(first, i, " ")
	for ; i < len(t.toks); i++ {
		tok := t.toks[i]
		switch {
		case t.words(i, "with", "local"):
			t.rewrite(i+1, i+2, "")
		case t.words(i, "not", "null"):
			return i, t.unsupported(i, "NOT NULL on the elements of an array is",
				"Use CHECK (array_position(c, NULL) IS NULL).")
		case !tok.word() && tok.kind != parser.SCONST && strings.Trim(tok.str, ">") == "":
			t.rewrite(i, i+1, strings.Repeat("[]", len(tok.str)))
			if depth -= len(tok.str); depth == 0 {
				return i, nil
			}
		}
	}
	return i, syntaxAt(t.source, t.toks[first], "unbalanced angle brackets")
}
