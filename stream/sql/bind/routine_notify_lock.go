package bind

import (
	"slices"
	"strings"

	"github.com/multigres/multigres/go/common/parser/ast"

	"weir/protocol/feature"
	"weir/stream/expr"
	"weir/stream/sql/statement"
	"weir/stream/value"
)

// This file binds, in the body of a routine, what is otherwise the business of a session:
// notifications, locks and settings.

// The ids of built-in routines, besides those in package catalog.
const (
	NotifyRoutine       = 100 // takes a channel and a payload
	AdvisoryLockRoutine = 101 // takes whether it only tries, whether it is shared, and the key
	LockTableRoutine    = 102 // takes whether it excludes writers, and the ids of relations
	// IdentifierRoutine takes a type such as regclass, a name or an id as a text, and whether the
	// object may be missing. Its result is the name, or else the id.
	IdentifierRoutine     = 103
	SetConfigRoutine      = 104 // takes the arguments of set_config
	CurrentSettingRoutine = 105 // takes those of current_setting
	CatalogRoutine        = 106 // takes the qualified name of a system catalog, and returns its rows
)

// lockFunctions lists the advisory lock functions that a routine can call.
var lockFunctions = []string{
	"pg_advisory_xact_lock", "pg_advisory_xact_lock_shared",
	"pg_try_advisory_xact_lock", "pg_try_advisory_xact_lock_shared",
}

// sessionOnly has a hint for each function that needs a session, by the start of its name.
var sessionOnly = [][2]string{
	{"pg_advisory_lock", hintXactLock},
	{"pg_try_advisory_lock", hintXactLock},
	{"pg_advisory_unlock", hintXactLock},
	{"pg_sleep", "A routine runs within a block, which cannot wait. Sleep in the client."},
	{"pg_cancel_backend", hintNoSession},
	{"pg_terminate_backend", hintNoSession},
	{"pg_backend_pid", hintNoSession},
	{"pg_listening_channels", hintNoSession},
	{"inet_client_", hintNoSession},
	{"inet_server_", hintNoSession},
	{"txid_current", hintNoSession},
	{"pg_current_xact_id", hintNoSession},
	{"set_config", "Set it before the call, or use a variable."},
}

const (
	hintXactLock  = "Use pg_advisory_xact_lock, or take the lock before the call."
	hintNoSession = "Validators execute routines, and have no session. Pass values as arguments."
)

// sessionCall binds the call of a session function in a routine.
func (b *binder) sessionCall(f *ast.FuncCall, name string, c *exprContext) (
	_ scalar, ok bool, err error,
) {
	if b.routine == nil || b.routine.references != nil {
		return scalar{}, false, nil
	}
	refused := slices.IndexFunc(sessionOnly, func(s [2]string) bool {
		return strings.HasPrefix(name, s[0])
	})
	if refused < 0 && name != "pg_notify" && !slices.Contains(lockFunctions, name) ||
		len(Items(f.Funcname)) == 1 && b.userDefined(name) && b.catalog.SystemFunctions(name) == nil {
		return scalar{}, false, nil
	}
	if refused >= 0 && b.catalog.SystemFunctions(name) != nil { // a DO block that a session runs
		return scalar{}, false, nil
	}
	sets := name == setConfig && b.rules.Supports(feature.SettingsInRoutines)
	if refused >= 0 && !sets {
		return scalar{}, true,
			b.unsupported(f.Location(), name+" in a routine is", sessionOnly[refused][1])
	}
	id, result, types := uint32(NotifyRoutine), textType, []value.Type{textType, textType}
	var list []expr.Expr
	if sets {
		id, types = SetConfigRoutine, append(types, boolType)
	} else if try := strings.HasPrefix(name, "pg_try"); name != "pg_notify" {
		id, types = AdvisoryLockRoutine, []value.Type{int4Type, int4Type}
		list = []expr.Expr{boolConst(try), boolConst(strings.HasSuffix(name, "_shared"))}
		if len(Items(f.Args)) == 1 {
			types = []value.Type{Int8Type}
		}
		if try {
			result = boolType
		}
	}
	args, err := b.exprs(f.Args, c)
	if err != nil {
		return scalar{}, true, err
	}
	if len(args) != len(types) {
		return scalar{}, true, b.noFunction(f, args)
	}
	for i, a := range args {
		k := a.typ().Kind
		fits := k == types[i].Kind || isInteger(types[i].Kind) && (k == value.Int2 || k == value.Int4)
		if !fits && !a.untyped() && k != value.Null {
			return scalar{}, true, b.noFunction(f, args)
		}
		e, err := b.coerceImplicit(a, types[i])
		if list = append(list, e); err != nil {
			return scalar{}, true, err
		}
	}
	b.hasVolatile = true
	return scalar{expr: routineCall(id, result, list...), at: f.Location()}, true,
		b.checkRoutinePlace(f.Location(), name, c)
}

// sessionCommand binds NOTIFY, LOCK TABLE or SET in a routine. It returns nil for other statements.
func (b *binder) sessionCommand() (statement.Statement, error) {
	if s := b.customSet(b.raw.Tree); s != nil {
		return b.setInRoutine(s)
	}
	var command string
	var call expr.Expr
	switch s := b.raw.Tree.(type) {
	case *ast.NotifyStmt:
		command = "NOTIFY"
		call = routineCall(NotifyRoutine, textType, stringConst(s.Conditionname), stringConst(s.Payload))
	case *ast.LockStmt:
		args := []expr.Expr{boolConst(s.Mode != ast.AccessShareLock)}
		for _, n := range Items(s.Relations) {
			r, err := b.relation(n.(*ast.RangeVar))
			if err != nil {
				return nil, err
			}
			args = append(args, number(int64(r.ID)))
		}
		command, call = "LOCK TABLE", routineCall(LockTableRoutine, textType, args...)
	default:
		return nil, nil
	}
	b.hasVolatile = true
	return &statement.Select{Command: command, Plan: projectOne(call)}, nil
}
