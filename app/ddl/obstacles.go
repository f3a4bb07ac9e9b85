package ddl

import (
	"slices"
	"strings"

	"weir/app/tx"
	"weir/internal/txt"
	"weir/protocol/legacy"
	"weir/stream/sql"
)

// Hints for an owner whose statement fails because of the objects of another organisation. Hints
// are not hashed, so choosing one must charge no work.
const (
	hintCutOff = "To drop the dependents of another organisation, REVOKE SELECT ... CASCADE on your " +
		"relation. Materialized views that read it are protected for its backlog_retention, and then " +
		"lose their totals. To leave them alone, rename the relation instead."
	hintAbandon = "ALTER FUNCTION ... OWNER TO network frees its name, and leaves it to the other " +
		"organisations that use it."
	hintDelete  = "DELETE the rows in parts, which the views receive as ordinary changes."
	hintNewName = "Create the new query under another name. ALTER ... RENAME can then swap " +
		"the names, and the views above keep reading the old query."
)

// hintAtDependents adds a hint to the rejection of a DROP that has cascaded from an object of the
// signer to one that the signer may not drop.
func (d *Runner) hintAtDependents(stmt sql.Statement, rej *tx.Reject) {
	if rej == nil || rej != d.memo.undroppable || d.s.X.Rules.Has(legacy.NamingPreventsDrop) ||
		!strings.HasPrefix(rej.Message, "must be owner") { // not a system table
		return
	}
	var owner, hint string // of the object that the others depend on
	switch s := stmt.(type) {
	case *sql.Drop:
		owner, hint = d.before.ByID(s.Relations[len(s.Relations)-1]).Owner, hintCutOff
		if len(s.Functions) > 0 {
			hint += " Give your table functions that others call to the network first."
		}
	case *sql.Alter:
		owner, hint = s.Relation.Owner, hintCutOff
	case *sql.DropFunction:
		owner, hint = d.before.FunctionByID(s.Functions[0]).Owner, hintAbandon
	case *sql.DropModel:
		owner, hint = d.before.FunctionByID(s.Functions[0]).Owner, hintAbandon
	}
	// The hint to propose the statement stays if the dependent is a joint role's.
	if owner == d.s.Member.Role && (rej.Hint == "" || rej.Needs == d.s.Network()) {
		rej.Hint = hint
	}
}

// WorkHint returns a hint for a statement that needs more work than a block allows, if the views of
// other organisations can be the cause. It goes by the text, since binding may not have finished.
func WorkHint(text string) string {
	const prefixBytes = 64
	text = strings.Join(strings.Fields(txt.ToLower(text[:min(len(text), prefixBytes)])), " ")
	begins := func(prefixes ...string) bool {
		return slices.ContainsFunc(prefixes, func(p string) bool { return strings.HasPrefix(text, p) })
	}
	const many = "The statement pays for each view that depends on the relation. "
	switch {
	case begins("truncate"):
		return many + hintDelete
	case begins("create or replace view", "create or replace materialized view"):
		return many + hintNewName
	case begins("drop table", "drop stream", "drop view", "drop materialized view"):
		return many + "Drop a few at a time. " + hintCutOff
	}
	return ""
}
