package scope

import (
	"strings"

	"weir/stream/expr"
	"weir/stream/plan"
	"weir/stream/value"
)

// Record builds a row value. The result retains the scalars of its fields, so that untyped ones can
// still be coerced.
func (b *Binder) Record(fields []Scalar, names []string, at int) (Scalar, error) {
	b.Pay(ColumnTicks * len(fields))
	row := &expr.Row{Args: make([]expr.Expr, len(fields))}
	types := make([]value.Field, len(fields))
	for i, s := range fields {
		s, err := b.DefaultToText(s)
		if err != nil {
			return Scalar{}, err
		}
		row.Args[i] = s.Expr
		types[i] = value.Field{Name: names[i], Type: s.Type()}
	}
	t, err := value.RecordOf(types)
	if err != nil {
		return Scalar{}, b.At(at, err)
	}
	row.T = t
	return Scalar{Expr: row, At: at, Fields: fields}, nil
}

// unifyRecords coerces the untyped fields of the row constructors in list to the types of the
// corresponding fields of the other records.
func (b *Binder) unifyRecords(list []Scalar) ([]Scalar, error) {
	known := map[int]value.Type{}
	rows, open := 0, false
	for _, s := range list {
		if s.Type().Kind != value.Record {
			continue
		}
		rows++
		b.PayExpr(s.Expr)
		for i, f := range s.Type().RecordFields() {
			untyped := s.Fields != nil && s.Fields[i].Untyped()
			open = open || untyped
			if _, ok := known[i]; !ok && !untyped {
				known[i] = f.Type
			}
		}
	}
	if rows < 2 || !open {
		return list, nil
	}
	out := append([]Scalar(nil), list...)
	for k, s := range out {
		if s.Type().Kind != value.Record || s.Fields == nil {
			continue
		}
		fields, names := append([]Scalar(nil), s.Fields...), []string{}
		for i, f := range s.Type().RecordFields() {
			names = append(names, f.Name)
			t, ok := known[i]
			if !ok || !fields[i].Untyped() {
				continue
			}
			var err error
			if fields[i], err = b.CoerceOperand(fields[i], t); err != nil {
				return nil, err
			}
		}
		var err error
		if out[k], err = b.Record(fields, names, s.At); err != nil {
			return nil, err
		}
	}
	return out, nil
}

// FieldAt returns field i of a record. For a row constructor, it returns the field's own
// expression.
func FieldAt(s Scalar, i, at int) Scalar {
	if s.Fields != nil {
		f := s.Fields[i]
		f.At = at
		return f
	}
	return Scalar{Expr: expr.NewField(s.Expr, i), At: at}
}

// castRecord casts a record field by field to a record type with the same number of fields.
func (b *Binder) castRecord(s Scalar, t value.Type) (expr.Expr, error) {
	row := &expr.Row{T: t}
	for i, f := range t.RecordFields() {
		if err := b.CountRepeat(s); err != nil {
			return nil, err
		}
		e, err := b.CoerceImplicit(FieldAt(s, i, s.At), f.Type)
		if err != nil {
			return nil, err
		}
		row.Args = append(row.Args, e)
	}
	if _, isConstructor := s.Expr.(*expr.Row); isConstructor {
		return row, nil
	}
	return UnlessNull(s.Expr, row), nil
}

// AsJSON applies to_jsonb to the arguments that the named function would convert incorrectly:
// record values lack their field names, aggregates would treat arrays as text, and floats would
// lose precision. A float that is an object key is not converted.
func (b *Binder) AsJSON(name string, args []Scalar) ([]Scalar, error) {
	out := append([]Scalar(nil), args...)
	for i, s := range out {
		k := s.Type().Kind
		key := strings.Contains(name, "object") && i%2 == 0
		if key && b.Options.ExactValues && s.Type().IsChar() {
			out[i] = Scalar{Expr: b.withSpaces(s.Expr), At: s.At}
		}
		if k != value.Record && (b.Options.Former || k != value.Array) &&
			(key || !b.losesValue(s.Type())) {
			continue
		}
		j, err := b.Apply(s.At, "to_jsonb", s)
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
func (b *Binder) losesValue(t value.Type) bool {
	if t.Kind == value.Array {
		t = t.ElemType()
	}
	if _, padded := t.Length(); padded || t.IsJSON() || t.Kind == value.Numeric {
		return b.Options.ExactValues
	}
	return !b.Options.Former && t.Kind.Class() == value.ClassFloat
}

// checkRecordTypes limits the total size of the record types in a plan, whose encoding repeats the
// type with each expression node.
func (b *Binder) checkRecordTypes(n plan.Node) error {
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
		return b.Limitf(0, StateTooComplex,
			"the record types in the statement take more than %d bytes", MaxFieldBytes)
	}
	return nil
}
