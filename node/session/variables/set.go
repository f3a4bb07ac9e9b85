package variables

import (
	"fmt"
	"maps"
	"strings"

	"weir/node/pgwire"
	"weir/node/settings"
	"weir/stream/sql"
)

// Place is where a session sets variables.
type Place struct {
	Vars    settings.Vars // of the session
	Outside settings.Vars // in a block: what they were before it set them for itself
	Initial settings.Vars // as the connection began, which RESET goes back to; nil: the defaults
	Role    string        // of the connection
	Block   bool          // it is in a transaction block,
	Read    bool          // and has read something there,
	Pinned  bool          // or has the state that it reads for another reason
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

func (p Place) become(v settings.Vars) {
	clear(p.Vars)
	maps.Copy(p.Vars, v)
}

// set keeps a variable.
func (p Place) set(st *sql.Set) error {
	name := strings.ToLower(st.Name)
	if settings.Constant(name) {
		return &pgwire.Error{
			SQLState: "55P02", Message: fmt.Sprintf("parameter %q cannot be changed", name),
		}
	}
	if settings.Voted(name) {
		return &pgwire.Error{
			SQLState: "55P02", Message: fmt.Sprintf("parameter %q cannot be changed now", name),
			Hint: fmt.Sprintf("A vote changes it: CALL propose($$ALTER SYSTEM SET %s = ...$$).", name),
		}
	}
	if st.Reset {
		defaults := p.Initial
		if defaults == nil {
			defaults = settings.New(pgwire.StartupParams{})
		}
		if name == "all" {
			p.become(defaults)
			return nil
		}
		if _, known := defaults[name]; !known {
			delete(p.Vars, name)
			return nil
		}
		if p.Vars[name] = defaults[name]; name == settings.DefaultReadOnly && !p.Block {
			p.Vars[settings.ReadOnly] = defaults[name]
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
	if settings.IsTime(name) {
		d, err := settings.ParseTime(name, to)
		if err != nil {
			return err
		}
		to = settings.ShownTime(d)
	}
	if name == settings.SearchPath {
		path, err := settings.CheckPath(to)
		if err != nil {
			return err
		}
		to = path
	}
	if name == settings.ReadOnly || name == settings.DefaultReadOnly {
		return p.readOnly(name, to)
	}
	if name == settings.Isolation || name == settings.DefaultIsolation {
		return p.isolation(name, to)
	}
	if name == settings.Linearizable {
		return p.linearizable(to)
	}
	p.Vars[name] = to
	return nil
}
