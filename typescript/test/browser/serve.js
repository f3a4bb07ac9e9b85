// Starts a node that requires a token, and serves page.js on another origin. It prints the page's
// address, and stops when its input ends.
import { once } from "node:events";
import { readFileSync } from "node:fs";
import { createServer } from "node:http";

import { build } from "esbuild";

import { LATEST_PROTOCOL, TestNode } from "../support/node.js";

const files = {};
const server = createServer(({ url }, response) => {
  const [type, body] = files[url] ?? [];
  response.writeHead(body ? 200 : 404, { "Content-Type": type ?? "text/plain" }).end(body);
});
await once(server.listen(0, "127.0.0.1"), "listening");
const origin = `http://127.0.0.1:${server.address().port}`;

const node = await TestNode.start(LATEST_PROTOCOL, (text) =>
  text
    .replace("[listen]", `[listen]\norigins = ["${origin}"]`)
    .replace("trust_local = true", "trust_local = false"),
);
const token = node.weir("token", "create", "--role", "weir");
const settings = { url: node.url, trust: node.trust, key: node.key.export(), token };
const { outputFiles } = await build({
  entryPoints: ["test/browser/page.js"],
  bundle: true,
  format: "esm",
  write: false,
});
files["/"] = ["text/html", '<!doctype html><script type="module" src="page.js"></script>'];
files["/page.js"] = ["text/javascript", outputFiles[0].text];
files["/settings.json"] = ["application/json", JSON.stringify(settings)];
files["/verify.wasm.gz"] = ["application/gzip", readFileSync("dist/go/verify.wasm.gz")];
console.log(origin);

await once(process.stdin.resume(), "end");
server.close().closeAllConnections();
await node.remove();
