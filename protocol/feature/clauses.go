package feature

// Clauses and calls from other dialects of SQL.
const (
	// Qualify: a query can filter by window functions with QUALIFY. A statement that has the word, and
	// does not parse with it as a name, is parsed and charged a second time.
	Qualify Since = 4
	// TryCast: TRY_CAST returns NULL for a value that it cannot convert. The bodies of scalar
	// functions accept it too.
	TryCast Since = 4
	// SystemTimePeriods: FOR SYSTEM_TIME can have ALL, BETWEEN and FROM ... TO.
	SystemTimePeriods Since = 4
	// ListAgg: there is the aggregate LISTAGG.
	ListAgg Since = 4
	// LateralTable: any function in FROM can be written as TABLE(f(...)).
	LateralTable Since = 4
)
