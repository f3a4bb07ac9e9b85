package bind

import (
	"strings"

	"weir/protocol/legacy"
	"weir/stream/expr"
	"weir/stream/plan"
	"weir/stream/value"
)

// record builds a row value. The result retains the scalars of its fields, so that untyped ones can
// still be coerced.
func (b *binder) record(fields []scalar, names []string, at int) (scalar, error) {
	b.Pay(columnTicks * len(fields))
	row := &expr.Row{Args: make([]expr.Expr, len(fields))}
	types := make([]value.Field, len(fields))
	for i, s := range fields {
		s, err := b.defaultToText(s)
		if err != nil {
			return scalar{}, err
		}
		row.Args[i] = s.expr
		types[i] = value.Field{Name: names[i], Type: s.typ()}
	}
	t, err := value.RecordOf(types)
	if err != nil {
		return scalar{}, b.positioned(at, err)
	}
	row.T = t
	return scalar{expr: row, at: at, fields: fields}, nil
}

// unifyRecords coerces the untyped fields of the row constructors in list to the types of the
// corresponding fields of the other records.
func (b *binder) unifyRecords(list []scalar) ([]scalar, error) {
	known := map[int]value.Type{}
	rows, open := 0, false
	for _, s := range list {
		if s.typ().Kind != value.Record {
			continue
		}
		rows++
		b.PayExpr(s.expr)
		for i, f := range s.typ().RecordFields() {
			untyped := s.fields != nil && s.fields[i].untyped()
			open = open || untyped
			if _, ok := known[i]; !ok && !untyped {
				known[i] = f.Type
			}
		}
	}
	if rows < 2 || !open {
		return list, nil
	}
	out := append([]scalar(nil), list...)
	for k, s := range out {
		if s.typ().Kind != value.Record || s.fields == nil {
			continue
		}
		fields, names := append([]scalar(nil), s.fields...), []string{}
		for i, f := range s.typ().RecordFields() {
			names = append(names, f.Name)
			t, ok := known[i]
			if !ok || !fields[i].untyped() {
				continue
			}
			var err error
			if fields[i], err = b.coerceOperand(fields[i], t); err != nil {
				return nil, err
			}
		}
		var err error
		if out[k], err = b.record(fields, names, s.at); err != nil {
			return nil, err
		}
	}
	return out, nil
}

// fieldAt returns field i of a record. For a row constructor, it returns the field's own
// expression.
func fieldAt(s scalar, i, at int) scalar {
	if s.fields != nil {
		f := s.fields[i]
		f.at = at
		return f
	}
	return scalar{expr: expr.NewField(s.expr, i), at: at}
}

// castRecord casts a record field by field to a record type with the same number of fields.
func (b *binder) castRecord(s scalar, t value.Type) (expr.Expr, error) {
	row := &expr.Row{T: t}
	for i, f := range t.RecordFields() {
		if err := b.countRepeat(s); err != nil {
			return nil, err
		}
		e, err := b.coerceImplicit(fieldAt(s, i, s.at), f.Type)
		if err != nil {
			return nil, err
		}
		row.Args = append(row.Args, e)
	}
	if _, isConstructor := s.expr.(*expr.Row); isConstructor {
		return row, nil
	}
	return unlessNull(s.expr, row), nil
}

// asJSON applies to_jsonb to the arguments that the named function would convert incorrectly:
// record values lack their field names, aggregates would treat arrays as text, and floats would
// lose precision. A float that is an object key is not converted.
func (b *binder) asJSON(name string, args []scalar) ([]scalar, error) {
	out := append([]scalar(nil), args...)
	for i, s := range out {
		k := s.typ().Kind
		key := strings.Contains(name, "object") && i%2 == 0
		if key && !b.rules.Has(legacy.CharLosesPadding) && s.typ().IsChar() {
			out[i] = scalar{expr: b.withSpaces(s.expr), at: s.at}
		}
		if k != value.Record && (b.rules.Has(legacy.JSONAggQuotesArrays) || k != value.Array) &&
			(key || !b.losesValue(s.typ())) {
			continue
		}
		j, err := b.apply(s.at, "to_jsonb", s)
		if err != nil {
			return nil, err
		}
		out[i] = j
	}
	return out, nil
}

// losesValue reports whether the jsonb functions alter values of type t unless they are converted
// to jsonb first: floats are rounded, numerics lose trailing zeros, char(n) loses its padding, and
// json is quoted.
func (b *binder) losesValue(t value.Type) bool {
	if t.Kind == value.Array {
		t = t.ElemType()
	}
	switch _, padded := t.Length(); {
	case padded:
		return !b.rules.Has(legacy.CharLosesPadding)
	case t.IsJSON():
		return !b.rules.Has(legacy.JSONIsJSONB)
	case t.Kind == value.Numeric:
		return !b.rules.Has(legacy.JSONBLosesZeros)
	}
	return t.Kind.Class() == value.ClassFloat && !b.rules.Has(legacy.JSONBRoundsNumbers)
}

// checkRecordTypes limits the total size of the record types in a plan, whose encoding repeats the
// type with each expression node.
func (b *binder) checkRecordTypes(n plan.Node) error {
	bytes := 0
	plan.Walk(n, func(n plan.Node) {
		for _, e := range n.Scalars() {
			expr.Walk(e, func(e expr.Expr) bool {
				bytes += len(e.Type().Fields)
				return true
			})
		}
	})
	if bytes > MaxFieldBytes {
		return b.limitf(0, stateTooComplex,
			"the record types in the statement take more than %d bytes", MaxFieldBytes)
	}
	return nil
}
