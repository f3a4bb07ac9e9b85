package plan

import "weir/stream/fn/aggregates"

// AggFunc identifies an aggregate function that is declared in package aggregates.
type AggFunc = aggregates.ID

// The aggregate functions to which other code refers.
const (
	CountStar      = aggregates.CountStar
	Count          = aggregates.Count
	Sum            = aggregates.Sum
	Min            = aggregates.Min
	Max            = aggregates.Max
	MinBy          = aggregates.MinBy
	MaxBy          = aggregates.MaxBy
	Avg            = aggregates.Avg
	BoolAnd        = aggregates.BoolAnd
	BoolOr         = aggregates.BoolOr
	BitAnd         = aggregates.BitAnd
	BitOr          = aggregates.BitOr
	BitXor         = aggregates.BitXor
	StddevPop      = aggregates.StddevPop
	StddevSamp     = aggregates.StddevSamp
	VarPop         = aggregates.VarPop
	VarSamp        = aggregates.VarSamp
	StringAgg      = aggregates.StringAgg
	ArrayAgg       = aggregates.ArrayAgg
	FirstValue     = aggregates.FirstValue
	LastValue      = aggregates.LastValue
	PercentileCont = aggregates.PercentileCont
	PercentileDisc = aggregates.PercentileDisc
	Mode           = aggregates.Mode
	SingleValue    = aggregates.SingleValue
	JSONBAgg       = aggregates.JSONBAgg
	JSONBObjectAgg = aggregates.JSONBObjectAgg
	CovarPop       = aggregates.CovarPop
	CovarSamp      = aggregates.CovarSamp
	Corr           = aggregates.Corr
)
