package feature

// Links between networks. See docs/spec/links.md.
const (
	// WidenedSources: a link recognises rows by the columns that it imports, and continues after its
	// source view was replaced. A link into a stream first compares the rows that it has imported. A
	// view that such a link could read gets new storage whenever it is rebuilt. Columns match if their
	// types have the same values, whatever the ids of composite types are. Old objects: A linked
	// stream has no hash of the rows that it has imported, so its link pauses when the source view is
	// first replaced. After ALTER STREAM ... ADD FROM NETWORK, those rows stay and later ones follow.
	WidenedSources Since = 4
	// NamedLinkProblems: the status of a relation names each link that has a problem, and says since
	// when it has been paused or frozen.
	NamedLinkProblems Since = 4
)
