package kafka

import "time"

// MaxUnpacked makes the limit of a batch smaller.
func MaxUnpacked(bytes int) (back func()) {
	before := maxUnpacked
	maxUnpacked = bytes
	return func() { maxUnpacked = before }
}

// Refresh makes clients look sooner whether a topic has changed.
func Refresh(every time.Duration) (back func()) {
	before := metadataAge
	metadataAge = every
	return func() { metadataAge = before }
}
