package session

import (
	"fmt"
	"maps"
	"strings"

	"weir/app/auth"
	"weir/node/pgcatalog"
	"weir/node/pgwire"
	"weir/stream/sql"
)

// varScope is the context in which SET, set_config and BEGIN change a session's settings.
type varScope struct {
	Vars    Vars   // the current settings
	Outer   Vars   // the values before SET LOCAL changed them in this transaction
	Initial Vars   // the values that RESET restores; nil means the defaults
	Role    string // the session's role
	InTxn   bool   // a transaction is open
	HasRead bool   // the transaction has run a query or a write
	Pinned  bool   // the transaction's read snapshot has been chosen

	InSavepoint bool
	// MaySetRole checks SET ROLE. If it is nil, the check is left to the start of the session.
	MaySetRole func(role string) error
}

// Assign executes a SET statement and returns the setting's new value. SET LOCAL lasts only until
// the end of the transaction.
func (p varScope) Assign(st *sql.Set) (now string, err error) {
	if st.Also != nil {
		if _, err := p.Assign(st.Also); err != nil {
			return "", err
		}
	}
	name, before := strings.ToLower(st.Name), maps.Clone(p.Vars)
	if err := p.set(st); err != nil {
		return "", err
	}
	now = p.Vars[name]
	switch {
	case !st.Local:
		delete(p.Outer, name)
	case !p.InTxn: // the transaction ends with this statement
		p.Vars.restore(before)
	default:
		if _, kept := p.Outer[name]; !kept {
			p.Outer[name] = before[name]
		}
	}
	return now, nil
}

// reset restores the value that a setting, or "all", had when the session began.
func (p varScope) reset(name string) error {
	defaults := p.Initial
	if defaults == nil {
		defaults = defaultSettings()
	}
	switch initial, known := defaults[name]; {
	case name == "all":
		isolation, readOnly := p.Vars[transactionIsolation], p.Vars[transactionReadOnly]
		role := p.Vars[roleSetting] // as in PostgreSQL, it stays
		p.Vars.restore(defaults)
		p.Vars[roleSetting] = role
		maps.DeleteFunc(p.Outer, func(name, _ string) bool { return name != roleSetting })
		if p.InTxn {
			p.Vars[transactionIsolation], p.Vars[transactionReadOnly] = isolation, readOnly
		}
	case !known:
		p.Vars.unset(name)
	default:
		return p.store(name, initial)
	}
	return nil
}

// set validates and stores the value of a setting.
func (p varScope) set(st *sql.Set) error {
	name := strings.ToLower(st.Name)
	exists, fixed := pgcatalog.IsSetting(name)
	if fixed {
		return &pgwire.Error{
			SQLState: "55P02", Message: fmt.Sprintf("parameter %q cannot be changed", name),
		}
	}
	if auth.IsVoted(name) {
		return &pgwire.Error{
			SQLState: "55P02", Message: fmt.Sprintf("parameter %q cannot be changed now", name),
			Hint: fmt.Sprintf("A vote changes it: CALL propose($$ALTER SYSTEM SET %s = ...$$).", name),
		}
	}
	custom := isCustomSetting(name) && !strings.HasPrefix(name, "weir.")
	if _, own := p.Vars[name]; !exists && !own && !custom && !(st.Reset && name == "all") {
		return unknownSetting(name)
	}
	if name == "session_authorization" && (st.Reset || st.Value == p.Role) {
		p.Vars[roleSetting] = noRole
	}
	if st.Reset {
		return p.reset(name)
	}
	if custom {
		return p.store(name, st.Value)
	}
	to, err := p.Vars.Normalize(name, strings.Trim(st.Value, "'"))
	if err != nil {
		return err
	}
	if name == "session_authorization" && to != p.Role {
		return roleIsFixed(to)
	}
	if name == roleSetting && to != noRole && to != p.Role && p.MaySetRole != nil {
		if err := p.MaySetRole(to); err != nil {
			return err
		}
	}
	if isDuration(name) {
		d, err := ParseTime(name, to)
		if err != nil {
			return err
		}
		to = formatDuration(d)
	}
	if name == searchPath {
		path, err := checkPath(to)
		if err != nil {
			return err
		}
		to = path
	}
	return p.store(name, to)
}

func unknownSetting(name string) *pgwire.Error {
	return &pgwire.Error{
		SQLState: "42704", Message: fmt.Sprintf("unrecognized configuration parameter %q", name),
	}
}

// store sets a normalised value, if the state of the transaction allows that.
func (p varScope) store(name, to string) error {
	if name == transactionReadOnly || name == defaultReadOnly {
		return p.setReadOnly(name, to)
	}
	if name == transactionIsolation || name == defaultIsolation {
		return p.setIsolation(name, to)
	}
	if name == transactionDeferrable || name == defaultDeferrable {
		return p.setDeferrable(name, to)
	}
	if name == linearizable {
		return p.setLinearizable(to)
	}
	p.Vars[name] = to
	return nil
}
