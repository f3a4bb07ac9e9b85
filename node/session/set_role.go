package session

import (
	"cmp"
	"context"
	"fmt"

	"weir/app/auth"
	"weir/app/sysunits"
	"weir/node/pgwire"
	"weir/protocol/feature"
	"weir/stream/plan"
	"weir/stream/sql"
)

// session.role is the role that has logged in. It signs the session's transactions and pays for
// them. After SET ROLE, statements have the privileges and policies of currentRole instead, and
// tell validators so; see statement.WithRole. Batches and loads cannot, and are then not used.

// roleSetting holds the role of SET ROLE, and noRole is its value for the role that has logged in.
const roleSetting, noRole = "role", "none"

// roleState is a State that has the network's roles.
type roleState interface{ Roles() auth.Reader }

// RolelessNode is a Node whose states have no roles, so that logging in need not wait for one.
type RolelessNode interface{ AcceptsAnyRole() }

// assumedRole returns the role of SET ROLE, or "" if the session acts as itself.
func (v Vars) assumedRole(login string) string {
	if role := v[roleSetting]; role != noRole && role != login {
		return role
	}
	return ""
}

func (s *session) assumedRole() string { return s.vars.assumedRole(s.role) }

func (txn *transaction) assumedRole() string {
	return txn.session.Variables().assumedRole(txn.role)
}

// currentRole returns the value of current_user.
func (s *session) currentRole() string { return cmp.Or(s.assumedRole(), s.role) }

// checkSetRole returns an error unless a role that has logged in may act as another.
func checkSetRole(state State, login, role string) error {
	roles, ok := state.(roleState)
	if !ok || !state.TxLimits().Rules.Supports(feature.RoleMembership) {
		return roleIsFixed(role)
	}
	if exists, err := auth.RoleExists(roles.Roles(), role); err != nil || !exists {
		return cmp.Or(err, error(&pgwire.Error{
			SQLState: "22023", Message: fmt.Sprintf("role %q does not exist", role),
		}))
	}
	return auth.CheckSetRole(roles.Roles(), login, role)
}

func roleIsFixed(to string) error {
	return &pgwire.Error{
		SQLState: "0A000", Message: "changing the role of a session is not supported",
		Hint: fmt.Sprintf("Connect as %q.", to),
	}
}

// maySetRole is checkSetRole for the newest state, whichever state the transaction reads.
func (s *session) maySetRole(ctx context.Context, role string) error {
	state, err := s.Node.Newest(WithLag(ctx, MaxTimeout), s.lastWrite)
	if err != nil {
		return err
	}
	return checkSetRole(state, s.role, role)
}

// checkAssumedRole fails once the session has lost the membership on which SET ROLE relies.
// PostgreSQL would let it continue.
func (s *session) checkAssumedRole(ctx context.Context) error {
	if role := s.assumedRole(); role != "" {
		return s.maySetRole(ctx, role)
	}
	return nil
}

// checkLogin refuses a new session to a role with NOLOGIN, and one that asks for a role of which
// it is no member.
func (s *session) checkLogin(ctx context.Context) error {
	if _, ok := s.Node.(RolelessNode); ok && s.assumedRole() == "" {
		return nil
	}
	state, err := s.Node.Newest(WithLag(ctx, MaxTimeout), 0)
	if err != nil {
		return err
	}
	if roles, ok := state.(roleState); ok {
		if i, err := auth.LoadInfo(roles.Roles(), s.role); err == nil && i.Rights.Has(auth.NoLogin) {
			return &pgwire.Error{
				Severity: "FATAL", SQLState: "28000",
				Message: fmt.Sprintf("role %q is not permitted to log in", s.role),
			}
		}
	}
	return ClientError(s.checkAssumedRole(ctx))
}

// MayStillRead returns an error unless the session that bound the query could read p in a later
// state.
func (q *Query) MayStillRead(now State, p plan.Node) error {
	if q.login != q.role {
		if err := checkSetRole(now, q.login, q.role); err != nil {
			return err
		}
	}
	return now.MayRead(q.role, p)
}

// checkBatchRole refuses rows for a stream after SET ROLE.
func (s *session) checkBatchRole() error {
	if s.assumedRole() == "" {
		return nil
	}
	return &pgwire.Error{
		SQLState: "0A000", Message: "inserting into a stream is not supported after SET ROLE",
		Hint: "Use RESET ROLE. A role inherits INSERT from the roles of which it is a member.",
	}
}

// bulkSender returns the sender of loads and jobs, if the session can use them.
func (s *session) bulkSender() (BulkSender, bool) {
	to, ok := s.Sender.(BulkSender)
	return to, ok && s.assumedRole() == ""
}

// simpleInsertOf is asSimpleInsert, unless validators would reject the coalesced statement, which
// names all columns and no role.
func (s *session) simpleInsertOf(b *bound) *simpleInsert {
	if b.otherValues || s.assumedRole() != "" || s.insertsByColumn(b.state, b.stmt) {
		return nil
	}
	return asSimpleInsert(b.stmt, b.state.Catalog())
}

// insertsByColumn reports whether stmt is an INSERT that relies on privileges on single columns.
func (s *session) insertsByColumn(state State, stmt sql.Statement) bool {
	st, insert := stmt.(*sql.Insert)
	return insert && s.hasOnlyColumns(state, st.Target)
}

// hasOnlyColumns reports whether the session has INSERT on some columns of a table only.
func (s *session) hasOnlyColumns(state State, table uint32) bool {
	roles, ok := state.(roleState)
	if !ok {
		return false
	}
	if whole, _ := auth.May(roles.Roles(), table, s.role, auth.Insert); whole {
		return false
	}
	columns, _ := auth.ColumnsOn(roles.Roles(), table, s.role)
	return columns.Insert != ""
}

// readersOf returns a checker of the privileges in a state, or nil if that has no roles.
func readersOf(state State) *sysunits.Readers {
	if roles, ok := state.(roleState); ok {
		return &sysunits.Readers{Catalog: state.Catalog(), Grants: roles.Roles()}
	}
	return nil
}

// checkCopy applies sysunits.Readers.CheckCopy to a write. Validators do not see the query of an
// INSERT into a stream, and make no such check on protocol version 4.
func (s *session) checkCopy(b *bound) error {
	info, cat := b.stmt.Common(), b.state.Catalog()
	if len(info.Views) == 0 && len(info.Bindings) == 0 {
		return nil
	}
	written := []uint32{sql.Target(b.stmt)}
	for _, p := range info.Parts {
		written = append(written, sql.Target(p.Statement))
	}
	for _, id := range written {
		target, r := cat.ByID(id), readersOf(b.state)
		if target == nil || r == nil {
			continue
		}
		calls := sysunits.Calls{Catalog: cat}
		calls.Add(info.Bindings, info.Views)
		for _, source := range calls.Sources(info.Views) {
			if err := r.CheckCopy(s.currentRole(), source, target); err != nil {
				return err
			}
		}
	}
	return nil
}
