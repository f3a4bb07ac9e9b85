package split

import (
	"fmt"
	"slices"
	"strings"

	"weir/stream/value"
)

// decomposable lists the aggregates that merge rewrites.
var decomposable = strings.Fields(`count sum avg min max any_value min_by max_by every bool_and
	bool_or bit_and bit_or bit_xor variance var_samp var_pop stddev stddev_samp stddev_pop`)

// maxSquarePrecision is the largest precision of numeric whose sums of squares stay within 38
// digits. Protocol versions before 4 round to those, and a variance can then lose all its digits.
const maxSquarePrecision = 12

// call is a call of an aggregate.
type call struct {
	name   string
	args   tokens
	filter string // the condition of FILTER
}

// state adds an aggregate with the filter of c to the parts' view, and returns its column.
func (a *twoPhase) state(c call, function, args string) string {
	text := function + "(" + args + ")"
	if c.filter != "" {
		text += " FILTER (WHERE " + c.filter + ")"
	}
	return a.column(&a.states, "partial_"+function, text)
}

// merge adds the partial states of a call, and returns the expression that combines them.
func (a *twoPhase) merge(c call) string {
	distinct := c.args.is(0, "distinct")
	if distinct || c.args.is(0, "all") {
		c.args = c.args[1:]
	}
	if c.args.find("order") < len(c.args) {
		return a.fail("remove ORDER BY from the call of %s", c.name)
	}
	if c.filter != "" {
		a.input(c.filter)
	}
	arg, args := c.args.String(), c.args.list()
	if arg == "*" {
		return a.count(c, arg)
	}
	t, key := a.input(args[0].String())
	switch c.name {
	case "min_by", "max_by":
		by := args[1].String()
		a.input(by)
		return fmt.Sprintf("%s(%s, %s)", c.name, a.state(c, c.name, arg), a.state(c, c.name[:3], by))
	case "min", "max", "any_value", "every", "bool_and", "bool_or", "bit_and", "bit_or":
		return c.name + "(" + a.state(c, c.name, arg) + ")"
	}
	switch {
	case len(args) > 1:
		return a.fail("%s of several arguments is not split: combine them into one", c.name)
	case distinct && c.name == "count" && key > notKey && a.sameGroups(c.args):
		return a.count(c, "DISTINCT "+arg)
	case distinct:
		a.note("the parent sees every distinct value of %s", arg)
		if c.filter != "" {
			arg = "CASE WHEN " + c.filter + " THEN " + arg + " END"
		}
		return c.name + "(DISTINCT " + a.column(&a.extra, "distinct_value", arg) + ")"
	case c.name == "count":
		return a.count(c, arg)
	case c.name == "bit_xor":
		return "bit_xor(" + a.state(c, c.name, arg) + ")"
	case t.Kind.Class() == value.ClassFloat:
		return a.fail("each part would round %s(%s), because its argument is %s: cast the argument "+
			"to a type such as numeric(12,3)", c.name, arg, t)
	case c.name == "sum" || c.name == "avg":
		return a.sum(c, t)
	}
	return a.variance(c, t)
}

// sameGroups reports whether a part sends one row for each of the parent's groups. With grouping
// sets, or DISTINCT over another argument, it sends several, each of which can count the same key.
func (a *twoPhase) sameGroups(arg tokens) bool {
	calls := slices.Concat(a.b.on, a.b.items, a.b.having, a.b.window, a.b.order)
	for i := range calls {
		if calls.is(i, "(") && calls.is(i+1, "distinct") &&
			(!calls.is(i-1, "count") || !calls.inside(i)[1:].equal(arg)) {
			return false
		}
	}
	return !a.empty || len(a.b.group) == 0
}

func (a *twoPhase) count(c call, arg string) string {
	total := "sum(" + a.state(c, "count", arg) + ")"
	if a.empty {
		total = "coalesce(" + total + ", 0)"
	}
	return total + "::bigint"
}

// sum merges sum or avg.
func (a *twoPhase) sum(c call, t value.Type) string {
	total := "sum(" + a.state(c, "sum", c.args.String()) + ")"
	switch {
	case c.name == "avg": // the sum is NULL if the count is 0
		return "(" + total + " / sum(" + a.state(c, "count", c.args.String()) + "))"
	case t.Kind == value.Int2 || t.Kind == value.Int4:
		return total + "::bigint"
	}
	return total
}

// variance merges a variance or a standard deviation from the count, sum and sum of squares.
func (a *twoPhase) variance(c call, t value.Type) string {
	arg := c.args.String()
	if t.Kind == value.Int8 ||
		t.Kind == value.Numeric && (t.Precision == 0 || t.Precision > maxSquarePrecision) {
		return a.fail("the squares for %s(%s) can exceed 38 digits: cast the argument to integer or "+
			"to a numeric of at most %d digits", c.name, arg, maxSquarePrecision)
	}
	correction := 1 // Bessel's
	if strings.HasSuffix(c.name, "_pop") {
		correction = 0
	}
	text := fmt.Sprintf("%s(sum(%s), sum(%s), sum(%s), %d)", a.function("merged_variance"),
		a.state(c, "count", arg), a.state(c, "sum", arg),
		a.state(c, "sum", "("+arg+")::numeric * ("+arg+")"), correction)
	if strings.HasPrefix(c.name, "stddev") {
		return a.function("merged_stddev") + "(" + text + ")"
	}
	return text
}

// function defines a helper function in the parent on first use, and returns its name.
func (a *twoPhase) function(base string) string {
	if name := a.functions[base]; name != "" {
		return name
	}
	parameters, body := "x numeric", ""
	switch base {
	case "unrounded": // a result of fewer than 38 digits is exact in every protocol version
		body = `CASE WHEN length(translate(x::text, '-.', '')) < 38 THEN x
    ELSE ('a partial result may have been rounded: ' || x::text)::numeric END`
	case "merged_variance":
		parameters = "n numeric, total numeric, squares numeric, correction integer"
		body = fmt.Sprintf(`CASE WHEN n <= correction THEN NULL
    WHEN %s(n * squares) = total * total THEN 0
    ELSE (n * squares - total * total) / (n * (n - correction)) END`, a.function("unrounded"))
	case "merged_stddev": // it has the scale of the variance; the first branch avoids double rounding
		body = fmt.Sprintf(`CASE WHEN sqrt(x) * sqrt(x) > x
      AND round(sqrt(x), scale(x)) + trunc(sqrt(x), scale(x)) = 2 * sqrt(x)
    THEN trunc(sqrt(x), scale(x)) ELSE round(sqrt(%s(x)), scale(x)) END`, a.function("unrounded"))
	}
	name := a.fresh(base)
	a.functions[base] = name
	_, err := a.parent.add(fmt.Sprintf(
		"CREATE FUNCTION %s(%s) RETURNS numeric\n  LANGUAGE sql IMMUTABLE RETURN %s",
		name, parameters, body))
	if err != nil {
		a.fail("define %s: %w", name, err)
	}
	return name
}
