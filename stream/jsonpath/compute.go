package jsonpath

import (
	"math"
	"strings"

	"weir/stream/value"
)

// sequence evaluates an operand; in lax mode its arrays are unwrapped.
func (e *eval) sequence(n *node, j value.JSON, unwrap bool) ([]value.JSON, result) {
	seq := &items{}
	if res := e.run(n, j, seq); res == failed || !unwrap || !e.lax {
		return seq.list, res
	}
	var out []value.JSON
	for _, v := range seq.list {
		if v.Kind == value.JSONArray {
			if !e.step(len(v.Elems)) {
				return nil, failed
			}
			out = append(out, v.Elems...)
		} else {
			out = append(out, v)
		}
	}
	return out, found
}

// single is the only item of an operand, if that is a number.
func single(list []value.JSON) (value.JSON, bool) {
	if len(list) != 1 || list[0].Kind != value.JSONNumber {
		return value.JSON{}, false
	}
	return list[0], true
}

func (e *eval) binary(n *node, j value.JSON, out *items) result {
	left, res := e.sequence(n.args[0], j, true)
	if res == failed {
		return failed
	}
	right, res := e.sequence(n.args[1], j, true)
	if res == failed {
		return failed
	}
	x, ok := single(left)
	if !ok {
		return e.fail(stateSingleton,
			"left operand of jsonpath operator "+n.name+" is not a single numeric value")
	}
	y, ok := single(right)
	if !ok {
		return e.fail(stateSingleton,
			"right operand of jsonpath operator "+n.name+" is not a single numeric value")
	}
	if !e.read(&x) || !e.read(&y) {
		return failed
	}
	d, err := e.compute(n.name, x, y)
	if e.wide && !e.charge(digitCalls*(len(x.Wide)+len(y.Wide)+d.WideBytes())) {
		return failed
	}
	if err != nil {
		e.err = err
		return failed
	}
	return e.next(n, numberItem(d), out)
}

// number returns the value of a number. Unless e.wide is set, one that is wide is rounded, or an
// error.
func (e *eval) number(j value.JSON) (value.Decimal, *value.Error) {
	if e.wide {
		return j.Exact(), nil
	}
	return j.Numeric()
}

// operators has each operator as it rounds to 38 digits, and as it is exact.
var operators = map[string][2]func(a, b value.Decimal) (value.Decimal, *value.Error){
	"+": {value.Decimal.Add38, value.Decimal.Add}, "-": {value.Decimal.Sub38, value.Decimal.Sub},
	"*": {value.Decimal.Mul38, value.Decimal.Mul}, "/": {value.Decimal.Div38, value.Decimal.Div},
	"%": {value.Decimal.Mod, value.Decimal.Mod},
}

// compute applies an operator.
func (e *eval) compute(op string, x, y value.JSON) (value.Decimal, *value.Error) {
	a, err := e.number(x)
	if err != nil {
		return a, err
	}
	b, err := e.number(y)
	if err != nil {
		return b, err
	}
	if e.wide {
		return operators[op][1](a, b)
	}
	return operators[op][0](a, b)
}

func (e *eval) unary(n *node, j value.JSON, out *items) result {
	seq, res := e.sequence(n.args[0], j, true)
	if res == failed {
		return failed
	}
	asked := out == nil && n.next == nil
	res = none
	for _, v := range seq {
		if v.Kind != value.JSONNumber {
			if asked {
				continue
			}
			return e.fail(stateNoNumber,
				"operand of unary jsonpath operator "+n.name+" is not a numeric value")
		}
		if asked {
			return found
		}
		if !e.charge(stepCalls) || !e.read(&v) {
			return failed
		}
		if n.name == "-" {
			v = negated(v)
		}
		switch e.next(n, v, out) {
		case failed:
			return failed
		case found:
			if out == nil {
				return found
			}
			res = found
		}
	}
	return res
}

