// Package volatile has the functions that give each call something else: nextval and its relatives,
// random numbers, random UUIDs.
//
// They ask fn.Env.Draws, which whoever runs the statement provides: validators from agreed state,
// so that all get the same; nodes for queries that nobody else answers. Sequences are arguments by
// their ids, which stand for the names of the text.
package volatile
