// Package call binds calls of scalar, aggregate, window and set-returning functions, and inlines
// the bodies of user-defined functions.
//
// Aggregate, window and set-returning calls need plan nodes of their own. They are collected in the
// expression.Context, and represented by placeholder columns, starting at scope.AggBase,
// scope.OverBase and scope.SetBase, until package query builds those nodes. Overloads of built-in
// functions are resolved by the function library, not here.
package call
