package kafka

import "time"

// SetMaxDecompressed lowers the size limit of a batch until restore is called.
func SetMaxDecompressed(bytes int) (restore func()) {
	before := maxDecompressed
	maxDecompressed = bytes
	return func() { maxDecompressed = before }
}

// SetMetadataAge shortens the metadata refresh interval until restore is called.
func SetMetadataAge(every time.Duration) (restore func()) {
	before := metadataAge
	metadataAge = every
	return func() { metadataAge = before }
}
