// Package template binds statements that differ only in their literals once, as PostgreSQL's
// generic plans do for prepared statements.
//
//	text ─> Scan ─> Shape: key, literals ─> Bind (once for each key) ─> Plan ─> Instantiate
//
// [Scan] recognises short writes, calls and queries of one relation without parsing them. It
// replaces only literals whose value cannot influence how the statement is bound; all others stay
// in the key. [Bind] binds the key with a variable for each literal, and [Plan.Instantiate] fills
// in the values. The statements of routines use the last step too; see [Fill].
//
// Validators skip that step for a statement that has a [Program], which reads its values from
// registers. The filled statement is its oracle.
//
// Whenever a step declines, the caller binds the original text, so errors are always those of the
// binder. An instantiated statement must have the same effect as the original. Validators use
// templates from protocol version 4 on, so whether a step declines, and what it charges, must
// depend only on its arguments.
package template
