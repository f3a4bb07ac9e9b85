// Serves the guide's page with Vite's development server, from two projects: one with a copy of the
// package, as npm installs a tarball, and one with a link, as npm installs a path. It prints their
// addresses, and stops when its input ends. The argument is Vite's directory.
import { once } from "node:events";
import * as fs from "node:fs";
import { createServer as createProbe } from "node:net";
import { tmpdir } from "node:os";
import { join } from "node:path";

import { LATEST_PROTOCOL, TestNode } from "../support/node.js";

const { createServer } = await import(join(process.argv[2], "dist/node/index.js"));
const guide = fs.readFileSync("../docs/guides/typescript.md", "utf8");
const dir = fs.mkdtempSync(join(tmpdir(), "weir-vite-"));

const installations = {
  copy(modules) {
    for (const name of ["package.json", "dist"]) {
      fs.cpSync(name, join(modules, "weir-sql", name), { recursive: true });
    }
    fs.cpSync("node_modules/@noble/", join(modules, "@noble"), { recursive: true });
  },
  link: (modules) => fs.symlinkSync(process.cwd(), join(modules, "weir-sql")),
};

const servers = [];
for (const [name, install] of Object.entries(installations)) {
  const root = join(dir, name);
  fs.mkdirSync(join(root, "node_modules"), { recursive: true });
  fs.writeFileSync(join(root, "package.json"), "{}");
  install(join(root, "node_modules"));
  const probe = createProbe(); // Vite takes the port 0 to mean its default
  await once(probe.listen(0, "127.0.0.1"), "listening");
  const { port } = probe.address();
  await once(probe.close(), "close");
  servers.push({ root, port, origin: `http://127.0.0.1:${port}` });
}

const origins = JSON.stringify(servers.map(({ origin }) => origin));
const node = await TestNode.start(LATEST_PROTOCOL, (text) =>
  text.replace("[listen]", `[listen]\norigins = ${origins}`),
);
const db = await node.connect();
await db.execute(`CREATE TABLE totals (shop text PRIMARY KEY, total numeric);
  INSERT INTO totals VALUES ('Leeds', 316.08), ('York', 7.50)`);

for (const server of servers) {
  const { root, port } = server;
  for (const [, text, file] of guide.matchAll(
    /^```(?:html|js)\n((?:<!--|\/\/) (\S+).*?)^```$/gms,
  )) {
    fs.writeFileSync(join(root, file), text.replaceAll("http://127.0.0.1:9348", node.url));
  }
  fs.writeFileSync(join(root, "genesis.json"), node.trust);
  const options = {
    root,
    logLevel: "silent",
    server: { host: "127.0.0.1", port, strictPort: true },
  };
  server.vite = await (await createServer(options)).listen();
}
console.log(servers.map(({ origin }) => origin).join(" "));

await once(process.stdin.resume(), "end");
await Promise.all([node.remove(), ...servers.map(({ vite }) => vite.close())]);
fs.rmSync(dir, { recursive: true, force: true });
