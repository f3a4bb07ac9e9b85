// Package govern binds the statements for roles, privileges, schemas and network membership, such
// as CREATE ROLE, GRANT, CREATE SCHEMA and CALL.
//
// It must never check whether the signer is authorised. That is done when the statement is
// executed.
package govern
