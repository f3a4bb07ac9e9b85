package feature

// Rows for new streams. See docs/spec/log-leaf.md.
const (
	// NewStreamRows: a transaction can insert into a stream that it creates.
	NewStreamRows Since = 5
)
