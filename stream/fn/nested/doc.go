// Package nested implements the SQL functions for composite values: arrays, records and JSON. Their
// results and errors follow PostgreSQL 15.
package nested
