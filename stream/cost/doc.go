// Package cost meters the work of planning a statement: parsing, binding, rewriting and compiling.
//
// Expressions and plans are trees whose subtrees may be shared in memory, so a short text can stand
// for a tree of exponential size. Three rules keep planning within its budget:
//
//  1. Code that builds a tree from other trees pays for the result at its expanded size, before
//     anything else walks it. Measuring stops when the budget is gone.
//  2. A constant number of linear passes over a tree that was paid for is free.
//  3. A loop that walks a tree or searches a list in each iteration pays in each iteration.
//
// What is charged depends only on the text and the catalog, so validators agree on it.
package cost
