// Package verify holds the checker of evidence files for a browser, as bytes to be served or
// written.
//
//	client/verify/wasm ──go generate──► verify.wasm.gz, wasm_exec.js
//	verify-worker.js   runs it; its head describes the messages
//	page/              a page around all of it, in one file that works from a disk: Page
//
// The module is committed because go install cannot run a generator. It is rebuilt rarely, and may
// lag behind the source; scripts/release builds a fresh one. CONTRIBUTING.md has the rule.
package verify
