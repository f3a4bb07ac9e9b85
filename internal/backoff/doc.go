// Package backoff implements exponential backoff with jitter: each delay is about twice the
// previous one, up to a maximum.
//
// It never gives up by itself; the caller decides how often to retry.
package backoff
