// Package backoff implements exponential backoff: each delay is twice the previous one, up to a
// maximum.
//
// It never gives up by itself; the caller decides how often to retry.
package backoff
