package session

import (
	"context"
	"maps"
	"strconv"

	"weir/node/pgcatalog"
	"weir/node/pgwire"
	"weir/stream/sql"
)

// varScope returns the context in which the session sets variables.
func (s *session) varScope() varScope {
	pinned := s.txn.Local != nil || s.asOf != nil
	return varScope{
		Vars: s.vars, Outer: s.outerVars, Initial: s.initial, InTxn: s.status != 0,
		HasRead: s.optimistic && pinned, Pinned: pinned, Role: s.role,
		InSavepoint: len(s.txn.savepoints) > 0,
		MaySetRole:  func(role string) error { return s.maySetRole(context.Background(), role) },
	}
}

// Assign implements FunctionHost. In a transaction, it first saves the settings for a rollback.
func (s *session) Assign(st *sql.Set) (string, error) {
	if s.status != 0 && s.rollbackVars == nil {
		s.rollbackVars = maps.Clone(s.vars)
	}
	now, err := s.varScope().Assign(st)
	s.hadCustom = s.hadCustom || s.vars.custom() != nil
	s.activity.update(func(a *pgcatalog.Activity) { a.Application = s.vars["application_name"] })
	return now, err
}

// show executes SHOW.
func (s *session) show(ctx context.Context, st *sql.Show, out pgwire.RowWriter) error {
	state, err := s.localState(ctx)
	if err != nil {
		return err
	}
	rolePath, err := resolvePath(state, s.currentRole(), s.askedPath)
	if err != nil {
		return err
	}
	all, err := s.visibleSettings(state, rolePath)
	if err != nil {
		return err
	}
	return writeSettings(all, st, out)
}

// visibleSettings returns the settings that SHOW and pg_settings list: those of the session and its
// node, and the network's parameters in the given state. rolePath is the role's default search
// path.
func (s *session) visibleSettings(state State, rolePath []string) (Vars, error) {
	all := s.withServerSettings(s.vars.Displayed(rolePath))
	network, ok := state.(interface {
		Voted() (map[string]string, error)
	})
	if !ok {
		return all, nil
	}
	voted, err := network.Voted()
	maps.Copy(all, voted)
	return all, err
}

// withServerSettings returns a copy of a session's settings with those that describe its node.
func (s *session) withServerSettings(own Vars) Vars {
	all := Vars(pgcatalog.ConstantSettings())
	maps.Copy(all, s.Settings)
	all[MaxLag] = formatDuration(s.DefaultMaxLag)
	if at := s.client.Endpoints(); at.MaxSessions > 0 {
		all["max_connections"], all["ssl"] = strconv.Itoa(at.MaxSessions), onOff[at.OffersTLS]
		all["port"], all["session_authorization"] = strconv.Itoa(int(at.Server.Port())), s.role
	}
	for name, to := range own {
		// The end of SET LOCAL leaves an empty value if the session had none before.
		if _, known := all[name]; !known || to != "" && !pgcatalog.SettingNamed(name).Fixed() {
			all[name] = to
		}
	}
	return all
}
