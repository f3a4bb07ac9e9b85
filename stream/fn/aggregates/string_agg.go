package aggregates

import (
	"strings"

	"weir/stream/fn"
	"weir/stream/value"
)

var _ = declare(Function{
	About: fn.About{
		Doc: "Concatenates the non-NULL input values, separated by a delimiter.",
		Examples: []fn.Example{
			{Call: "string_agg(x, ', ' ORDER BY x)", Want: "a, b", Over: "('b'), ('a')"},
		},
	},
	Name: "string_agg", ID: StringAgg, Family: Ordered, OrderSensitive: true,
	Forms: []Form{
		{Args: kinds(value.Text, value.Text), Result: value.Text},
		{Args: kinds(value.Bytea, value.Bytea), Result: value.Bytea},
	},
	Naive: joined,
})

func joined(c Call, list []Input) (value.Datum, *value.Error) {
	var out strings.Builder
	first := true
	repeated(list, func(g Input) bool {
		if !first {
			out.WriteString(g.Extra.S)
		}
		first = false
		out.WriteString(g.Arg.S)
		return out.Len() <= c.Limits.MaxValue()
	})
	if out.Len() > c.Limits.MaxValue() {
		return value.Datum{}, tooLarge()
	}
	return value.NewBytes(c.Type.Kind, []byte(out.String())), nil
}
