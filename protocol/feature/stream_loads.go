package feature

// Large transactions on streams. See docs/spec/header.md.
const (
	// StreamLoads: a load can be attached to a stream, so that a transaction adds more rows than a
	// batch or a block holds. Until the last one is appended, the stream and its views are unreadable.
	StreamLoads Since = 5
)
