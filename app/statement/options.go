package statement

import (
	"weir/app/protocol"
	"weir/stream/sql"
)

// BindOptions returns the options for binding a role's statements under the given rules.
func BindOptions(r protocol.Rules, role string) sql.Options {
	return sql.Options{
		Role: role, LateRows: r.LateRows, PlanCodec: r.PlanCodec, Former: !r.Exact,
		Members: r.Members, Schemas: r.Schemas, Programs: r.Programs,
		IgnoreJoinConditions: !r.JoinsInWrites, Features: Features(r),
	}
}

// Features returns the protocol features that affect the binder.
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
		MoreDML:          r.MoreDML,
		MoreDDL:          r.MoreDDL,
		FlinkSQL:         r.FlinkSQL,
		Models:           r.Models,
		Modules:          r.Modules,
		Links:            r.Links,
		MoreFunctions:    r.MoreFunctions,
		LargeChanges:     r.LargeChanges,
		Forecasts:        r.Forecasts,
		Lineage:          r.Lineage,
		Policies:         r.Policies,
		LargeValues:      r.LargeValues,
		MeteredPlanning:  r.MeteredPlanning,
	}
}
