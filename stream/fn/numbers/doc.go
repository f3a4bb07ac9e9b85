// Package numbers implements the SQL functions for integers, numerics and floats, including to_char
// and to_number. Their results and errors follow PostgreSQL 15.
package numbers
