// Verifies proof files in a Web Worker: `new Worker("verify/verify-worker.js")`. It runs the code of
// `weir verify` as WebAssembly and contacts no node, so no node can influence the verdict.
//
//   in   { id, file, genesis }   file: bytes of a proof file
//        { id, file, header }    genesis: bytes of the genesis.json that the user trusts,
//                                or header: "HEIGHT:HASH" of a trusted header
//        either with             rules, approvedBy: lists, as --rules and --approved-by of `weir verify`
//                                asked: a query; the verdict has own_rows if it is that one for a restricted role
//                                database: as --database
//   out  { id, verdict }         the output of `weir verify --output json`: sql, answer, relied_on, ...
//        { id, error }           { kind, message }: why verification failed
//
// `kind` is an error code such as chain, incomplete, malformed or trust, or "broken" if the verifier
// could not be started. Bytes are Uint8Array. Messages are answered in order. The 3 MB module is loaded
// on the first message, and one instance handles all of them.
//
// A server serves verify.wasm.gz as verify.wasm, with or without `Content-Encoding: gzip`. A page
// without a server first sends { id, program } with the bytes of verify.wasm.gz.
"use strict";

let given = null, ready = null;

// Under `require-trusted-types-for 'script'`, a worker cannot import a script from a plain string.
const loader = globalThis.trustedTypes
  ? trustedTypes.createPolicy("weir-loader", { createScriptURL: () => "wasm_exec.js" }).createScriptURL("")
  : "wasm_exec.js";

async function program() {
  let bytes = given;
  if (!bytes) {
    const answer = await fetch("verify.wasm");
    if (!answer.ok) throw new Error(`verify.wasm: status ${answer.status}`);
    bytes = new Uint8Array(await answer.arrayBuffer());
  }
  if (bytes[0] === 0x1f && bytes[1] === 0x8b) {
    const unpacked = new Blob([bytes]).stream().pipeThrough(new DecompressionStream("gzip"));
    bytes = await new Response(unpacked).arrayBuffer();
  }
  return bytes;
}

/** Starts the Go program, which defines the global `weirVerify` and then blocks. */
async function start() {
  if (!globalThis.Go) importScripts(loader);
  const go = new Go();
  const { instance } = await WebAssembly.instantiate(await program(), go.importObject);
  given = null;
  go.run(instance).finally(() => { ready = null; }); // it exits only on a crash; restart it for the next message
}

async function answer({ id, file, genesis, header, program, rules = [], approvedBy = [], asked, database }) {
  if (program) {
    given = program;
    return;
  }
  let result;
  try {
    await (ready ??= start());
    const expected = JSON.stringify({ rules, approvedBy, asked, database });
    result = JSON.parse(globalThis.weirVerify(file, genesis ?? null, header ?? "", 0, expected));
  } catch (e) {
    ready = null;
    result = { error: { kind: "broken", message: `the verifier could not be started: ${e.message}` } };
  }
  postMessage({ id, ...result });
}

let last = Promise.resolve();
onmessage = ({ data }) => { last = last.then(() => answer(data)); };
