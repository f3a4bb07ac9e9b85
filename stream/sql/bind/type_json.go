package bind

import (
	"slices"
	"strings"

	"github.com/multigres/multigres/go/common/parser/ast"

	"weir/protocol/legacy"
	"weir/stream/expr"
	"weir/stream/fn"
	"weir/stream/fn/library"
	"weir/stream/value"
)

// The type json has separate functions that preserve its text. For jsonb arguments, the jsonb
// functions are used (see calledName and coerceJSONArgs).

// recordField is the name of the function that extracts one column for json_to_record.
const recordField = "json_record_field"

// jsonName returns the name of the json function that f calls, or "" if it calls none.
func (b *binder) jsonName(f *ast.FuncCall) string {
	name := LastPart(f.Funcname)
	isJSON := name != calledName(f) || name == "row_to_json" || name == recordField
	if isJSON && !b.rules.Has(legacy.JSONIsJSONB) {
		return name
	}
	return ""
}

// readsJSON reports whether the first argument of a json function is a JSON document.
func readsJSON(name string) bool {
	return !strings.HasSuffix(name, "to_json") && !strings.HasPrefix(name, "json_build_") &&
		name != "json_object"
}

// asJSONText coerces the first argument to json. ok is false if it is neither json nor untyped.
func (b *binder) asJSONText(args []scalar) (out []scalar, ok bool, err error) {
	if len(args) == 0 || !args[0].untyped() && !args[0].typ().IsJSON() {
		return nil, false, nil
	}
	out = slices.Clone(args)
	out[0], err = b.coerceUntyped(args[0], value.JSONText())
	return out, true, err
}

// applyJSON applies a json function or operator. ok is false if its document argument is not json.
func (b *binder) applyJSON(at int, name string, args []scalar) (s scalar, ok bool, err error) {
	switch {
	case readsJSON(name):
		if args, ok, err = b.asJSONText(args); !ok || err != nil {
			return s, ok, err
		}
	case name == "to_json" && len(args) == 1:
		if s, err = b.defaultToText(args[0]); err != nil {
			return s, true, err
		}
		args = []scalar{s}
	}
	b.Pay(resolveTicks + len(args))
	args = b.padUnbounded(args)
	id, casts, result, err := library.ResolveVariant(fn.JSONVariant, name, typesOf(args))
	if !slices.Contains(nonJSONResults, name) {
		result = value.JSONText()
	}
	s, err = b.makeCall(at, args, id, casts, result, err)
	return s, true, err
}

// applyVariadicJSON applies a json function or a jsonb_build function whose last argument is a
// VARIADIC array. ok is false for other calls.
func (b *binder) applyVariadicJSON(f *ast.FuncCall, args []scalar) (s scalar, ok bool, err error) {
	name, at := b.jsonName(f), f.Location()
	rest, binary := strings.CutPrefix(LastPart(f.Funcname), "jsonb_build_")
	switch {
	case binary && !b.rules.Has(legacy.JSONBLosesZeros):
		name = "json_build_" + rest
	case name == "":
		return s, false, nil
	case readsJSON(name):
		if args, ok, err = b.asJSONText(args); !ok || err != nil {
			return s, ok, err
		}
	}
	id, casts, result, err := library.ResolveVariadicVariant(fn.JSONVariant, name, typesOf(args))
	if !slices.Contains(nonJSONResults, name) {
		result = value.JSONText()
	}
	if s, err = b.makeCall(at, args, id, casts, result, err); err == nil && binary {
		s.expr, err = b.castTo(s, value.Of(value.JSONB), true)
	}
	return s, true, err
}

// nonJSONResults lists the json functions and operators whose result type is not json.
var nonJSONResults = []string{
	"->>", "#>>", "json_extract_path_text", "json_typeof", "json_array_length", recordField,
}

// jsonOperator applies an extraction operator to a json value. ok is false for other calls.
func (b *binder) jsonOperator(at int, name string, args []scalar) (s scalar, ok bool, err error) {
	if b.rules.Has(legacy.JSONIsJSONB) || len(args) != 2 || !args[0].typ().IsJSON() ||
		!slices.Contains([]string{"->", "->>", "#>", "#>>"}, name) {
		return s, false, nil
	}
	return b.applyJSON(at, name, args)
}

// coercesToJSONB reports whether an operator that PostgreSQL defines only for jsonb accepts these
// json operands by coercing them. Applications written for earlier releases apply such operators to
// the results of functions that returned jsonb then.
func (b *binder) coercesToJSONB(name string, args []scalar) bool {
	switch name {
	case "@>", "<@", "?", "?|", "?&", "@?", "@@", "-", "#-":
		return !b.rules.Has(legacy.JSONIsJSONB)
	case "||", "=", "<>", "<", "<=", ">", ">=", "is_distinct", "is_not_distinct":
		return !b.rules.Has(legacy.JSONIsJSONB) && !slices.ContainsFunc(args, func(s scalar) bool {
			// PostgreSQL accepts json || text as text concatenation.
			return !s.typ().IsJSON() && s.typ().Kind != value.JSONB && (name == "||" || !s.untyped())
		})
	}
	return false
}

// jsonValue converts the argument of a json aggregate to json.
func (b *binder) jsonValue(s scalar) (expr.Expr, error) {
	if s.typ().IsJSON() {
		return s.expr, nil
	}
	s, _, err := b.applyJSON(s.at, "to_json", []scalar{s})
	return s.expr, err
}
