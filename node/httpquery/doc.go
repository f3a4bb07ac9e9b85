// Package httpquery runs the queries of the HTTP API and describes relations for it. Full nodes and
// light nodes share it.
//
//	text ── session.Sessions ──> rows ──> api.Result
//
// It only converts the results of sessions and states to the types of client/api, and must never
// make decisions of its own.
package httpquery
