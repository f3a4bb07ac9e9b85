// Package cost meters the work of planning a statement: parsing, binding, rewriting and compiling.
//
// Expressions and plans are trees whose subtrees may be shared in memory, so a short SQL text can
// expand to a tree of exponential size. Three rules keep planning within its budget:
//
//   - Code that builds a tree from other trees pays for the result at its expanded size, before
//     anything else walks it. Measuring stops as soon as the budget is exhausted.
//   - A constant number of linear passes over a tree that has been paid for is free.
//   - A loop that walks a tree or searches a list in each iteration pays in each iteration.
//
// Charges must depend only on the SQL text and the catalog, so that validators agree on them.
package cost
