package feature

// Clauses and calls from other dialects of SQL.
const (
	// Qualify: a query can filter by window functions with QUALIFY.
	Qualify Since = 4
	// TryCast: TRY_CAST returns NULL for a value that it cannot convert.
	TryCast Since = 4
	// SystemTimePeriods: FOR SYSTEM_TIME can have ALL, BETWEEN and FROM ... TO.
	SystemTimePeriods Since = 4
	// ListAgg: there is the aggregate LISTAGG.
	ListAgg Since = 4
	// LateralTable: any function in FROM can be written as TABLE(f(...)).
	LateralTable Since = 4
)
