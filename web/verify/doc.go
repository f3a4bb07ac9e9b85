// Package verify embeds the browser verifier for proof files, to be served by a node or written to
// a file.
//
//	client/verify/wasm ──go generate──► verify.wasm.gz, wasm_exec.js
//	verify-worker.js   the web worker that runs it; its header documents the messages
//	page/              a self-contained HTML page around both, which works offline: Page
//
// The module is committed because go install cannot run a generator. It is rebuilt only for a
// release, and version.txt names the frozen protocol version that it supports. make build embeds a
// fresh one in its place through overlay.json, and tests get one from package verifytest.
package verify
