package members

import (
	"fmt"
	"math"
	"strings"

	"weir/app/auth"
	"weir/app/schema"
	"weir/app/tx"
	"weir/protocol/legacy"
	"weir/stream/batch"
	"weir/stream/sql"
)

// warnOfTakenName warns the voters on an admission that it will fail, under
// legacy.MemberTakesNewcomersName.
func (s *State) warnOfTakenName(stmt sql.Statement) {
	c, ok := stmt.(*sql.CreateRole)
	if !ok || !s.Rules.Has(legacy.MemberTakesNewcomersName) {
		return
	}
	if s.Budget != nil { // the work of a frozen version must not change
		defer func(was batch.Budget) { *s.Budget = was }(*s.Budget)
		*s.Budget = batch.Budget{Left: math.MaxInt64}
	}
	taken, _ := auth.NameTaken(s.Auth, c.Name)
	taken = taken || schema.CheckOrganisation(s.Defined, c.Name, s.Rules) != nil
	if taken || s.gatewayAmong(c.Admins) != "" {
		s.Notices = append(s.Notices, tx.Notice{
			SQLState: "01000",
			Message: fmt.Sprintf("the admission of %q will fail, because its name or an admin key is "+
				"not available", c.Name),
			Hint: "Propose another. Before protocol version 4, a member can take them during the vote.",
		})
	}
}

// warnOfEvadedVote tells a voter that a proposal about a view has failed with rej, under
// legacy.RenamingEvadesVote.
func (s *State) warnOfEvadedVote(id int64, statement string, rej *tx.Reject) {
	if s.Rules.Has(legacy.RenamingEvadesVote) && rej.SQLState == "42P01" &&
		strings.Contains(strings.ToLower(statement), "suspend") {
		s.Notices = append(s.Notices, tx.Notice{
			SQLState: "01000", Message: fmt.Sprintf("proposal %d has failed: %s", id, rej.Message),
			Hint: "Before protocol version 4, a proposal does not follow a view that is renamed.",
		})
	}
}
