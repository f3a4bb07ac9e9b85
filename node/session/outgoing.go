package session

import (
	"context"

	"weir/node/pgcatalog"
	"weir/node/plancache"
	"weir/stream/sql"
	"weir/stream/sql/explicit"
	"weir/stream/value"
)

// outgoing is the text of a prepared statement for validators, with the values of its parameters.
func (s *session) outgoing(ctx context.Context, p *prepared, b *bound, args []value.Datum) (
	string, error,
) {
	text, err := inlined(p, args)
	if err == nil && s.misnumbers(ctx, b) {
		text, err = s.asValues(ctx, b, text)
	}
	if err != nil {
		return "", err
	}
	return s.withSettings(b.state, b.stmt, text)
}

// withSettings makes validators read the text of a statement as the session has bound it. From
// version 3 on they get the settings with it; before, the text must not depend on any.
func (s *session) withSettings(state State, stmt sql.Statement, text string) (string, error) {
	info := stmt.Common()
	bind := func(text string) (sql.Statement, error) {
		raws, err := plancache.Parse(text)
		if err != nil {
			return nil, err
		}
		raws[0].Settings = &info.Settings
		raws[0].LocateAll()
		b, err := s.bindOver(state, &raws[0], sql.Options{Syntax: true}, pgcatalog.Transactions{})
		if err != nil {
			return nil, err
		}
		return b.stmt, nil
	}
	var err error
	switch travel := state.TxLimits().Rules.SessionZones; {
	case !travel && len(info.SettingUses) == 0:
		return text, nil
	case !travel:
		if plain := plainInsert(stmt, state.Catalog()); plain != nil {
			return plain.Text(), nil // its values have been computed
		}
		return explicit.Statement(text, defines(stmt), bind)
	case len(info.SettingUses) > 0 && defines(stmt): // its text is stored, and shown to others
		text, err = explicit.Literals(text, bind)
	}
	return sql.WithSettings(text, info.Settings), err
}
