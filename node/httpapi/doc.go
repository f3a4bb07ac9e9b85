// Package httpapi serves Weir's HTTP API over an interface to the node.
//
// openapi.yaml describes every route, including those that other packages add with Options.Routes.
//
// Refusals and failures are JSON {code, sqlstate, message, hint}. The HTTP status says who has
// to act: 4xx the caller, 5xx try again or ask the operator. 504 on /v1/tx means that the
// outcome is unknown; sending the same bytes again is always safe.
//
// Transactions and evidence are no JSON: they travel as the bytes that are signed and verified.
//
// The package never judges a transaction or a statement itself, keeps no state of the chain,
// and never sends the text of an operating error to a caller.
//
// Invariants: every request body has a limit, every wait ends, a slow reader of events delays
// nobody else.
package httpapi
