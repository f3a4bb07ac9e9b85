// Package wasm runs user-defined functions that are written in WebAssembly, deterministically and
// metered. docs/spec/wasm.md specifies the accepted modules, the costs and the calling convention.
//
// Load validates, instruments (package instrument) and compiles a module. Module.Scalar and
// Module.Aggregate check its exports against a SQL signature. Every operation that runs code takes
// a limit of work and returns the work spent, also when it fails. It fails with 54000 if the work
// exceeds the limit, and then the work exceeds it by at most the cleanup after the call.
//
// Every call starts from the state that the module had after its initialisation. A call that
// changes that state pays for restoring it, so neither the result nor the work of a call depends
// on earlier calls. All types are safe for concurrent use, and none needs closing.
//
// The package is pure by the rules of internal/lint, with an exception for the interpreter. Package
// stream/fn/embedded calls it from plans.
//
// Modules run on wazero's interpreter. Its translation takes linear time, which can be charged in
// advance, and it is the same code on every platform. wazero's compiler runs faster, but needs
// seconds for a function of a few kilobytes with many variables and basic blocks, and exists only
// for amd64 and arm64.
//
// The package must never let a module observe the host, and must never let a cache or the number
// of instances affect a result or its work.
package wasm
