// Package windows declares the window functions that are no aggregates: what each is called, takes
// and gives.
//
// Binder, plans, rewritings, pages and tests read the declarations. The engine computes the
// functions in stream/operator/windowfunc, the oracle apart from it. Aggregate functions over a
// frame are those of package aggregates.
package windows
