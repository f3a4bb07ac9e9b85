// Package statement defines bound statements, the output of the binder. There is one type for each
// kind of statement, with all names resolved and all types checked.
//
// The package contains only data. It neither binds nor executes statements, and must not depend on
// syntax trees.
package statement
