// Package from binds the FROM and WHERE clauses: relations, joins, table functions, time windows
// and row patterns. It also plans temporal filters and the admission of late rows.
//
//	Scan/Window/Session/Flatten/Match ... ─> Join ─> Filter ─> TemporalFilter
//
// The result is one plan and the scope.Scope that the rest of the query sees. Subqueries in FROM
// are bound by package query, which this package reaches through the interface Sources.
package from
