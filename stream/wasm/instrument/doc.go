// Package instrument validates a WebAssembly module and rewrites it so that every conforming
// engine computes the same results, counts the same steps and stops at the same instruction.
//
// The accepted language is WebAssembly 2.0 without SIMD. Rewrite decodes, validates and
// instruments in one pass, with the algorithm from the appendix of the WebAssembly specification.
// Its time is linear in the size of the module, because types have a bounded number of values.
//
// The rewritten module meters itself through exported globals, so it needs no support from the
// engine. docs/spec/wasm.md specifies the limits, the inserted code and the steps.
//
// The package must never execute a module, and must never emit code that it has not validated.
package instrument
