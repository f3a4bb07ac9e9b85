package session

import (
	"context"

	"weir/node/pgcatalog"
	"weir/node/plancache"
	"weir/protocol/feature"
	"weir/stream/sql"
	"weir/stream/sql/explicit"
	"weir/stream/value"
)

// validatorText returns the text of a prepared statement as validators receive it, with the
// parameter values inlined.
func (s *session) validatorText(ctx context.Context, p *prepared, b *bound, args []value.Datum) (
	string, error,
) {
	text, err := b.inlined, error(nil)
	if text == "" {
		text, err = inlineParams(p, args)
	}
	if err == nil && s.numbersOutOfOrder(ctx, b) {
		text, err = s.rewriteAsValues(ctx, b, text)
	}
	if err != nil {
		return "", err
	}
	return s.withSettings(b.state, b.stmt, text)
}

// bindInlined binds a write or a call with its parameters inlined, which validators need anyway, so
// that it has a cached plan. It returns nil if the statement must be bound as it is, which also
// reports any error.
func (p *prepared) bindInlined(state State, args []value.Datum) *bound {
	if len(args) == 0 || p.untemplated || p.raw.Settings != nil || !isData(p.stmt) ||
		p.raw.ReadOnly() && !p.stmt.Common().Sets ||
		!state.TxLimits().Rules.Supports(feature.Templates) {
		return nil
	}
	text, err := inlineParams(p, args)
	if err != nil {
		return nil
	}
	raw := p.s.plans.ParseWrite(text)
	if p.untemplated = raw == nil; p.untemplated {
		return nil
	}
	b, err := p.s.bindOver(state, raw, sql.Options{}, pgcatalog.Transactions{})
	if err != nil || !p.describes(b) || p.s.checkRowSecurity(b.stmt) != nil {
		return nil
	}
	b.inlined, p.untemplated = text, raw.LacksPlan
	return b
}

// withSettings rewrites a statement so that validators interpret it as the session bound it. From
// protocol version 3 on, the settings are sent with the statement. In earlier versions, the text
// must not depend on any setting.
func (s *session) withSettings(state State, stmt sql.Statement, text string) (string, error) {
	info := stmt.Common()
	bind := func(text string) (sql.Statement, error) {
		raws, err := plancache.Parse(text)
		if err != nil {
			return nil, err
		}
		raws[0].Settings, raws[0].Custom = &info.Settings, info.Custom
		b, err := s.bindOver(state, &raws[0], sql.Options{Syntax: true}, pgcatalog.Transactions{})
		if err != nil {
			return nil, err
		}
		return b.stmt, nil
	}
	var err error
	switch sendsSettings := state.TxLimits().Rules.Supports(feature.SessionZones); {
	case !sendsSettings && len(info.SettingUses) == 0:
		return text, nil
	case !sendsSettings:
		if insert := asSimpleInsert(stmt, state.Catalog()); insert != nil {
			return insert.Text(), nil // its values have already been computed
		}
		return explicit.Statement(text, isDDL(stmt), bind)
	case len(info.SettingUses) > 0 && isDDL(stmt): // its text is stored and shown to other sessions
		text, err = explicit.Literals(text, bind)
	}
	if text = sql.WithSettings(text, info.Settings); err != nil ||
		!state.TxLimits().Rules.Supports(feature.CustomSettings) {
		return text, err
	}
	return sql.WithCustomSettings(text, info.Custom)
}
