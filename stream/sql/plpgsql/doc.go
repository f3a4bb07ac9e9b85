// Package plpgsql compiles the bodies of routines, in PL/pgSQL or SQL, to a [Unit].
//
// PL/pgSQL is a small language around SQL. A recursive-descent parser translates its control flow
// to the bytecode of package routine in one pass, and cuts out the SQL as [Fragment]s, which the
// binder binds when they are reached. Every conversion of a value is a fragment too, so neither the
// compiler nor the interpreter needs to know types.
//
// Compiling reads no catalog. The same text always gives the same unit, at the same charge.
package plpgsql
