// Package statement binds the SQL statements of transactions under a protocol version, and converts
// the errors of the SQL front end and the engine into rejections.
package statement
