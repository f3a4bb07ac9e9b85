// Runs the WebAssembly verifier in DIR and prints one line of JSON for each file. Usage: node
// check.js DIR GENESIS FILE...
const fs = require("fs"), zlib = require("zlib"), path = require("path");
const dir = process.argv[2];
require(path.join(dir, "wasm_exec.js"));

const [genesis, ...files] = process.argv.slice(3).map((name) => new Uint8Array(fs.readFileSync(name)));
const go = new Go();
WebAssembly.instantiate(zlib.gunzipSync(fs.readFileSync(path.join(dir, "verify.wasm.gz"))), go.importObject)
  .then(({ instance }) => {
    go.run(instance);
    for (const file of files) console.log(weirVerify(file, genesis, ""));
    process.exit(0);
  });
