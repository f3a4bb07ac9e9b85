// Packs the package, installs it outside the checkout, and follows the guide there.
import assert from "node:assert/strict";
import { exec } from "node:child_process";
import * as fs from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import test from "node:test";
import { fileURLToPath } from "node:url";
import { promisify } from "node:util";

import { TestNode } from "../support/node.js";

const source = fileURLToPath(new URL("../..", import.meta.url));

async function shell(cwd, command, env) {
  const npm = { npm_config_prefer_offline: "true", npm_config_audit: "false" };
  return (await promisify(exec)(command, { cwd, env: { ...process.env, ...npm, ...env } })).stdout;
}

/** Packs the built package. Without its scripts, npm does not rebuild it under the other tests. */
async function pack(dir) {
  const manifest = JSON.parse(fs.readFileSync(join(source, "package.json")));
  fs.cpSync(join(source, "dist"), join(dir, "package/dist"), { recursive: true });
  fs.writeFileSync(join(dir, "package/package.json"), JSON.stringify({ ...manifest, scripts: {} }));
  return join(dir, (await shell(dir, "npm pack --silent ./package")).trim());
}

test("the guide's commands print what it shows", async (t) => {
  const dir = fs.mkdtempSync(join(tmpdir(), "weir-guide-"));
  const [node, tarball] = await Promise.all([TestNode.start(), pack(dir)]);
  t.after(() => node.remove().then(() => fs.rmSync(dir, { recursive: true })));
  const project = join(dir, "shop");
  fs.mkdirSync(project);
  fs.mkdirSync(join(dir, ".weir"));
  fs.symlinkSync(node.home, join(dir, ".weir/dev"));

  const guide = fs
    .readFileSync(join(source, "../docs/guides/typescript.md"), "utf8")
    .replaceAll("http://127.0.0.1:9348", node.url)
    .replaceAll("/path/to/weir/typescript", tarball);
  let programs = 0;
  for (const [, language, text] of guide.matchAll(/^```(\w+)\n(.*?)^```$/gms)) {
    const file = /^\/\/ (\S+\.m[jt]s)\n/.exec(text)?.[1];
    if (file) fs.writeFileSync(join(project, file), text);
    if (language === "sh" && text !== "weir dev\n") await shell(project, `set -e\n${text}`);
    if (language !== "console") continue;
    for (const [, command, output] of text.matchAll(/^\$ (.*)\n((?:[^$].*\n)*)/gm)) {
      assert.equal(await shell(project, command, { HOME: dir, FORCE_COLOR: "0" }), output, command);
      programs++;
    }
  }
  assert.ok(programs >= 4);
  const tsc = join(source, "node_modules/typescript/bin/tsc");
  await shell(project, `node "${tsc}" --noEmit --strict --module nodenext page.mts`).catch(
    (error) => assert.fail(error.stdout),
  );
});
