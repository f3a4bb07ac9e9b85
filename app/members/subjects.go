package members

import (
	"encoding/binary"

	"weir/app/auth"
	"weir/app/schema"
	"weir/app/tx"
	"weir/internal/sqlquote"
	"weir/internal/txt"
	"weir/protocol/legacy"
	"weir/stream/sql"
)

// An open proposal records what its statement refers to, so that no member can make it fail while
// the others vote. The first byte of the record is its kind.
const (
	subjectView     = 1 // id u32 of the view to be suspended, and 1 if it is to lose its backlog
	subjectNewcomer = 2 // name of the organisation to be admitted
	subjectLeaver   = 3 // name of the organisation that a script removes
)

// recordSubject writes the record of a new proposal, if it needs one. It rejects an admission whose
// name or keys are not free.
func (s *State) recordSubject(id int64, stmt sql.Statement) *tx.Reject {
	switch st := stmt.(type) {
	case *sql.AlterView:
		if st.Resume || st.Cancel || s.Rules.Has(legacy.RenamingEvadesVote) {
			return nil
		}
		record := append(binary.BigEndian.AppendUint32([]byte{subjectView}, st.View), 0)
		if st.NoBacklog {
			record[5] = 1
		}
		s.Auth.Set(auth.SubjectKey(id), record)
	case *sql.CreateRole:
		if s.Rules.Has(legacy.MemberTakesNewcomersName) || s.isAbsent(st.Name) {
			return nil
		}
		if rej := s.checkNameFree(st.Name); rej != nil {
			return rej
		}
		if rej := schema.CheckOrganisation(s.Defined, st.Name, s.Rules); rej != nil {
			return rej
		}
		for _, admin := range st.Admins {
			key, rej := readKey(text(admin))
			if rej == nil {
				rej = s.checkNoValidator(key)
			}
			if rej != nil {
				return rej
			}
		}
		if node := s.gatewayAmong(st.Admins); node != "" {
			s.Notices = append(s.Notices, tx.Notice{
				SQLState: "01000",
				Message:  txt.Sprintf("an admin key is registered as the gateway key of node %q", node),
				Hint:     "Check that it is the newcomer's own key.",
			})
		}
		s.Auth.Set(auth.SubjectKey(id), append([]byte{subjectNewcomer}, st.Name...))
	}
	return nil
}

// currentText returns the statement of a proposal, with the present name of a view to be suspended.
func (s *State) currentText(proposal int64, statement string) string {
	if s.Rules.Has(legacy.RenamingEvadesVote) {
		return statement
	}
	record := s.Auth.Get(auth.SubjectKey(proposal))
	if record == nil || record[0] != subjectView {
		return statement
	}
	view := s.Catalog.ByID(binary.BigEndian.Uint32(record[1:]))
	if view == nil {
		return statement
	}
	statement = "ALTER MATERIALIZED VIEW " + sqlquote.Ident(s.Catalog.SchemaName(view.Schema)) + "." +
		sqlquote.Ident(view.Name) + " SUSPEND"
	if record[5] == 1 {
		statement += " WITHOUT BACKLOG"
	}
	return statement
}

// CheckNameUnreserved rejects a name for a sub-role or a schema that a newcomer is to get.
func (s *State) CheckNameUnreserved(name string) (rej *tx.Reject) {
	if s.Rules.Has(legacy.MemberTakesNewcomersName) {
		return nil
	}
	s.Auth.Scan(auth.SubjectKey(0), auth.SubjectKey(-1), func(key, record []byte) bool {
		if record[0] == subjectNewcomer && string(record[1:]) == name {
			rej = tx.RejectSQL("55006", txt.Sprintf("the name %q is reserved for the role that "+
				"proposal %d would create", name, binary.BigEndian.Uint64(key[1:])))
			rej.Hint = "Choose another one, or wait until the proposal is closed."
		}
		return rej == nil
	})
	return rej
}

// checkAbandoned rejects a proposal to drop schemas, unless they are empty and no member owns them.
// Their contents may belong to members, so each needs a vote of its own.
func (s *State) checkAbandoned(st *sql.DropSchema) *tx.Reject {
	for _, id := range st.Schemas {
		def := s.Catalog.SchemaByID(id)
		exists, err := auth.RoleExists(s.Auth, def.Owner)
		if rej := rejection(err); rej != nil {
			return rej
		}
		if exists && def.Owner != s.relation(&Orgs).Def.Owner {
			return tx.RejectSQL("42501", "must be owner of schema "+def.Name)
		}
	}
	if len(st.Relations)+len(st.Functions) > 0 {
		return tx.RejectSQL("2BP01", "a vote can drop only empty schemas")
	}
	return nil
}
