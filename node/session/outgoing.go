package session

import (
	"context"

	"weir/app/tx"
	"weir/node/pgcatalog"
	"weir/node/plancache"
	"weir/stream/sql"
	"weir/stream/sql/parse"
	"weir/stream/value"
)

// validatorText returns the text of a prepared statement as validators receive it, with the
// parameter values inlined.
func (s *session) validatorText(p *prepared, b *bound, args []value.Datum) (string, error) {
	text, err := b.inlined, error(nil)
	if text == "" {
		text, err = inlineParams(p, args)
	}
	if err != nil {
		return "", err
	}
	return s.withSettings(b.state, b.stmt, text)
}

// inlineParams returns the text of a statement with its parameters replaced by literals.
func inlineParams(p *prepared, args []value.Datum) (_ string, err error) {
	if len(args) == 0 {
		return p.raw.Text, nil
	}
	if p.parameters == nil {
		if p.parameters, err = parse.FindParameters(p.raw.Text); err != nil {
			return "", err
		}
	}
	literals := make([]string, len(args))
	for i, a := range args {
		literals[i] = paramLiteral(a, p.Params()[i], p.rowTypes)
	}
	return p.parameters.Inline(literals)
}

// rebindToSend is rebind for a statement outside a transaction. If only validators evaluate it, and
// its generic plan shows that values do not affect its binding, it keeps that of an earlier
// execution. The statement of the result must then not be evaluated.
func (p *prepared) rebindToSend(ctx context.Context, args []value.Datum) (*bound, error) {
	s := p.s
	return s.bindFresh(ctx, p.raw, func() (*bound, error) {
		state, err := s.stateFor(ctx, p.raw)
		if err != nil {
			return nil, err
		}
		b := p.generic.on(s, state)
		if b == nil || s.chooseMode(b, p.raw.Text) != modeDirect || s.RunWritesLocally {
			return p.bindIn(ctx, state, args)
		}
		b.otherValues = true
		if b.inlined, err = inlineParams(p, args); err != nil || len(b.inlined) > plancache.MaxBytes {
			return p.bindIn(ctx, state, args) // it may need a load
		}
		return b, nil
	})
}

// bindInlined binds a write or a call with its parameters inlined, which validators need anyway, so
// that it has a cached plan. It returns nil if the statement must be bound as it is, which also
// reports any error.
func (p *prepared) bindInlined(state State, args []value.Datum) *bound {
	if len(args) == 0 || p.untemplated || p.raw.Settings != nil || !isData(p.stmt) ||
		p.raw.ReadOnly() && !p.stmt.Common().Sets {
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
	if b.inlined, p.untemplated = text, raw.LacksPlan; raw.HasPlan {
		p.generic = keepBinding(b)
	}
	return b
}

// withSettings attaches the session's settings to a statement, so that validators interpret it as
// the session bound it.
func (s *session) withSettings(state State, stmt sql.Statement, text string) (string, error) {
	info := stmt.Common()
	switch rules := state.TxLimits().Rules; {
	case !rules.Writable() && len(info.SettingUses) > 0:
		return "", tx.NeedsUpgrade(rules)
	case !rules.Writable(): // the version may not know settings
		return text, nil
	case len(info.SettingUses) > 0 && isDDL(stmt): // its text is stored and shown to other sessions
		raws, err := plancache.Parse(text, s.Private)
		if err != nil {
			return "", err
		}
		// The text has its parameters inlined, so its literals are at other offsets than those of stmt.
		raws[0].Settings, raws[0].Custom = &info.Settings, info.Custom
		b, err := s.bindOver(state, &raws[0], sql.Options{}, pgcatalog.Transactions{})
		if err != nil {
			return "", err
		}
		text = sql.WithExplicitLiterals(text, b.stmt.Common().SettingUses)
	}
	return sql.WithCustomSettings(sql.WithSettings(text, info.Settings), info.Custom)
}
