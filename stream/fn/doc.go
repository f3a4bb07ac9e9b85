// Package fn defines how SQL functions are declared. A Form is one overload of a scalar function:
// its argument and result types, its implementation for one row and optionally for a column of
// rows, its cost, and its documentation. A SetForm is the same for a set-returning function. A
// Meter charges for calls.
//
// The functions themselves are in the subpackages numbers, times, texts, nested (arrays, records
// and JSON), flink and volatile. Package library collects them in one table and resolves overloads,
// and package expr evaluates calls.
//
// A function must depend only on its arguments and its Context. It must never read the machine's
// clock, locale or time zone.
package fn
