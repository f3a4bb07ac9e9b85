package bind

import (
	"slices"
	"strings"

	"github.com/multigres/multigres/go/common/parser/ast"

	"weir/internal/txt"
	"weir/protocol/feature"
	"weir/stream/expr"
	"weir/stream/fn"
	"weir/stream/fn/library"
	"weir/stream/fn/times"
	"weir/stream/value"
)

// extend replaces a function by its variant for the patterns, paths and zones of version 4.
func (b *binder) extend(c *expr.Call) {
	if !b.rules.Supports(feature.ExtendedArguments) {
		return
	}
	id := library.Variant(fn.ExtendedVariant, c.Fn)
	if checked := library.Variant(fn.CheckedVariant, id); id != c.Fn && checked != id &&
		b.mayBeUnbalanced(c.Args[1]) {
		c.Fn = checked
	} else if id != c.Fn && b.mayExtend(string(id), c.Args) {
		c.Fn = id
	}
}

// extendSet is like extend for a set-returning function.
func (b *binder) extendSet(id fn.SetFunc, args []expr.Expr) fn.SetFunc {
	to := library.SetVariant(fn.ExtendedVariant, id)
	if checked := library.SetVariant(fn.CheckedVariant, to); checked != to &&
		b.mayBeUnbalanced(args[1]) {
		return checked
	}
	if to != id && b.rules.Supports(feature.ExtendedArguments) && b.mayExtend(string(id), args) {
		return to
	}
	return id
}

// mayExtend reports whether a call may need its extended variant. With a constant that does not,
// the call keeps the name by which watermarks propagate and the indexes of version 3 are found.
func (b *binder) mayExtend(id string, args []expr.Expr) bool {
	name, _, _ := strings.Cut(fn.Original(id), "(")
	at, zone := 1, true
	switch name {
	case "timezone":
		at = 0
	case "date_trunc", "make_timestamptz":
		at = len(args) - 1
	default:
		zone = false
	}
	c, ok := args[at].(expr.Const)
	switch {
	case !ok || c.D.Kind == value.Array:
		return true
	case zone:
		return !c.D.IsNull() && times.CheckZone(c.D.S) != nil
	case strings.HasPrefix(name, "jsonb_path_"):
		// Only the variant is exact. A backslash can spell any character.
		if b.rules.WideNumerics() || strings.Contains(c.D.S, `\`) ||
			strings.Contains(txt.ToLower(c.D.S), "datetime") {
			return true
		}
	}
	return strings.Contains(c.D.S, "(?")
}

// parseUnder parses a text under the settings s, with the time zones that the version knows.
func (b *binder) parseUnder(s value.Settings, text string, t value.Type) (
	value.Datum, *value.Error,
) {
	switch {
	case b.rules.WideNumerics():
		return s.ParseLossless(text, t)
	case b.rules.Supports(feature.ExtendedArguments):
		return s.Parse(text, t)
	}
	return s.ParseLegacy(text, t)
}

// setArguments binds the arguments of a set-returning function, which may be named.
func (b *binder) setArguments(f *ast.FuncCall, c *exprContext) (_ []scalar, err error) {
	list := f.Args
	if b.rules.Supports(feature.ExtendedArguments) {
		if list, err = b.positional(f, calledName(f)); err != nil {
			return nil, err
		}
	}
	return b.exprs(b.pathAsText(calledName(f), list), c)
}

// pathAsText applies asPathText to the path among the arguments of a function.
func (b *binder) pathAsText(function string, args *ast.NodeList) *ast.NodeList {
	if !strings.HasPrefix(function, "jsonb_path_") || len(Items(args)) < 2 {
		return args
	}
	list := slices.Clone(args.Items)
	list[1] = b.asPathText(list[1])
	return &ast.NodeList{Items: list}
}

// asPathText turns x::jsonpath into x::text. There is no such type, but where a function or an
// operator takes a path, it parses the text itself.
func (b *binder) asPathText(n ast.Node) ast.Node {
	cast, ok := StripParens(n).(*ast.TypeCast)
	if !ok || !b.rules.Supports(feature.ExtendedArguments) || inUserSchema(cast.TypeName.Names) ||
		LastPart(cast.TypeName.Names) != "jsonpath" || HasItems(cast.TypeName.ArrayBounds) ||
		HasItems(cast.TypeName.Typmods) {
		return n
	}
	text := &ast.TypeName{Names: ast.NewNodeList(ast.NewString("text"))}
	return ast.NewTypeCast(cast.Arg, text, cast.Location())
}
