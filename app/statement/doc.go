// Package statement binds the SQL statements of transactions under a protocol version, converts the
// errors of the SQL front end and the engine into rejections, and recognises the statements of an
// upgrade.
package statement
