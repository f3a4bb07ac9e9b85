package session

import (
	"context"
	"maps"

	"weir/node/pgwire"
	"weir/stream/sql"
)

// vars are the session variables that clients set and read.
type vars = Vars

// place is where the session sets variables.
func (s *session) place() Place {
	pinned := s.block.Trial != nil || s.asOf != nil
	return Place{
		Vars: s.vars, Outside: s.outside, Initial: s.initial, Block: s.status != 0,
		Read: s.ahead && pinned, Pinned: pinned, Role: s.role,
	}
}

// changing is place for a change that a rollback of the block undoes.
func (s *session) changing() Place {
	if s.status != 0 && s.undo == nil {
		s.undo = maps.Clone(s.vars)
	}
	return s.place()
}

// restore gives the variables earlier values, if there are any.
func (s *session) restore(earlier vars) {
	if earlier != nil {
		clear(s.vars)
		maps.Copy(s.vars, earlier)
	}
}

// show answers SHOW.
func (s *session) show(ctx context.Context, st *sql.Show, out pgwire.RowWriter) error {
	state, err := s.localState(ctx)
	if err != nil {
		return err
	}
	own, err := state.Path(s.role)
	if err != nil {
		return err
	}
	all, err := s.shown(state, own)
	if err != nil {
		return err
	}
	return show(all, st, out)
}

// shown are the settings that SHOW and pg_settings list: the session's, and the network's as of a
// state. own is the search path of the role.
func (s *session) shown(state State, own []string) (vars, error) {
	network, ok := state.(interface {
		Voted() (map[string]string, error)
	})
	if !ok {
		return s.vars.Shown(own), nil
	}
	voted, err := network.Voted()
	return s.vars.Shown(own).With(voted), err
}
