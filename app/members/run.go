package members

import (
	"weir/app/auth"
	"weir/app/joint"
	"weir/app/tx"
	"weir/stream/expr"
	"weir/stream/fn"
	"weir/stream/sql"
	"weir/stream/value"
)

// Handles reports whether stmt is a membership or governance statement, which Run executes.
func Handles(stmt sql.Statement) bool {
	switch stmt.(type) {
	case *sql.Call, *sql.CreateRole, *sql.AlterRole, *sql.DropRole, *sql.GrantRole, *sql.AlterSystem,
		*sql.CreateDatabase, *sql.AlterDatabase, *sql.DropDatabase:
		return true
	}
	return false
}

// procedure implements a procedure for CALL. Omitted arguments are NULL.
type procedure func(s *State, who auth.Member, args []value.Datum) *tx.Reject

// procedures maps names to implementations. The binder declares their parameters.
var procedures = map[string]procedure{
	"add_key":     addKey,
	"drop_key":    dropKey,
	"replace_key": replaceKey,
	"add_node":    addNode,
	"drop_node":   dropNode,

	"create_closing_view": onlyInScripts,
	"close_period":        onlyInScripts,
	"repeat_every": func(*State, auth.Member, []value.Datum) *tx.Reject {
		return tx.RejectSQL("42601", "repeat_every must begin a script that has a time")
	},
}

func onlyInScripts(*State, auth.Member, []value.Datum) *tx.Reject {
	rej := tx.RejectSQL("42501", "periods are closed by agreement, so the call must be in a script")
	rej.Hint = joint.HintPropose("ROLE")
	return rej
}

// Arguments evaluates the arguments of a call.
func (s *State) Arguments(c *sql.Call) ([]value.Datum, *tx.Reject) {
	args := make([]value.Datum, len(c.Args))
	for i, e := range c.Args {
		d, fault := expr.EvalRow(e, nil, fn.Env{Now: s.Now, Meter: s.Calls})
		if fault != nil {
			return nil, tx.RejectSQL(fault.SQLState, fault.Msg)
		}
		args[i] = d
	}
	return args, nil
}

// Run executes a membership or governance statement on behalf of who.
func Run(s *State, who auth.Member, stmt sql.Statement) *tx.Reject {
	if who.Session != "" {
		rej := tx.RejectSQL("42501", "permission denied to run "+stmt.Tag()+" after SET ROLE")
		rej.Hint = "Membership confers no keys, votes or stake. Use RESET ROLE."
		return rej
	}
	if rej := s.checkNotOfNetwork(who, stmt); rej != nil {
		return rej
	}
	switch c := stmt.(type) {
	case *sql.CreateDatabase:
		return createDatabase(s, who, c)
	case *sql.AlterDatabase:
		return alterDatabase(s, who, c)
	case *sql.DropDatabase:
		return dropDatabase(s, who, c)
	case *sql.GrantRole:
		return grantRole(s, who, c)
	case *sql.CreateRole:
		return createRole(s, who, c)
	case *sql.AlterRole:
		return alterRole(s, who, c)
	case *sql.DropRole:
		return dropRole(s, who, c)
	case *sql.Call:
		args, rej := s.Arguments(c)
		if rej != nil {
			return rej
		}
		if run := procedures[c.Name]; run != nil {
			s.settings = c.Settings
			return run(s, who, args)
		}
	}
	if a, ok := stmt.(*sql.AlterSystem); ok {
		return s.alterSystem(who, a)
	}
	return tx.RejectSQL("0A000", stmt.Tag()+" is not supported yet")
}