func negated(j value.JSON) value.JSON {
	if j.Wide == "" {
		j.Num = j.Num.Neg()
	} else {
		j.Wide = j.Exact().Neg().String()
	}
	return j
}

// typeNames are the results of type(), by kind.
var typeNames = [...]string{
	value.JSONNull: "null", value.JSONString: "string", value.JSONNumber: "number",
	value.JSONBool: "boolean", value.JSONArray: "array", value.JSONObject: "object",
}

func (e *eval) method(n *node, j value.JSON, out *items, unwrap bool) result {
	switch n.name {
	case "type":
		return e.next(n, value.JSON{Kind: value.JSONString, Str: e.typeName(j)}, out)
	case "size":
		size := 1
		switch {
		case j.Kind == value.JSONArray:
			size = len(j.Elems)
		case !e.lax:
			return e.structural(stateNoArray,
				"jsonpath item method .size() can only be applied to an array")
		}
		return e.next(n, numberItem(value.DecimalFromInt64(int64(size))), out)
	}
	if unwrap && j.Kind == value.JSONArray {
		return e.unwrapped(n, j, out)
	}
	if !e.read(&j) {
		return failed
	}
	switch n.name {
	case "keyvalue":
		return e.keyValue(n, j, out)
	case "datetime":
		return e.datetime(n, j, out)
	case "double":
		if !e.charge(doubleCalls) {
			return failed
		}
		return e.double(n, j, out)
	}
	if j.Kind != value.JSONNumber {
		return e.fail(stateNotNumeric,
			"jsonpath item method ."+n.name+"() can only be applied to a numeric value")
	}
	num, err := e.number(j)
	d := num.Abs()
	switch {
	case err != nil:
	case n.name == "floor":
		d, err = num.Floor()
	case n.name == "ceiling":
		d, err = num.Ceil()
	}
	if err != nil {
		e.err = err
		return failed
	}
	return e.next(n, numberItem(d), out)
}

func (e *eval) double(n *node, j value.JSON, out *items) result {
	switch j.Kind {
	case value.JSONNumber:
		_, wide := value.Parse("0"+strings.TrimPrefix(j.Wide, "-"), value.Of(value.Float8))
		if math.IsInf(j.Num.Float(), 0) || wide != nil {
			return e.fail(stateNotNumeric, "numeric argument of jsonpath item method .double() is out "+
				"of range for type double precision")
		}
		return e.next(n, j, out)
	case value.JSONString:
		d, err := value.Parse(j.Str, value.Of(value.Float8))
		if err != nil || math.IsInf(d.F, 0) || d.F != d.F {
			return e.fail(stateNotNumeric, "string argument of jsonpath item method .double() is not "+
				"a valid representation of a double precision number")
		}
		convert := value.DecimalFromFloat
		if e.wide {
			convert = value.NumericFromFloat
		}
		num, err := convert(value.Float8, d.F)
		if err != nil {
			e.err = err
			return failed
		}
		return e.next(n, numberItem(num), out)
	}
	return e.fail(stateNotNumeric,
		"jsonpath item method .double() can only be applied to a string or numeric value")
}

// keyValue gives {"id", "key", "value"} for each member. The id numbers the objects of a call.
func (e *eval) keyValue(n *node, j value.JSON, out *items) result {
	if j.Kind != value.JSONObject {
		return e.fail(stateNoObject,
			"jsonpath item method .keyvalue() can only be applied to an object")
	}
	id := numberItem(value.DecimalFromInt64(e.objects))
	e.objects++
	res := none
	for i, k := range j.Keys {
		if !e.step(1) {
			return failed
		}
		item := value.NewJSONObject([]string{"id", "key", "value"}, []value.JSON{
			id, {Kind: value.JSONString, Str: k}, j.Elems[i],
		})
		res = e.next(n, item, out)
		if res == failed || res == found && out == nil {
			return res
		}
	}
	return res
}
