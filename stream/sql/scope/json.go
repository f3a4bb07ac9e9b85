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

// With the feature ExactValues, the type json has separate functions that preserve its text.
// Without the feature, and for jsonb arguments, the jsonb functions are used (see CalledName and
// coerceJSONArgs).

// RecordField is the name of the function that extracts one column for json_to_record.
const RecordField = "json_record_field"

// JSONName returns the name of the json function that f calls, or "" if it calls none or the
// feature ExactValues is off.
func (b *Binder) JSONName(f *ast.FuncCall) string {
	name := LastPart(f.Funcname)
	isJSON := name != CalledName(f) || name == "row_to_json" || name == RecordField
	if isJSON && b.Options.ExactValues {
		return name
	}
	return ""
}

// readsJSON reports whether the first argument of a json function is a JSON document.
func readsJSON(name string) bool {
	return !strings.HasSuffix(name, "to_json") && !strings.HasPrefix(name, "json_build_") &&
		name != "json_object"
}

// AsJSONText coerces the first argument to json. ok is false if it is neither json nor untyped.
func (b *Binder) AsJSONText(args []Scalar) (out []Scalar, ok bool, err error) {
	if len(args) == 0 || !args[0].Untyped() && !args[0].Type().IsJSON() {
		return nil, false, nil
	}
	out = slices.Clone(args)
	out[0], err = b.CoerceUntyped(args[0], value.JSONText())
	return out, true, err
}

// ApplyJSON applies a json function or operator. ok is false if its document argument is not json.
func (b *Binder) ApplyJSON(at int, name string, args []Scalar) (s Scalar, ok bool, err error) {
	switch {
	case readsJSON(name):
		if args, ok, err = b.AsJSONText(args); !ok || err != nil {
			return s, ok, err
		}
	case name == "to_json" && len(args) == 1:
		if s, err = b.DefaultToText(args[0]); err != nil {
			return s, true, err
		}
		args = []Scalar{s}
	}
	b.Pay(resolveTicks + len(args))
	args = b.padUnbounded(args)
	id, casts, result, err := library.ResolveVariant(fn.JSONVariant, name, TypesOf(args))
	if !slices.Contains(nonJSONResults, name) {
		result = value.JSONText()
	}
	s, err = b.makeCall(at, args, id, casts, result, err)
	return s, true, err
}

// ApplyVariadicJSON applies a json function or a jsonb_build function whose last argument is a
// VARIADIC array. ok is false for other calls.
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
	if !slices.Contains(nonJSONResults, name) {
		result = value.JSONText()
	}
	if s, err = b.makeCall(at, args, id, casts, result, err); err == nil && binary {
		s.Expr, err = b.CastTo(s, value.Of(value.JSONB), true)
	}
	return s, true, err
}

// nonJSONResults lists the json functions and operators whose result type is not json.
var nonJSONResults = []string{
	"->>", "#>>", "json_extract_path_text", "json_typeof", "json_array_length", RecordField,
}

// jsonOperator applies an extraction operator to a json value. ok is false for other calls.
func (b *Binder) jsonOperator(at int, name string, args []Scalar) (s Scalar, ok bool, err error) {
	if !b.Options.ExactValues || len(args) != 2 || !args[0].Type().IsJSON() ||
		!slices.Contains([]string{"->", "->>", "#>", "#>>"}, name) {
		return s, false, nil
	}
	return b.ApplyJSON(at, name, args)
}

// coercesToJSONB reports whether an operator that PostgreSQL defines only for jsonb accepts these
// json operands by coercing them. Applications written for earlier releases apply such operators to
// the results of functions that returned jsonb then.
func (b *Binder) coercesToJSONB(name string, args []Scalar) bool {
	switch name {
	case "@>", "<@", "?", "?|", "?&", "@?", "@@", "-", "#-":
		return b.Options.ExactValues
	case "||", "=", "<>", "<", "<=", ">", ">=", "is_distinct", "is_not_distinct":
		return b.Options.ExactValues && !slices.ContainsFunc(args, func(s Scalar) bool {
			// PostgreSQL accepts json || text as text concatenation.
			return !s.Type().IsJSON() && s.Type().Kind != value.JSONB && (name == "||" || !s.Untyped())
		})
	}
	return false
}

// JSONValue converts the argument of a json aggregate to json.
func (b *Binder) JSONValue(s Scalar) (expr.Expr, error) {
	if s.Type().IsJSON() {
		return s.Expr, nil
	}
	s, _, err := b.ApplyJSON(s.At, "to_json", []Scalar{s})
	return s.Expr, err
}
