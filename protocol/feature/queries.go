package feature

// Clauses of queries.
const (
	// RowLocks: a query can have FOR UPDATE and its relatives.
	RowLocks Since = 2
	// CalendarFilters: a view can compare the date or the truncation of now() with a column.
	CalendarFilters Since = 3
)
