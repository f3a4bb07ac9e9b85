package statement

import (
	"github.com/multigres/multigres/go/common/parser/ast"

	"weir/stream/expr"
)

// SettingUse is a place where a statement means something else than under the default settings: a
// literal, or else a call.
type SettingUse struct {
	// Literal is the text of a string at byte offset At. Value means the same under all settings.
	At             int
	Literal, Value string

	// Call is the ordinary form of the call, nil for a set-returning function. Args is the syntax of
	// its arguments, where that is known.
	Call *expr.Call
	Args []ast.Node
	// Column is the column whose default has the call, and Default that expression.
	Column  string
	Default expr.Expr
}
