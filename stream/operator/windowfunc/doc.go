// Package windowfunc implements the operators that depend on the order of rows within a partition:
// window functions and top-n.
//
// Rows are stored sorted by partition and order. For each change in the input delta, an operator
// evaluates the affected neighbourhood of rows before and after the change, and emits the
// difference. As the watermark advances, rows that no future row's frame can reach are freed.
package windowfunc
