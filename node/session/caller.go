package session

import (
	"context"
	"fmt"
	"strings"

	"weir/app/tx"
	"weir/node/pgwire"
	"weir/stream/catalog"
	"weir/stream/expr"
	"weir/stream/policy"
	"weir/stream/sql"
)

// setSubject makes a new session that of a customer, if it has a subject.
func (s *session) setSubject(subject string) {
	s.subject, s.txn.subject, s.Sender = subject, subject, s.Sessions.Sender
	if s.subject != "" {
		s.Sender = customerSender{s.Sender, s.subject}
	}
}

// customerSender sends every write with a subject. It is no BulkSender, because a load belongs to
// the role.
type customerSender struct {
	Sender
	subject string
}

// Send implements Sender.
func (c customerSender) Send(ctx context.Context, w Write) (*Outcome, error) {
	w.Subject = c.subject
	return c.Sender.Send(ctx, w)
}

// caller returns what statements know of the session beside its current role, or nil if nothing.
func (s *session) caller() *expr.Caller {
	var settings map[string]string
	if s.hadCustom {
		settings = s.vars.custom()
	}
	sessionRole := ""
	if s.currentRole() != s.role {
		sessionRole = s.role
	} else if s.subject == "" && settings == nil {
		return nil
	}
	return &expr.Caller{Subject: s.subject, SessionRole: sessionRole, Settings: settings}
}

// custom returns the application's own settings, or nil if there are none.
func (v Vars) custom() (settings map[string]string) {
	for name, text := range v {
		if !sql.IsCustomSetting(name) {
			continue
		}
		if settings == nil {
			settings = map[string]string{}
		}
		settings[name] = text
	}
	return settings
}

// checkCustomer refuses early what validators would refuse a customer.
func (s *session) checkCustomer(b *bound) error {
	if s.subject == "" || !isWrite(b.stmt) || !isDDL(b.stmt) {
		return nil
	}
	_, constraints := b.stmt.(*sql.SetConstraints)
	if _, temporary := sql.Temporary(b.state.Catalog(), b.stmt); temporary || constraints {
		return nil
	}
	return tx.NotForCustomers(b.stmt.Tag())
}

// checkStreamSettings refuses an INSERT into a stream whose policies read the session's custom
// settings. Its rows are sent as a batch, so validators would check them without the settings.
func checkStreamSettings(def *catalog.Relation, st *sql.Insert) error {
	for name := range st.Custom {
		if st.Restricted != "" && policy.ChecksSetting(def, name) {
			return &pgwire.Error{
				SQLState: "0A000",
				Message: fmt.Sprintf("INSERT into a stream whose policy for INSERT reads %s is not supported",
					name),
				Hint: "Use current_subject() or current_user in that policy.",
			}
		}
	}
	return nil
}

// bindSystemSettings completes a query that is bound with the system catalogs, and therefore reads
// settings through the session. Its policies have already read theirs, so it must change none.
func bindSystemSettings(st *sql.Select, text string, caller *expr.Caller) error {
	text = strings.ToLower(text)
	if strings.Contains(text, "set_config") && st.ReadsSettings {
		return &pgwire.Error{
			SQLState: "0A000",
			Message: "set_config in a query whose policies, views or functions read settings " +
				"is not supported",
			Hint: "Call it in a statement of its own.",
		}
	}
	for name, to := range caller.GetSettings() { // validators need them to repeat the query
		if !strings.Contains(text, name) {
			continue
		}
		if st.Custom == nil {
			st.Custom = map[string]string{}
		}
		st.Custom[name] = to
	}
	return nil
}
