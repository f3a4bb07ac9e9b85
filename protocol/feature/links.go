package feature

// Links between networks.
const (
	// WidenedSources: a link recognises rows by the columns that it imports, and continues after its
	// source view was replaced. A link into a stream first compares the rows that it has imported.
	// A view that such a link could read gets new storage whenever it is rebuilt.
	// Columns match if their types have the same values, whatever the ids of composite types are.
	WidenedSources Since = 4
	// NamedLinkProblems: the status of a relation names each link that has a problem, and says since
	// when it has been paused or frozen.
	NamedLinkProblems Since = 4
)
