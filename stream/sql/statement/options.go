package statement

import (
	"weir/protocol"
	"weir/stream/catalog"
	"weir/stream/cost"
	"weir/stream/expr"
	"weir/stream/fn"
	"weir/stream/value"
)

// Options control how a statement is bound.
type Options struct {
	// LoadModules lets CREATE FUNCTION run WebAssembly, which it must do to give the function a body.
	// It is set only where the statement is executed, and only for a role that may create one.
	LoadModules bool
	// Rules select the protocol version. The zero value is the newest.
	Rules protocol.Rules
	// ParamTypes holds the declared types of $1, $2, ... Types that are missing or of kind Null are
	// inferred.
	ParamTypes []value.Type
	// Args holds the parameter values, whose types must be those that an earlier Bind of the same
	// statement returned in Info.Params. If it is nil, the statement is bound only to be described.
	Args []value.Datum
	// Placeholders binds the parameters that have a type as variables. They stand for literals.
	Placeholders bool
	// Settings are the session's settings, such as its time zone and DateStyle. A SET STATEMENT prefix
	// in the text replaces them.
	Settings value.Settings
	// Caller has the subject and the custom settings, to which a SET STATEMENT prefix can add. It may
	// be nil.
	Caller *expr.Caller
	// OwnCaller, if set, replaces Caller for session_user and current_subject() in the statement's
	// own text, but not in the definitions that it uses.
	OwnCaller *expr.Caller
	// Role is the role that runs the statement and owns the objects that it creates.
	Role string
	// RowSecurity selects the policies to apply. If it is nil, none are, and the privilege check
	// refuses the statement to a role that they restrict.
	RowSecurity RowSecurity
	// Barrier keeps the statement's expressions away from hidden rows. In a block it must be
	// Frozen, or nil under legacy.BlocksExposeHiddenRows.
	Barrier *Barrier
	// Collations enables linguistic collations, and encodings other than UTF-8. It is only for queries
	// that are neither replayed nor proven.
	Collations bool
	// Unordered omits the sort keys that make implicit row orders explicit. The plan is only for
	// comparison with the real one.
	Unordered bool
	// Temporary enables temporary relations. It is set when a session binds the statement.
	Temporary bool
	// CheckBodies makes CREATE FUNCTION bind the statements of a routine in SQL, to report their
	// errors early. It is for sessions; the definition is the same without it.
	CheckBodies bool
	// Variables, if set, are those of the DO block that a session runs the statement for.
	Variables *Variables
	// Path is the search path for unqualified names. If it is nil, they are looked up in public.
	Path []string
	// Bindings records what the names in the text referred to originally, if the text is a stored
	// definition. They take precedence over the catalog.
	Bindings []catalog.Binding
	// Meter is the budget for planning the statement. If it is nil, the budget is cost.MaxWork.
	Meter *cost.Meter
	// Parts, if set, is the number of expression nodes that may still be bound. The binder decrements
	// it, and fails if it becomes negative.
	Parts *int
	// Calls meters the function calls that the binder evaluates for constant folding. Once it is
	// exhausted, constant expressions are left to be evaluated at run time. If it is nil, the budget
	// is cost.MaxWork, or unlimited if Meter is off.
	Calls *fn.Meter
}
