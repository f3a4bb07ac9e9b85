// Package join implements the incremental operators that have two inputs: equi-joins, band joins on
// time, joins on ranges, as-of joins, their outer, semi and anti forms, and the set operations.
//
// The joins are symmetric: each side's rows are stored, sorted by join key. With a and b the input
// deltas, A and B the sums of all earlier deltas, and ' marking a value after the step, the output
// deltas are:
//
//	inner join  d(A*B) = a*(B+b) + A*b
//	outer join  also a*Z' + A*(Z'-Z), where Z = 1 for keys without a match on the other side
//	semi, anti  a*S' + A*(S'-S), where S = 1 for keys that the right side has (semi) or lacks (anti)
//	as-of join  a*match' + (left rows affected by each change) * (match'-match)
//
// If an outer, semi or anti join has a residual condition or a band, matches are counted per row
// instead of per key. Set operations store a left and a right weight for each row.
package join
