// Package backoff configures the exponential backoff of cenkalti/backoff for retry loops.
//
// It never gives up by itself; the caller decides how often to retry.
package backoff
