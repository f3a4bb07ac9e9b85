// Package agg computes the aggregate functions for the engine: how their results follow from the
// rows of a group, all correct under retraction. What they are called and take is declared in
// package aggregates; each file here keeps the functions that it computes under their numbers.
//
//	Linear       additive functions: sums per group, in columns; stored, added, subtracted
//	Order        how the rows of a group stand in a run, for the two other families
//	Fold         an ordered function of the rows of a group
//	Accumulator  any call over any rows, one at a time: frames of window functions
//	Smoother     ewma and holt_winters over the rows of a frame, in order
//	Baseline     the rows of a frame against which anomaly scores the current one
//
// Three families:
//
//	additive  count, sum, avg, bool_and, bit_or, var_pop, corr, ...: the state is a sum over rows
//	          of weight times value, so a retraction is an addition with a negative weight
//	extreme   min, max, first_value, last_value: the first or last row of an order
//	ordered   string_agg, mode, percentile_cont, ...: folded over the rows in order
//
// Integers and numerics accumulate exactly in 256 bits, their squares and wide numerics in as
// many bits as it takes, floats exactly in fixed point over the whole range of a double. A result
// is rounded once; overflow is checked on the result of the step only, so the order and cut of a
// step's rows cannot matter.
//
// It must never keep anything that depends on the order in which rows arrive.
package agg
