package session

import (
	"fmt"
	"maps"
	"strings"

	"weir/node/pgwire"
	"weir/stream/sql"
)

// FORMER PACKAGE variables does what SET, SHOW and set_config say with the variables of a session.
//
//	SET, set_config, BEGIN ──> Place ──> the variables now, and what they are again after the block
//
// What a variable means is settings' business. It knows neither state nor connections.

// Place is where a session sets variables.
type Place struct {
	Vars    Vars   // of the session
	Outside Vars   // in a block: what they were before it set them for itself
	Initial Vars   // as the connection began, which RESET goes back to; nil: the defaults
	Role    string // of the connection
	Block   bool   // it is in a transaction block,
	Read    bool   // and has read something there,
	Pinned  bool   // or has the state that it reads for another reason
}

// Assign sets a variable, only for the transaction if the statement is local, and returns what it
// is then.
func (p Place) Assign(st *sql.Set) (now string, err error) {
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
		delete(p.Outside, name)
	case !p.Block: // the transaction ends with this statement
		p.become(before)
	default:
		if _, kept := p.Outside[name]; !kept {
			p.Outside[name] = before[name]
		}
	}
	return now, nil
}

func (p Place) become(v Vars) {
	clear(p.Vars)
	maps.Copy(p.Vars, v)
}

// set keeps a variable.
func (p Place) set(st *sql.Set) error {
	name := strings.ToLower(st.Name)
	if constant(name) {
		return &pgwire.Error{
			SQLState: "55P02", Message: fmt.Sprintf("parameter %q cannot be changed", name),
		}
	}
	if Voted(name) {
		return &pgwire.Error{
			SQLState: "55P02", Message: fmt.Sprintf("parameter %q cannot be changed now", name),
			Hint: fmt.Sprintf("A vote changes it: CALL propose($$ALTER SYSTEM SET %s = ...$$).", name),
		}
	}
	if st.Reset {
		defaults := p.Initial
		if defaults == nil {
			defaults = newSettings(pgwire.StartupParams{})
		}
		if name == "all" {
			p.become(defaults)
			return nil
		}
		if _, known := defaults[name]; !known {
			delete(p.Vars, name)
			return nil
		}
		if p.Vars[name] = defaults[name]; name == defaultReadOnly && !p.Block {
			p.Vars[ReadOnly] = defaults[name]
		}
		return nil
	}
	to, err := p.Vars.Checked(name, strings.Trim(st.Value, "'"))
	if err != nil {
		return err
	}
	if (name == "role" && to != "none" || name == "session_authorization") && to != p.Role {
		return &pgwire.Error{
			SQLState: "0A000", Message: "changing the role of a session is not supported",
			Hint: fmt.Sprintf("Connect as %q.", to),
		}
	}
	if isTime(name) {
		d, err := ParseTime(name, to)
		if err != nil {
			return err
		}
		to = shownTime(d)
	}
	if name == searchPath {
		path, err := checkPath(to)
		if err != nil {
			return err
		}
		to = path
	}
	if name == ReadOnly || name == defaultReadOnly {
		return p.readOnly(name, to)
	}
	if name == Isolation || name == defaultIsolation {
		return p.isolation(name, to)
	}
	if name == linearizable {
		return p.linearizable(to)
	}
	p.Vars[name] = to
	return nil
}
