// Command grammar rewrites the SQL parser so that it compiles to WebAssembly. Go's WebAssembly
// backend refuses a function with more than 65,536 blocks, and goyacc puts the actions of all 3,400
// rules into one function.
//
//	module multigres ──► postgres.go in parts ──► DIR/go.mod, DIR/overlay.json ──► go build
//
// The command never modifies the module's sources. It writes an overlay, so that a build with
// -modfile and -overlay sees these changes:
//
//	postgres.go   actions are split into functions of 100; tables use the smallest integer type
//	ast/*.go      String methods are stubbed out; they are unused, but keep 2 MB of code alive
//
// Only the rules that are reachable from a query keep their actions. Any other statement causes a
// panic, which stream/sql/parse converts to an error.
//
// The rewrite must never change the meaning of a query. Its test parses the SQL of all other tests
// with both parsers and compares the syntax trees.
package main
