package scope

import (
	"slices"
	"strings"

	"github.com/multigres/multigres/go/common/parser/ast"

	"weir/stream/expr"
	"weir/stream/fn"
	"weir/stream/fn/library"
	"weir/stream/value"
)

// With the feature ExactValues the type json has functions of its own, which keep its text. Without
// it, and for arguments that are jsonb, they are those of jsonb: see CalledName and ofJSON.

// RecordField names the function that gives one column of json_to_record.
const RecordField = "json_record_field"

// JSONName returns the name of the function of json that a call means, or "" if it means none.
func (b *Binder) JSONName(f *ast.FuncCall) string {
	name := LastPart(f.Funcname)
	own := name != CalledName(f) || name == "row_to_json" || name == RecordField
	if own && b.Options.ExactValues {
		return name
	}
	return ""
}

// readsJSON reports whether the first argument of a function of json is a document.
func readsJSON(name string) bool {
	return !strings.HasSuffix(name, "to_json") && !strings.HasPrefix(name, "json_build_") &&
		name != "json_object"
}

// AsJSONText makes json of the document that a function takes; ok is false if it is neither json
// nor a literal.
func (b *Binder) AsJSONText(args []Scalar) (out []Scalar, ok bool, err error) {
	if len(args) == 0 || !args[0].Untyped() && !args[0].Type().IsJSON() {
		return nil, false, nil
	}
	out = slices.Clone(args)
	out[0], err = b.AsType(args[0], value.JSONText())
	return out, true, err
}

// ApplyJSON applies a function or an operator of json; ok is false if its document is no json.
func (b *Binder) ApplyJSON(at int, name string, args []Scalar) (s Scalar, ok bool, err error) {
	switch {
	case readsJSON(name):
		if args, ok, err = b.AsJSONText(args); !ok || err != nil {
			return s, ok, err
		}
	case name == "to_json" && len(args) == 1:
		if s, err = b.Settled(args[0]); err != nil {
			return s, true, err
		}
		args = []Scalar{s}
	}
	b.Pay(resolveTicks + len(args))
	id, casts, result, err := library.ResolveVariant(fn.JSONVariant, name, TypesOf(args))
	if !slices.Contains(givesNoJSON, name) {
		result = value.JSONText()
	}
	s, err = b.applied(at, args, id, casts, result, err)
	return s, true, err
}

// ApplyVariadicJSON applies a function of json, or one that builds a jsonb, to arguments of which
// the last is an array of more; ok is false for other calls.
func (b *Binder) ApplyVariadicJSON(f *ast.FuncCall, args []Scalar) (s Scalar, ok bool, err error) {
	name, at := b.JSONName(f), f.Location()
	rest, binary := strings.CutPrefix(LastPart(f.Funcname), "jsonb_build_")
	switch {
	case binary && b.Options.ExactValues:
		name = "json_build_" + rest
	case name == "":
		return s, false, nil
	case readsJSON(name):
		if args, ok, err = b.AsJSONText(args); !ok || err != nil {
			return s, ok, err
		}
	}
	id, casts, result, err := library.ResolveVariadicVariant(fn.JSONVariant, name, TypesOf(args))
	if !slices.Contains(givesNoJSON, name) {
		result = value.JSONText()
	}
	if s, err = b.applied(at, args, id, casts, result, err); err == nil && binary {
		s.Expr, err = b.CastTo(s, value.Of(value.JSONB), true)
	}
	return s, true, err
}

var givesNoJSON = []string{
	"->>", "#>>", "json_extract_path_text", "json_typeof", "json_array_length", RecordField,
}

// jsonOperator applies an operator that takes json apart; ok: it is one.
func (b *Binder) jsonOperator(at int, name string, args []Scalar) (s Scalar, ok bool, err error) {
	if !b.Options.ExactValues || len(args) != 2 || !args[0].Type().IsJSON() ||
		!slices.Contains([]string{"->", "->>", "#>", "#>>"}, name) {
		return s, false, nil
	}
	return b.ApplyJSON(at, name, args)
}

// takesDocuments reports whether an operator that PostgreSQL has for jsonb alone takes json as
// jsonb. Programs for earlier releases apply them to the results of functions that gave jsonb then.
func (b *Binder) takesDocuments(name string, args []Scalar) bool {
	switch name {
	case "@>", "<@", "?", "?|", "?&", "@?", "@@", "-", "#-":
		return b.Options.ExactValues
	case "||", "=", "<>", "<", "<=", ">", ">=", "is_distinct", "is_not_distinct":
		return b.Options.ExactValues && !slices.ContainsFunc(args, func(s Scalar) bool {
			// PostgreSQL has json || text.
			return !s.Type().IsJSON() && s.Type().Kind != value.JSONB && (name == "||" || !s.Untyped())
		})
	}
	return false
}

// sameSpelling gives the literals among the branches of CASE, COALESCE or UNION the type of the
// others if that is json, inet or the like. Beside a jsonb, json becomes jsonb.
func (b *Binder) sameSpelling(list []Scalar) ([]Scalar, error) {
	i := slices.IndexFunc(list, func(s Scalar) bool { return s.Type().Read() })
	if i < 0 || !b.Options.ExactValues {
		return list, nil
	}
	if slices.ContainsFunc(list, func(s Scalar) bool { return s.Type().Kind == value.JSONB }) {
		return b.AsDocuments(list)
	}
	t := list[i].Type()
	if t.Bits() > 0 || slices.ContainsFunc(list, func(s Scalar) bool {
		return s.Type() != t && !s.Untyped()
	}) {
		return list, nil
	}
	out := make([]Scalar, len(list))
	for i, s := range list {
		var err error
		if out[i], err = b.AsType(s, t); err != nil {
			return nil, err
		}
	}
	return out, nil
}

// JSONValue is the json of a value that an aggregate takes.
func (b *Binder) JSONValue(s Scalar) (expr.Expr, error) {
	if s.Type().IsJSON() {
		return s.Expr, nil
	}
	s, _, err := b.ApplyJSON(s.At, "to_json", []Scalar{s})
	return s.Expr, err
}
