// Package roles derives from a plan, through all views below it, which columns of a result are keys
// and which can be combined over its rows. The console draws charts and totals by them.
//
// A column is additive only if no input row contributes to two rows of the result. What the plan
// does not show is assumed not to hold, so a true total may be missed, but a false one is never
// offered.
package roles
