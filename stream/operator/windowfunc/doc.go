// Package windowfunc computes what depends on the order of rows: window functions, and the first
// rows of each partition.
//
// In goes a delta of rows, out comes what differs: the neighbourhood of a change is computed with
// and without it. Rows are kept in runs sorted by partition and order; time frees what no later row
// can reach.
package windowfunc
