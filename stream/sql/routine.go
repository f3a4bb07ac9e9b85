package sql

import (
	"weir/protocol"
	"weir/stream/catalog"
	"weir/stream/expr"
	"weir/stream/plan"
	"weir/stream/sql/bind"
	"weir/stream/sql/plpgsql"
	"weir/stream/sql/statement"
)

// The types for binding the body of a routine.
type (
	Fragment   = statement.Fragment
	Frame      = statement.Frame
	Transition = statement.Transition
	Variables  = statement.Variables
)

// FirstTransition is the number of the plan.Given of a trigger's first transition table.
const FirstTransition = statement.FirstTransition

// BindFragment is like Bind for fragment i of a routine.
func BindFragment(u *plpgsql.Unit, i int, in Frame, cat *catalog.Catalog, opts Options) (
	f *Fragment, err error,
) {
	defer guard(&err)
	opts = metered(opts)
	err = withRewriter(cat, opts, func(rewriter func(plan.Node) plan.Node) (*Info, error) {
		if f, err = bind.Fragment(u, i, in, cat, opts, rewriter); err != nil {
			return nil, err
		}
		return &f.Info, nil
	})
	return f, err
}

// MapExprs returns a copy of a statement with other expressions; see statement.MapExprs.
func MapExprs(stmt Statement, f func(expr.Expr) expr.Expr, g func(plan.Node) plan.Node) Statement {
	return statement.MapExprs(stmt, f, g)
}

// Target returns the relation whose rows a statement changes, or 0.
func Target(stmt Statement) uint32 { return statement.Target(stmt) }

// IsNetworkProcedure reports whether a built-in procedure has a name.
func IsNetworkProcedure(name string) bool { return bind.IsNetworkProcedure(name) }

// DoRoutine returns the routine that a DO block is.
func DoRoutine(source string, rules protocol.Rules) *catalog.Routine {
	return bind.DoRoutine(source, rules)
}

// DynamicStatements splits the text of EXECUTE into its statements.
func DynamicStatements(text string, opts Options) (list []string, err error) {
	defer guard(&err)
	return bind.DynamicStatements(text, metered(opts))
}

// RoutinePath returns the search path that a routine's SET clause names.
func RoutinePath(r *catalog.Routine) (path []string, set bool) { return bind.SearchPath(r) }

// The ids of the built-in routines for notifications, locks, settings and the system catalogs.
const (
	NotifyRoutine         = bind.NotifyRoutine
	AdvisoryLockRoutine   = bind.AdvisoryLockRoutine
	LockTableRoutine      = bind.LockTableRoutine
	IdentifierRoutine     = bind.IdentifierRoutine
	SetConfigRoutine      = bind.SetConfigRoutine
	CurrentSettingRoutine = bind.CurrentSettingRoutine
	CatalogRoutine        = bind.CatalogRoutine
)

// Regtype returns the value of a regtype in a routine; see bind.Regtype.
func Regtype(text string, cat *catalog.Catalog, opts Options) (name string, id uint32, err error) {
	defer guard(&err)
	return bind.Regtype(text, cat, metered(opts))
}

// RegclassText returns the value of a regclass in a routine; see bind.RegclassText.
func RegclassText(cat *catalog.Catalog, schema uint32, name string, visible bool) string {
	return bind.RegclassText(cat, schema, name, visible)
}

// Fires reports whether a relation has an enabled trigger for one of some events.
func Fires(r *catalog.Relation, events catalog.Event) bool { return bind.Fires(r, events) }
