package aggregates

import (
	"fmt"
	"math"
	"strings"

	"weir/stream/fn"
	"weir/stream/value"
)

var (
	_ = declare(Function{
		About: fn.About{
			Doc: "Collects all input values, including NULLs, into a JSON array.",
			Examples: []fn.Example{
				{Call: "jsonb_agg(x ORDER BY x)", Want: "[1, 2, null]", Over: "(2), (NULL), (1)"},
			},
		},
		Name: "jsonb_agg", ID: JSONBAgg, Family: Ordered, Nulls: true, OrderSensitive: true,
		Forms: []Form{{Args: kinds(Any), Result: value.JSONB}},
		Naive: func(c Call, rows []Input) (value.Datum, *value.Error) {
			return jsonNaive(c, rows, false)
		},
	})
	_ = declare(Function{
		About: fn.About{
			Doc: "Collects key/value pairs into a JSON object. For a duplicate key, the last value wins.",
			Examples: []fn.Example{
				{Call: "jsonb_object_agg(x, y)", Want: `{"a": 1, "b": 2}`, Over: "('a', 1), ('b', 2)"},
			},
		},
		Name: "jsonb_object_agg", ID: JSONBObjectAgg, Family: Ordered, Nulls: true, OrderSensitive: true,
		Forms: []Form{{Args: kinds(Any, Any), Result: value.JSONB}},
		Naive: func(c Call, rows []Input) (value.Datum, *value.Error) { return jsonNaive(c, rows, true) },
	})
)

func jsonNaive(c Call, list []Input, object bool) (value.Datum, *value.Error) {
	var members []string
	size := 0
	noKey, parse := false, value.ParseWideJSON
	repeated(list, func(g Input) bool {
		one := jsonOf(g.Arg)
		if object {
			noKey = noKey || g.Arg.IsNull()
			if !strings.HasPrefix(one, `"`) {
				one = `"` + one + `"`
			}
			one += ":" + jsonOf(g.Extra)
		}
		if g.Arg.Kind.Class() == value.ClassFloat && !object ||
			object && g.Extra.Kind.Class() == value.ClassFloat {
			parse = value.ParseJSON // this parser rounds numbers
		}
		if g.Arg.Kind == value.JSONB && !object || g.Extra.Kind == value.JSONB {
			parse = value.ParseLosslessJSON
		}
		members = append(members, one)
		size += len(one)
		return size <= 100*c.Limits.MaxValue()
	})
	if noKey {
		return value.Datum{}, value.Errorf(value.StateBadParameter, "NULL as a key")
	}
	text := "[" + strings.Join(members, ",") + "]"
	if object {
		text = "{" + strings.Join(members, ",") + "}"
	}
	s, err := parse(text)
	if err != nil {
		return value.Datum{}, err
	}
	if len(s) > c.Limits.MaxValue() {
		return value.Datum{}, tooLarge()
	}
	return value.NewBytes(value.JSONB, []byte(s)), nil
}

// jsonOf returns the JSON text of a value.
func jsonOf(d value.Datum) string {
	text := "null"
	if !d.IsNull() {
		text = value.Format(d)
	}
	switch {
	case d.IsNull() || d.Kind == value.JSONB || d.Kind.IsInteger(),
		d.Kind == value.Numeric && d.D.IsFinite():
		return text
	case d.Kind == value.Bool:
		return fmt.Sprint(d.Bool())
	case d.Kind.Class() == value.ClassFloat && !math.IsNaN(d.F) && !math.IsInf(d.F, 0):
		return text
	case d.Infinite() != 0:
	case d.Kind == value.Timestamp || d.Kind == value.TimestampTZ:
		date, clock, _ := strings.Cut(text, " ")
		text = date + "T" + strings.Replace(clock, "+00", "+00:00", 1)
	}
	return jsonString(text)
}

// jsonString quotes s as a JSON string. For simplicity, it escapes every ASCII character.
func jsonString(s string) string {
	var b strings.Builder
	for _, r := range s {
		if r < 0x80 {
			fmt.Fprintf(&b, `\u%04x`, r)
		} else {
			b.WriteRune(r)
		}
	}
	return `"` + b.String() + `"`
}
