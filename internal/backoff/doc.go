// Package backoff paces repeated attempts: each pause is twice as long as the one before.
//
// In goes a context that ends the waiting, out comes its error or nil. It never gives up by itself:
// how often to try is for the caller to say.
package backoff
