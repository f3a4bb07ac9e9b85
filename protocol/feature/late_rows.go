package feature

// Late rows in proofs. See docs/spec/catalog.md.
const (
	// LateRowsInStatus: the status of a view, and so every proof of its rows, tells whether it has
	// left out late rows.
	LateRowsInStatus Since = 5
)
