package bind

import (
	"strings"

	"weir/internal/txt"
	"weir/protocol/legacy"
	"weir/stream/expr"
	"weir/stream/fn"
	"weir/stream/fn/nested"
	"weir/stream/jsonpath"
	"weir/stream/regex"
	"weir/stream/value"
)

// checkDimensions makes a call fail for arrays with more dimensions than PostgreSQL allows there.
// id is the function before the selection of a variant.
func (b *binder) checkDimensions(id fn.Func, c *expr.Call) {
	if b.rules.Has(legacy.ArrayDimensionsIgnored) {
		return
	}
	check := nested.OneDimension
	switch name, _, _ := strings.Cut(fn.Original(string(id)), "("); name {
	case "jsonb_object", "json_object":
		if len(c.Args) == 1 {
			check = nested.TwoColumns
		}
	case "width_bucket", "jsonb_set", "jsonb_set_lax", "jsonb_insert", "jsonb_delete_path", "sub":
	default:
		return
	}
	for i, a := range c.Args {
		if t := a.Type(); t.Kind == value.Array && !isFlat(a) {
			form := fn.Form{Name: fn.CheckedVariant + check}
			c.Args[i] = &expr.Call{Fn: form.ID([]fn.Shape{fn.ShapeOf(t)}), Args: []expr.Expr{a}, T: t}
		}
	}
}

// isFlat reports whether an array is known to have at most one dimension.
func isFlat(e expr.Expr) bool {
	if c, ok := e.(expr.Const); ok {
		return c.D.IsNull() || len(value.ArrayDims(c.D)) <= 1
	}
	c, ok := e.(*expr.Call)
	return ok && strings.HasPrefix(string(c.Fn), "array(")
}

// mayBeUnbalanced reports whether a regular expression needs the variant that rejects an unmatched
// parenthesis. Other calls keep the name by which indexes match them.
func (b *binder) mayBeUnbalanced(pattern expr.Expr) bool {
	if b.rules.Has(legacy.UnmatchedParenthesisIsLiteral) {
		return false
	}
	c, ok := pattern.(expr.Const)
	if !ok || c.D.Kind == value.Array {
		return true
	}
	b.Pay(exprTicks * len(c.D.S))
	return !regex.IsBalanced(c.D.S)
}

// checkPath makes a function of JSON paths fail for an unmatched parenthesis in like_regex. A
// constant without one stays as it is, so that it is parsed only once.
func (b *binder) checkPath(id string, args []expr.Expr) {
	if b.rules.Has(legacy.UnmatchedParenthesisIsLiteral) ||
		!strings.HasPrefix(fn.Original(id), "jsonb_path_") ||
		args[1].Type().Kind != value.Text { // the operator #> has such a name, and takes an array
		return
	}
	if c, ok := args[1].(expr.Const); ok {
		if b.Pay(exprTicks * len(c.D.S)); !jsonpath.MayBeUnbalanced(c.D.S) {
			return
		}
	}
	form := fn.Form{Name: fn.CheckedVariant + nested.BalancedPath}
	args[1] = &expr.Call{
		Fn: form.ID([]fn.Shape{value.Text}), Args: []expr.Expr{args[1]}, T: args[1].Type(),
	}
}

// correctMeridiem selects the variant of to_char with a correct 12-hour clock for negative
// intervals. Calls that cannot show the difference keep the name by which indexes match them.
func (b *binder) correctMeridiem(c *expr.Call) {
	const toChar = "to_char(interval,text)"
	if c.Fn != fn.ExactVariant+toChar || b.rules.Has(legacy.NegativeIntervalIsPM) {
		return
	}
	format, constant := c.Args[1].(expr.Const)
	words := strings.ReplaceAll(txt.ToUpper(format.D.S), "HH24", "")
	//weir:superlinear the words are short constants
	has := func(word string) bool { return strings.Contains(words, word) }
	if !constant || has("AM") || has("PM") || has(".M.") || has("HH") {
		c.Fn = fn.CheckedVariant + toChar
	}
}
