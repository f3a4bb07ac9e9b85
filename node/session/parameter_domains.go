package session

import (
	"strconv"
	"strings"

	"weir/node/pgwire"
	"weir/node/pgwire/format"
	"weir/stream/catalog"
	"weir/stream/sql/parse"
	"weir/stream/value"
)

// DeclaredOID returns the OID of the type T, given the prepared statement SELECT NULL::T. Its
// column would have the base type of a domain.
func DeclaredOID(statement pgwire.Prepared) uint32 {
	column := statement.Columns()[0]
	oid, _ := column.OnWire()
	p, ok := statement.(*prepared)
	if !ok || p.cat == nil {
		return oid
	}
	for _, o := range p.stmt.Common().Bindings {
		if d := p.cat.ByID(o.ID); d != nil && d.IsDomain() {
			if oid = format.NamedOID(d.ID); d.Type().Kind != column.Type.Kind {
				oid++ // its array
			}
		}
	}
	return oid
}

// withDeclaredCasts casts each parameter of a statement that is declared with a domain or an enum,
// since its value, or the literal that replaces it, has only the base type.
func withDeclaredCasts(text string, oids []uint32, cat *catalog.Catalog) (string, error) {
	casts := map[string]string{}
	for i, oid := range oids {
		id, array := format.NamedID(oid)
		d := cat.ByID(id)
		if n, many := format.EnumByOID(oid); n > 0 {
			d, array = cat.TypeNumbered(n), many
		} else if id == 0 || d != nil && !d.IsDomain() {
			continue
		}
		if d == nil {
			continue
		}
		name := parse.QuoteIdent(cat.SchemaName(d.Schema)) + "." + parse.QuoteIdent(d.Name)
		if array {
			name += "[]"
		}
		t := d.Type()
		if t.Kind == value.Array {
			t = t.ElemType()
		}
		if length, _ := t.Length(); length > 0 { // the cast would cut a text that is too long
			return "", &pgwire.Error{
				SQLState: "0A000",
				Message:  "a parameter of domain " + d.Name + ", which limits the length, is not supported",
				Hint:     "Declare it as text. A column checks its domain when the value is stored.",
			}
		}
		casts["$"+strconv.Itoa(i+1)] = name
	}
	if len(casts) == 0 {
		return text, nil
	}
	tokens, err := parse.Tokens(text)
	var out strings.Builder
	done := 0
	for _, t := range tokens {
		if parameter := text[t.Start:t.End]; casts[parameter] != "" {
			out.WriteString(text[done:t.Start] + "(" + parameter + "::" + casts[parameter] + ")")
			done = t.End
		}
	}
	return out.String() + text[done:], err
}
