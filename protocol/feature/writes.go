package feature

// INSERT, UPDATE, DELETE, MERGE and COPY.
const (
	// OrderedInserts: INSERT ... SELECT inserts its rows in the order of its ORDER BY.
	OrderedInserts Since = 2
	// WritesInWith: WITH can contain statements that change data.
	WritesInWith Since = 2
	// ReturningSubqueries: RETURNING and ON CONFLICT can contain subqueries.
	ReturningSubqueries Since = 2
	// ExplainWrites: EXPLAIN accepts UPDATE and DELETE.
	ExplainWrites Since = 2
	// Merge: there is MERGE, which costs a unit for each joined row, and one more for every 8 WHEN
	// clauses.
	Merge Since = 3
	// SubscriptAssignment: SET can assign to a part of an array or of jsonb.
	SubscriptAssignment Since = 3
	// UpdatableViews: INSERT, UPDATE and DELETE can name a simple plain view, which can have defaults
	// and a check option.
	UpdatableViews Since = 4
	// RowPrograms: a statement of a routine or a template that finds its rows by key, or inserts
	// VALUES, runs without a copy of its plan, at a lower price. So does integer arithmetic in
	// routines.
	RowPrograms Since = 5
	// AccessPlanner: the queries of statements evaluate now() and their small parts first, and then
	// read only the rows that those need. A recursion may take a million rounds, and the branches of
	// a UNION do not count as nesting.
	AccessPlanner Since = 5
	// CachedPrivileges: a block pays for checking a role's privilege on a table or a function only
	// once, unless definitions or grants change.
	CachedPrivileges Since = 5
)
