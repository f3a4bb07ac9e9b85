package deparse

import (
	"slices"
	"strconv"
	"strings"

	"github.com/multigres/multigres/go/common/parser/ast"

	"weir/internal/sqlquote"
	"weir/stream/catalog"
	"weir/stream/fn/texts"
	"weir/stream/sql/parse"
	"weir/stream/sql/plpgsql"
	"weir/stream/sql/statement"
	"weir/stream/value"
)

// LocateVariables corrects the locations of the column references that may mean variables. The
// parser only guesses them. It parses a copy of the source in which each such name is its own
// offset, and changes nothing if that fails because one was a keyword.
func LocateVariables(source string, tree ast.Node, variables []plpgsql.Variable) {
	t := newText(source)
	if t == nil {
		return
	}
	const marker = "\x01"
	for i, token := range t.toks {
		if !t.is(i-1, ".") &&
			slices.ContainsFunc(variables, func(v plpgsql.Variable) bool { return t.names(i, v.Name) }) {
			t.replace(i, i, `"`+marker+strconv.Itoa(token.Start)+`"`)
		}
	}
	marked, err := parse.Parse(t.String())
	if err != nil {
		return
	}
	refs, copies := columnRefs(tree), columnRefs(marked[0].Tree)
	for i := 0; i < len(refs) && len(refs) == len(copies); i++ {
		if name, ok := copies[i].Fields.Items[0].(*ast.String); ok {
			if offset, found := strings.CutPrefix(name.SVal, marker); found {
				at, _ := strconv.Atoi(offset)
				refs[i].SetLocation(at)
			}
		}
	}
}

func columnRefs(tree ast.Node) (out []*ast.ColumnRef) {
	parse.Visit(tree, func(n ast.Node) bool {
		if ref, ok := n.(*ast.ColumnRef); ok {
			out = append(out, ref)
		}
		return true
	})
	return out
}

// InlineVariables returns a statement with literals in place of its references to variables.
func InlineVariables(
	source string, references []statement.Reference, cat *catalog.Catalog,
) (string, error) {
	t := newText(source)
	if t == nil {
		return source, nil
	}
	for _, r := range references {
		first, last := t.locate(r.At, r.Last)
		if first < 0 || r.Type.Elem == value.Record && r.Type.RowID() == 0 {
			return "", &parse.Error{
				SQLState: "0A000", Hint: "Move this statement to a DO block of its own.",
				Message: "this use of " + texts.QuoteIdent(r.Last) +
					" is not supported in a DO block that the session runs",
			}
		}
		if r.Expands {
			t.replace(first, last, fieldLiterals(r.Value, r.Type, cat, false))
		} else {
			t.replace(first, last, "("+Literal(r.Value, r.Type, cat)+")")
		}
	}
	return t.String(), nil
}

// Literal returns an expression with a given value and type.
func Literal(d value.Datum, t value.Type, cat *catalog.Catalog) string {
	switch {
	case t.Kind == value.Null:
		return "NULL"
	case t.Kind == value.Record && t.RowID() == 0: // ROW would lose the names of the fields
		out := "(SELECT weir_row FROM (SELECT " + fieldLiterals(d, t, cat, true) + ") weir_row"
		if d.IsNull() {
			out += " WHERE false"
		}
		return out + ")"
	case d.IsNull():
		return "NULL::" + TypeName(t, cat)
	}
	return sqlquote.Literal(value.Format(d)) + "::" + TypeName(t, cat)
}

func fieldLiterals(d value.Datum, t value.Type, cat *catalog.Catalog, named bool) string {
	fields := t.RecordFields()
	values, list := make([]value.Datum, len(fields)), make([]string, len(fields))
	if !d.IsNull() {
		values = value.RecordValues(d)
	}
	for i, f := range fields {
		if list[i] = Literal(values[i], f.Type, cat); named {
			list[i] += " AS " + texts.QuoteIdent(f.Name)
		}
	}
	return strings.Join(list, ", ")
}
