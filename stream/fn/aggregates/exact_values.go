package aggregates

import (
	"weir/stream/value"
)

// Functions added in protocol version 3 that preserve the representation of their inputs. The
// binder selects them; SQL cannot call them directly.
var (
	// Representative returns the value of a grouping column. If the rows of a group have equal values
	// in different representations, such as 1.0 and 1.00, it returns the one with the smallest row
	// encoding.
	Representative = declare(Function{
		Name: "representative", ID: 45, Internal: true, Family: Extreme, ByValue: true,
		IgnoresDuplicates: true, Total: true, Forms: []Form{{Args: kinds(Any)}}, Naive: firstNaive,
	})
	// SumDistinct and AvgDistinct aggregate one representative of each set of equal values, chosen in
	// the same way.
	SumDistinct = declare(Function{
		Name: "sum", ID: 46, Internal: true, Family: Ordered, Forms: each(value.Numeric, value.Interval),
		Naive: func(c Call, rows []Input) (value.Datum, *value.Error) { return sumNaive(c, rows, false) },
	})
	AvgDistinct = declare(Function{
		Name: "avg", ID: 47, Internal: true, Family: Ordered, Forms: each(value.Numeric, value.Interval),
		Naive: func(c Call, rows []Input) (value.Datum, *value.Error) { return sumNaive(c, rows, true) },
	})
	// JSONAgg builds a json array. Its second argument is the separator that precedes each non-NULL
	// value after the first.
	JSONAgg = declare(Function{
		Name: "json_agg", ID: 48, Internal: true, Family: Ordered, Nulls: true, OrderSensitive: true,
		Forms: []Form{{Args: kinds(Any, value.Text), Result: value.Text}}, Naive: jsonArrayNaive,
	})
	// JSONObjectAgg builds a json object from keys and json values.
	JSONObjectAgg = declare(Function{
		Name: "json_object_agg", ID: 49, Internal: true, Family: Ordered, Nulls: true,
		OrderSensitive: true,
		Forms:          []Form{{Args: kinds(Any, value.Text), Result: value.Text}},
		Naive:          jsonObjectNaive,
	})
)

func jsonArrayNaive(c Call, rows []Input) (value.Datum, *value.Error) {
	var text []byte
	repeated(rows, func(g Input) bool {
		switch {
		case text == nil:
		case g.Arg.IsNull():
			text = append(text, ", "...)
		default:
			text = append(text, g.Extra.S...)
		}
		text = value.AppendJSON(text, c.Arg, g.Arg)
		return len(text) <= c.Limits.MaxValue()
	})
	return jsonTextNaive(c, "["+string(text)+"]")
}

func jsonObjectNaive(c Call, rows []Input) (_ value.Datum, err *value.Error) {
	var text []byte
	repeated(rows, func(g Input) bool {
		if g.Arg.IsNull() {
			err = value.Errorf(value.StateBadParameter, "NULL as a key")
			return false
		}
		if text != nil {
			text = append(text, ", "...)
		}
		text, err = value.AppendJSONKey(text, c.Arg, g.Arg)
		text = value.AppendJSON(append(text, " : "...), value.JSONText(), g.Extra)
		return err == nil && len(text) <= c.Limits.MaxValue()
	})
	if err != nil {
		return value.Datum{}, err
	}
	return jsonTextNaive(c, "{ "+string(text)+" }")
}

func jsonTextNaive(c Call, text string) (value.Datum, *value.Error) {
	if len(text) > c.Limits.MaxValue() {
		return value.Datum{}, tooLarge()
	}
	return value.NewText(text), value.CheckJSONDepth([]byte(text))
}
