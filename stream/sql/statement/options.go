package statement

import (
	"weir/stream/catalog"
	"weir/stream/cost"
	"weir/stream/expr"
	"weir/stream/value"
)

// Options say how a statement is bound.
type Options struct {
	Features
	// ParamTypes are the declared types of $1, $2, ...; kind Null, or missing: to be inferred.
	ParamTypes []value.Type
	// Args are the values of the parameters, of the types that an earlier Bind of the same
	// statement gave as Info.Params. nil: bind for description only.
	Args []value.Datum
	// Settings are those of the session: its time zone, DateStyle and so on. SET STATEMENT in the
	// text replaces them.
	Settings value.Settings
	// Syntax: Info.SettingUses have the syntax of their arguments.
	Syntax bool
	// Role owns what the statement creates.
	Role string
	// LateRows: a stream that the statement creates shows its late rows.
	LateRows bool
	// PlanCodec is the version of the plan codec for what the statement defines; 0: the first.
	PlanCodec uint32
	// Former: the statement means what version 1 of the rules makes of it, known faults included.
	Former bool
	// IgnoreJoinConditions: UPDATE ... FROM and DELETE ... USING ignore the conditions of inner
	// joins, as protocol versions 1 and 2 do. It is for replaying their blocks; see
	// parse.CheckWriteJoins.
	IgnoreJoinConditions bool
	// Members: the statement may be one about members of the network.
	Members bool
	// Schemas: relations have schemas, and the statement may make some.
	Schemas bool
	// Programs: the statement may be any that programs for PostgreSQL send; else what version 1 of
	// the rules does not know is refused as there.
	Programs bool
	// Collations: the statement is a query that nobody replays or proves, so it may have the
	// collations of languages.
	Collations bool
	// Temporary: it is a session that binds, which may have temporary relations.
	Temporary bool
	// Path are the schemas in which names are looked up that are written without one; nil: public.
	Path []string
	// Bindings, if the text is that of a stored definition, say what its names meant then. They come
	// before the catalog.
	Bindings []catalog.Binding
	// Meter is the budget for planning the statement; nil: cost.MaxWork.
	Meter *cost.Meter
	// Parts, if set, is how many parts of expressions may still be bound. Binding takes away from it,
	// and stops where it comes below 0.
	Parts *int
	// Calls counts the calls that binding makes itself, where arguments are constants. Once it is
	// out, what is constant stays to be computed. If it is nil they may take cost.MaxWork, or any
	// work where Meter is off.
	Calls *expr.Meter
}
