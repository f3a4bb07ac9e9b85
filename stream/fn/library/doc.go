// Package library collects all SQL functions in one table and performs overload resolution.
//
// Given a function name or operator and the argument types, Resolve returns the overload, the types
// to which the arguments must be cast, and the result type, following PostgreSQL's rules. Casts are
// functions too.
//
// Stored plans refer to overloads by ID, so the meaning of an ID must never change within a library
// Version.
package library
