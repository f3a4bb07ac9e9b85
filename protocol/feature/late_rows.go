package feature

// Late rows in proofs. See docs/spec/catalog.md.
const (
	// LateRowsInStatus: the status of a view, and so every proof of its rows, tells whether it or a
	// view below it has left out late rows. A link to it says so too.
	LateRowsInStatus Since = 5
)
