package statement

import (
	"weir/stream/catalog"
	"weir/stream/cost"
	"weir/stream/expr"
	"weir/stream/value"
)

// Options control how a statement is bound.
type Options struct {
	// LoadModules lets CREATE FUNCTION run WebAssembly, which it must do to give the function a body.
	// It is set only where the statement is executed, and only for a role that may create one.
	LoadModules bool
	Features
	// ParamTypes holds the declared types of $1, $2, ... Types that are missing or of kind Null are
	// inferred.
	ParamTypes []value.Type
	// Args holds the parameter values, whose types must be those that an earlier Bind of the same
	// statement returned in Info.Params. If it is nil, the statement is bound only to be described.
	Args []value.Datum
	// Settings are the session's settings, such as its time zone and DateStyle. A SET STATEMENT prefix
	// in the text replaces them.
	Settings value.Settings
	// Syntax makes the binder record the syntax trees of arguments in Info.SettingUses.
	Syntax bool
	// Role is the role that runs the statement and owns the objects that it creates.
	Role string
	// RowSecurity selects the policies to apply. If it is nil, none are, and the privilege check
	// refuses the statement to a role that they restrict.
	RowSecurity RowSecurity
	// Barrier keeps the statement's expressions away from hidden rows. It must be nil in a block,
	// because no protocol version has it.
	Barrier *Barrier
	// LateRows makes a stream that the statement creates include its late rows in query results.
	LateRows bool
	// PlanCodec is the plan codec version for the definitions that the statement creates. Zero means
	// the first version.
	PlanCodec uint32
	// Former selects the semantics of protocol version 1, including its known bugs.
	Former bool
	// IgnoreJoinConditions makes UPDATE ... FROM and DELETE ... USING ignore the conditions of inner
	// joins, as protocol versions 1 and 2 do. It is needed to replay their blocks (see
	// parse.CheckWriteJoins).
	IgnoreJoinConditions bool
	// Members enables the statements that govern the members of the network.
	Members bool
	// Schemas enables schemas other than public, and the statements that manage them.
	Schemas bool
	// Programs enables the statements that PostgreSQL applications send and protocol version 1 lacks,
	// such as those for sequences, foreign keys and plain views. Without it they are rejected as in
	// version 1.
	Programs bool
	// Collations enables linguistic collations, and encodings other than UTF-8. It is only for queries
	// that are neither replayed nor proven.
	Collations bool
	// Temporary enables temporary relations. It is set when a session binds the statement.
	Temporary bool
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
	Calls *expr.Meter
}
