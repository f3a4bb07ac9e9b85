package session

import (
	"fmt"
	"slices"
	"strings"

	"weir/internal/sqlquote"
	"weir/node/pgcatalog"
	"weir/node/pgwire"
	"weir/node/pgwire/format"
	"weir/protocol/feature"
	"weir/stream/catalog"
	"weir/stream/sql"
	"weir/stream/sql/parse"
	"weir/stream/value"
)

// declaredType returns the type of a parameter that the client has declared, or the zero type if it
// must be inferred.
func declaredType(oid uint32, cat *catalog.Catalog) value.Type {
	if id, array := format.NamedID(oid); id != 0 && cat.ByID(id) != nil {
		if t := cat.ByID(id).Type(); !array {
			return baseType(t)
		} else if t.Kind != value.Array {
			return value.ArrayOf(baseType(t))
		}
	}
	for _, t := range []value.Type{value.JSONText(), value.UnboundedChar()} {
		switch oid {
		case format.OID(t):
			return t
		case format.OID(value.ArrayOf(t)):
			return value.ArrayOf(t)
		}
	}
	t, _ := format.TypeByOID(oid)
	return t
}

// baseType returns the type of a parameter that is declared with a type whose values have type t.
// It has no modifier, since the value is checked where it is assigned.
func baseType(t value.Type) value.Type {
	if t.HoldsRows() || t.Read() {
		return t
	}
	return value.Type{Kind: t.Kind, Elem: t.Elem}
}

// literalType returns the type of the literal that replaces a parameter of type t and value d. A
// text parameter is compared with a char as a varchar is, without its trailing spaces.
func literalType(d value.Datum, t value.Type) value.Type {
	padded := func(d value.Datum) bool { return strings.HasSuffix(d.S, " ") }
	switch text := value.Of(value.Text); {
	case t == text && padded(d):
		return value.UnboundedVarchar()
	case t == value.ArrayOf(text) && !d.IsNull() && slices.ContainsFunc(value.ArrayElems(d), padded):
		return value.ArrayOf(value.UnboundedVarchar())
	}
	return t
}

// paramLiteral returns the literal that replaces a parameter. NULL keeps its type too, which can
// decide that of an expression such as coalesce($1, 1) / 2.
func paramLiteral(d value.Datum, t value.Type, cat *catalog.Catalog) string {
	if t.RowID() != 0 {
		return rowLiteral(d, t, cat)
	}
	if d.IsNull() && t.Kind != value.Null && !t.HoldsRows() {
		return "NULL::" + t.String()
	}
	return pgcatalog.Literal(d, literalType(d, t))
}

// rowLiteral returns a literal of a row type, or of an array of one.
func rowLiteral(d value.Datum, t value.Type, cat *catalog.Catalog) string {
	text := "NULL"
	if !d.IsNull() {
		text = sqlquote.Literal(value.Format(d))
	}
	return text + "::" + sql.TypeSQL(cat.Along([]string{}), t, 0)
}

// ParseParams parses parameter values in text format, where nil is NULL.
func ParseParams(
	state State, types []value.Type, params []*string, s value.Settings,
) ([]value.Datum, error) {
	parse := s.Parse
	if state.TxLimits().Rules.Supports(feature.WideNumerics) {
		parse = s.ParseLossless
	}
	if len(params) != len(types) {
		return nil, &pgwire.Error{
			SQLState: "08P01", Message: fmt.Sprintf(
				"the request supplies %d parameters, but the statement requires %d", len(params), len(types)),
		}
	}
	args := make([]value.Datum, len(params))
	for i, text := range params {
		if text == nil {
			continue
		}
		var fault *value.Error
		if args[i], fault = parse(*text, types[i]); fault != nil {
			return nil, &pgwire.Error{
				SQLState: fault.SQLState, Message: fmt.Sprintf("parameter $%d: %s", i+1, fault.Msg),
			}
		}
	}
	return args, nil
}

// Inlined returns text, from which q was bound, with each parameter replaced by a literal of the
// same type and value. A proof file states its query in this form.
func (q *Query) Inlined(text string) (string, error) {
	literals := make([]string, len(q.args))
	for i, d := range q.args {
		literals[i] = "NULL"
		if !d.IsNull() {
			literals[i] = sqlquote.Literal(value.Format(d))
		}
		// The name of an enum is not at hand, so its type is inferred, as the parameter's was.
		t := q.Params[i]
		if t.RowID() != 0 {
			literals[i] = rowLiteral(d, t, q.State.Catalog())
		} else if t.EnumNumber() == 0 && (t.Kind != value.Array || t.ElemType().EnumNumber() == 0) {
			literals[i] += "::" + literalType(d, t).String()
		}
		literals[i] = "(" + literals[i] + ")"
	}
	text, _ = parse.CutNames(text, nil)
	return sql.Inline(text, literals)
}
