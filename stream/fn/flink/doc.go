// Package flink has those functions of Flink SQL that PostgreSQL's cannot express: the ones that
// take Java's date patterns and regular expressions, and Flink's arithmetic on times. They are
// variants (see fn.FlinkVariant), which the binder calls if no user-defined function has the name.
//
// A function must return what Flink returns or raise an error, never a different value. Where Flink
// hides invalid input behind NULL, it raises an error.
package flink
