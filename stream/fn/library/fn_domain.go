package library

import (
	"weir/stream/fn"
	"weir/stream/value"
)

// The functions with which the binder checks domains and converts arrays of records. A body is a
// constant that holds an encoded expression over one column.
const (
	// Checked(x, body, domain) evaluates body on x for its errors, and returns x. domain is the id of
	// the domain that x is cast to, its opposite for an array of the domain, or 0.
	Checked = "domain_checked"
	// CheckedElements(array, body) evaluates body on each element for its errors, and returns true.
	CheckedElements = "domain_elements"
	// MapRows(array, body) replaces each record by the value of body on it.
	MapRows = "map_rows"
	// Require(condition, domain, constraint) fails if the condition is false, and otherwise returns
	// true. The constraint is "" for NOT NULL.
	Require fn.Func = "domain_require(bool,text,text)"
	// Raise(SQLSTATE, message) fails. Only the functions over a session's catalogs call it.
	Raise fn.Func = "checked.raise(text,text)"
)

// Body evaluates an expression on the value of its one column.
type Body func(value.Datum, fn.Env) (value.Datum, *value.Error)

// DecodeBody decodes a body over a column of type in, and returns it with the type of its result.
// Package expr, which imports this one, sets it during initialisation.
var DecodeBody func(code string, in value.Type) (Body, value.Type, *value.Error)

// bodyWork pays for decoding the body. Evaluating it is charged to the same meter.
var bodyWork = fn.Work{Call: 1, Bytes: 32}

func domainFunctions() []*fn.Form {
	forms := []*fn.Form{
		fn.Define("domain_require", value.Bool, require, value.Bool, value.Text, value.Text).Callable(),
		fn.Define(fn.CheckedVariant+"raise", value.Text, raise, value.Text, value.Text),
		fn.Define(MapRows, fn.Rows, mapRows, fn.Rows, value.Bytea).Typed().Costs(bodyWork),
	}
	for _, k := range fn.AllKinds() {
		forms = append(forms,
			fn.Define(Checked, k, checked, k, value.Bytea, value.Int8).Callable().Typed().Costs(bodyWork))
		if fn.IsArray(k) {
			forms = append(forms,
				fn.Define(CheckedElements, value.Bool, checkedElements, k, value.Bytea).Callable().Typed().
					Costs(bodyWork))
		}
	}
	for _, f := range forms {
		f.Hidden = true
	}
	return forms
}

func require(_ *fn.Context, a []value.Datum) (value.Datum, *value.Error) {
	if a[0].IsNull() || a[0].Bool() {
		return value.NewBool(true), nil
	}
	domain, constraint := a[1].S, a[2].S
	err := value.Errorf("23514", "value for domain %s violates check constraint %q", domain,
		constraint)
	if constraint == "" {
		err = value.Errorf("23502", "domain %s does not allow null values", domain)
	}
	err.Fields = &value.ErrorFields{DataType: domain, Constraint: constraint}
	return value.NullDatum, err
}

func raise(_ *fn.Context, a []value.Datum) (value.Datum, *value.Error) {
	return value.NullDatum, value.Errorf(a[0].S, "%s", a[1].S)
}

// decodedBody is what a call keeps in its Context for the next row.
type decodedBody struct {
	run    Body
	result value.Type
}

func bodyOf(x *fn.Context, code string, in value.Type) (body decodedBody, err *value.Error) {
	if body, ok := x.Cache.(decodedBody); ok && x.CacheKey == code {
		return body, nil
	}
	if body.run, body.result, err = DecodeBody(code, in); err == nil {
		x.Cache, x.CacheKey = body, code
	}
	return body, err
}

func checked(x *fn.Context, a []value.Datum) (value.Datum, *value.Error) {
	body, err := bodyOf(x, a[1].S, x.In[0])
	if err == nil {
		_, err = body.run(a[0], x.Env)
	}
	if err != nil {
		return value.NullDatum, err
	}
	return a[0], nil
}

func checkedElements(x *fn.Context, a []value.Datum) (value.Datum, *value.Error) {
	if !a[0].IsNull() {
		if _, err := eachElement(x, a, value.Of(value.Bool)); err != nil {
			return value.NullDatum, err
		}
	}
	return value.NewBool(true), nil
}

func mapRows(x *fn.Context, a []value.Datum) (value.Datum, *value.Error) {
	elems, err := eachElement(x, a, x.Type.ElemType())
	if err != nil {
		return value.NullDatum, err
	}
	return x.ShapedResult(value.Record, value.ArrayDims(a[0]), elems)
}

// eachElement returns the values of the body a[1] on the elements of a[0], which have type result.
func eachElement(x *fn.Context, a []value.Datum, result value.Type) ([]value.Datum, *value.Error) {
	body, err := bodyOf(x, a[1].S, x.In[0].ElemType())
	if err != nil {
		return nil, err
	}
	if body.result != result {
		return nil, fn.Malformed("body of type %s, not %s", body.result, result)
	}
	elems, size := value.ArrayElems(a[0]), 0
	for i := range elems {
		if elems[i], err = body.run(elems[i], x.Env); err != nil {
			return nil, err
		}
		if size += len(elems[i].S); !x.Fits(size) {
			return nil, x.TooLong()
		}
	}
	return elems, nil
}
