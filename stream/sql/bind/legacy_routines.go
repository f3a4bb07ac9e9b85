package bind

import (
	"slices"
	"strings"

	"weir/stream/expr"
	"weir/stream/fn"
)

// Older versions give these notices instead of refusing. They are metered, so they must stay.

func (b *binder) legacyCollationNotice(function string, body expr.Expr, args []scalar) {
	if slices.ContainsFunc(args, func(s scalar) bool { return s.typ().Collation() > 0 }) &&
		!walkWhile(body, func(e expr.Expr) bool {
			call, ok := e.(*expr.Call)
			return !ok || !strings.Contains(string(call.Fn), fn.UnicodeVariant)
		}) {
		b.notice("01000", "function "+function+` ignores COLLATE "C" of its argument`,
			`Write COLLATE "C" in its body, or COLLATE "default" after the argument.`)
	}
}

func (b *binder) legacyDisabledKeysNotice() {
	b.notice("01000", "foreign keys and their actions cannot be disabled",
		"Drop the constraint, and add it again afterwards.")
}
