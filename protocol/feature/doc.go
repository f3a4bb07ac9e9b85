// Package feature names the additions to the protocol that no table declares, such as formats and
// clauses. A statement, function, type, option or parameter needs no name here: its row in the
// table that declares it has a [Since].
//
// The manual is generated from the comments, as package changes describes. This package must never
// contain code.
package feature
