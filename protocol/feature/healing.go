package feature

// Ending a replacement or a suspension. See docs/spec/replacements.md.
const (
	// CancelAndGap: ALTER MATERIALIZED VIEW has the forms CANCEL REPLACEMENT and RESUME WITH GAP.
	CancelAndGap Since = 5
)
