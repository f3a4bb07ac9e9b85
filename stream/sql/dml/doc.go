// Package dml binds INSERT, UPDATE, DELETE and COPY.
//
// In go syntax trees, out come bound statements with the query that gives the rows. An UPDATE or
// DELETE becomes a query for the rows that it changes, with their new values beside them.
package dml
