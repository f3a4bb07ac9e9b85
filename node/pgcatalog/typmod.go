package pgcatalog

import (
	"strings"

	"weir/node/pgwire"
	"weir/stream/expr"
	"weir/stream/value"
)

// typmodCases returns the WHEN and THEN expressions of format_type for types with a length or
// precision, and for their arrays. The modifier appears in parentheses, after the first word of the
// type's name or at its end.
func typmodCases() (whens, thens []expr.Expr) {
	whole := func(n int) expr.Expr { return constant(n, value.Of(small)) }
	add := func(elem value.Type, least int, modifier expr.Expr) {
		for _, t := range []value.Type{elem, value.ArrayOf(elem)} {
			head, rest, _ := strings.Cut(t.String(), "(")
			_, tail, _ := strings.Cut(rest, ")")
			whens = append(whens, &expr.And{Args: []expr.Expr{
				call("=", argument(0, number), constant(int(pgwire.OID(t)), value.Of(number))),
				call(">", argument(1, small), whole(least)),
			}})
			thens = append(thens, call("||", call("||", textOf(head+"("), modifier), textOf(")"+tail)))
		}
	}
	typmod := argument(1, small)
	length := call("-", typmod, whole(4))
	add(value.Type{Kind: value.Numeric, Precision: 1}, 0,
		call("||", call("||", cast(call(">>", length, whole(16)), text), textOf(",")),
			cast(call("-", call("#", call("&", length, whole(1<<11-1)), whole(1<<10)), whole(1<<10)),
				text))) // the scale has 11 bits with a sign
	add(value.Varchar(1), 4, cast(length, text))
	add(value.Char(1), 4, cast(length, text))
	add(value.VarBit(1), 0, cast(typmod, text))
	for _, k := range []value.Kind{value.Time, value.Timestamp, value.TimestampTZ} {
		add(value.Rounded(k, 0), -1, cast(typmod, text))
	}
	add(value.Rounded(value.Interval, 0), -1, cast(call("&", typmod, whole(7)), text))
	return whens, thens
}
