// Package sequence binds CREATE SEQUENCE, ALTER SEQUENCE, and the columns that own a sequence:
// SERIAL and GENERATED AS IDENTITY.
//
// The sequence of such a column is created by the same statement, before the column gets the
// default that calls nextval on it (see statement.Numbered).
package sequence
