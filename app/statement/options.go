package statement

import (
	"weir/app/protocol"
	"weir/stream/sql"
)

// BindOptions says how the statements in a role's transactions are bound under some rules.
func BindOptions(r protocol.Rules, role string) sql.Options {
	return sql.Options{
		Role: role, LateRows: r.LateRows, PlanCodec: r.PlanCodec, Former: !r.Exact,
		Members: r.Members, Schemas: r.Schemas, Programs: r.Programs,
		IgnoreJoinConditions: !r.JoinsInWrites, Features: Features(r),
	}
}

// Features are the rules that the binder asks for.
func Features(r protocol.Rules) sql.Features {
	return sql.Features{
		RowOrder:         r.RowOrder,
		EnumOrder:        r.EnumOrder,
		SessionZones:     r.SessionZones,
		Unicode:          r.Unicode,
		ExactValues:      r.ExactValues,
		LongKeys:         r.LongKeys,
		CompleteViews:    r.CompleteViews,
		Histories:        r.Histories,
		Corrections:      r.Corrections,
		EventTime:        r.EventTime,
		StrictStatements: r.StrictStatements,
	}
}
