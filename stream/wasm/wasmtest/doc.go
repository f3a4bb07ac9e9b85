// Package wasmtest builds WebAssembly modules for tests, and reads the WebAssembly specification's
// test suite from the source of wazero. It validates nothing, so it can build invalid modules.
package wasmtest
