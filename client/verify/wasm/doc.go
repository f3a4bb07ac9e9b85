// Command wasm is the verifier for browsers. It verifies a proof file against a trust root, as weir
// verify does.
//
//	web/verify/verify-worker.js ──► weirVerify(file, genesis, header) ──► client/verdict ──► JSON
//
// An optional fourth argument is the memory limit in MiB.
//
// Built for js/wasm, it registers that function and waits. Built for any other platform, it
// verifies the file named on the command line, so that tests can compare the two. `go generate
// ./web/verify` builds the module that the console and weir verify --page embed.
//
// It must never contact a node, or take the trust root from the proof file.
package main
