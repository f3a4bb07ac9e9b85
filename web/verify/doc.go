// Package verify embeds the browser verifier for proof files, to be served by a node or written to
// a file.
//
//	client/verify/wasm ──go generate──► verify.wasm.gz, wasm_exec.js
//	verify-worker.js   the web worker that runs it; its header documents the messages
//	page/              a self-contained HTML page around both, which works offline: Page
//
// The module is committed because go install cannot run a generator. It is rebuilt rarely, and may
// lag behind the source; scripts/release builds a fresh one. CONTRIBUTING.md has the rule.
package verify
