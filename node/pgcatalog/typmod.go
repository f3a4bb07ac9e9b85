package pgcatalog

import (
	"strings"

	"weir/node/pgwire"
	"weir/stream/expr"
	"weir/stream/value"
)

// typmodCases returns the WHEN and THEN expressions of format_type for types with a length or
// precision. The modifier appears in parentheses, after the first word of the type's name or at its
// end.
func typmodCases() (whens, thens []expr.Expr) {
	add := func(t value.Type, least int, modifier expr.Expr) {
		head, rest, _ := strings.Cut(t.String(), "(")
		_, tail, _ := strings.Cut(rest, ")")
		whens = append(whens, &expr.And{Args: []expr.Expr{
			call("=", argument(0, number), constant(int(pgwire.OID(t)), value.Of(number))),
			call(">", argument(1, small), constant(least, value.Of(small))),
		}})
		thens = append(thens, call("||", call("||", textOf(head+"("), cast(modifier, text)),
			textOf(")"+tail)))
	}
	length := call("-", argument(1, small), constant(4, value.Of(small)))
	add(value.Varchar(1), 4, length)
	add(value.Char(1), 4, length)
	add(value.ArrayOf(value.Varchar(1)), 4, length)
	add(value.ArrayOf(value.Char(1)), 4, length)
	add(value.VarBit(1), 0, argument(1, small))
	for _, k := range []value.Kind{value.Time, value.Timestamp, value.TimestampTZ} {
		add(value.Rounded(k, 0), -1, argument(1, small))
	}
	add(value.Rounded(value.Interval, 0), -1,
		call("&", argument(1, small), constant(7, value.Of(small))))
	return whens, thens
}
