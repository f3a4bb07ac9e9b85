package feature

// Clauses of queries.
const (
	// RowLocks: a query can have FOR UPDATE and its relatives.
	RowLocks Since = 2
	// CalendarFilters: a view can compare the date or the truncation of now() with a column.
	CalendarFilters Since = 3
	// StoredArrival: the rows of a new stream have positions by which a union merges them, and a new
	// view without a key stores the arrival order of its rows.
	StoredArrival Since = 4
	// EqualTableNames: FROM can have relations of different schemas with the same name and no alias.
	EqualTableNames Since = 5
)
