import assert from "node:assert/strict";
import { execFileSync, spawn } from "node:child_process";
import { randomInt } from "node:crypto";
import { once } from "node:events";
import { mkdtempSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { createServer } from "node:net";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { setTimeout as sleep } from "node:timers/promises";
import { fileURLToPath } from "node:url";

import { connect, Key } from "../../dist/index.js";
import { LATEST_PROTOCOL } from "../../dist/verify/catalog.js";

const binary = process.env.WEIR_BINARY ?? "weir";

export { LATEST_PROTOCOL };

/** Returns the path of a file that an earlier release has written on a protocol version. */
export function recordedFile(protocol, name) {
  return fileURLToPath(new URL(`../../../node/testdata/v${protocol}/${name}`, import.meta.url));
}

/** Edits the text of weir.toml so that tests need no credentials. */
function trustingLocalClients(text) {
  const others = text.replace(/^(\[access]|trust_local =|reviewed =).*/gm, "");
  return `${others}\n[access]\ntrust_local = true\nreviewed = true\n`;
}

/**
 * Returns the first of nine ports, in a range that no other package's tests use. The tenth reserves
 * them until this process ends: another copy of a recorded home would pass for the new node.
 */
async function reservePorts() {
  for (;;) {
    const port = 10 * randomInt(1300, 1700);
    const holder = createServer().unref();
    try {
      await once(holder.listen(port + 9, "127.0.0.1"), "listening");
      return port;
    } catch (error) {
      if (error.code !== "EADDRINUSE") throw error;
    }
  }
}

/** A network of one validator, in a temporary home. */
export class TestNode {
  /** Starts a new network. `configure` may edit the text of weir.toml. */
  static start(protocol = LATEST_PROTOCOL, configure = (text) => text) {
    return TestNode.#launch((node, port) => {
      const chainId = `test-${randomInt(1e9)}`;
      node.weir("init", "--base-port", port, "--protocol", protocol, "--chain-id", chainId);
      node.#edit("config/weir.toml", (text) => configure(trustingLocalClients(text)));
    });
  }

  /** Starts a copy of the recorded home of a protocol version. */
  static startRecorded(protocol) {
    return TestNode.#launch((node, port) => {
      execFileSync("tar", ["-xf", recordedFile(protocol, "home.tar.zst"), "-C", node.home]);
      for (const path of ["config/weir.toml", "config/config.toml"]) {
        node.#edit(path, (text) => text.replace(/(?<=127\.0\.0\.1:)\d+(?=")/g, () => port++));
      }
      node.#edit("config/weir.toml", trustingLocalClients);
    });
  }

  /** `fill` writes the home of a node whose ports begin at a number. */
  static async #launch(fill) {
    for (let attempt = 1; ; attempt++) {
      const node = new TestNode(fill, await reservePorts());
      try {
        await node.run();
        return node;
      } catch (error) {
        await node.remove();
        if (attempt === 5) throw error;
      }
    }
  }

  constructor(fill, port) {
    this.home = mkdtempSync(join(tmpdir(), "weir-node-"));
    fill(this, port);
    this.url = `http://${/^http = "(.*)"/m.exec(this.read("config/weir.toml"))[1]}`;
    this.trust = this.read("config/genesis.json");
    this.chainId = JSON.parse(this.trust).chain_id;
    this.key = Key.parse(this.read("keys/weir.json"));
  }

  #edit(path, change) {
    writeFileSync(join(this.home, path), change(this.read(path)));
  }

  read(path) {
    return readFileSync(join(this.home, path), "utf8");
  }

  /** Runs a command of weir in the node's home, and returns its output. */
  weir(...args) {
    const options = { encoding: "utf8", stdio: "pipe" };
    return execFileSync(binary, [...args.map(String), "--home", this.home], options);
  }

  /** Starts the process, and waits until it has committed a block. */
  async run() {
    const child = spawn(binary, ["start", "--home", this.home], {
      stdio: ["ignore", "ignore", "pipe"],
    });
    let log = "";
    child.stderr.on("data", (text) => (log += text));
    this.child = child;
    this.exited = once(child, "close");
    process.once("exit", () => child.kill("SIGKILL"));
    for (const deadline = Date.now() + 120_000; child.exitCode === null && Date.now() < deadline;) {
      const status = await fetch(`${this.url}/v1/status`)
        .then((r) => r.json())
        .catch(() => ({}));
      if (status.chain_id === this.chainId && status.height > 1 && !status.catching_up) return;
      await sleep(25);
    }
    throw new Error(`the node did not start:\n${log}`);
  }

  async kill() {
    this.child.kill("SIGKILL");
    await this.exited;
  }

  async remove() {
    await this.kill();
    rmSync(this.home, { recursive: true, force: true });
  }

  /** Connects with the key that has all privileges. */
  connect({ url = this.url, ...options } = {}) {
    return connect(url, { key: this.key, role: "weir", ...options });
  }
}

/** Asserts that a promise rejects with an error of a class, whose SQLSTATE matches. */
export async function rejects(promise, type, sqlstate, message = /./) {
  await assert.rejects(promise, (error) => {
    assert.ok(error instanceof type, `${error?.stack}\nis not a ${type.name}`);
    assert.match(error.sqlstate, new RegExp(`^(${sqlstate})$`), error.message);
    assert.match(error.message, message);
    return true;
  });
}

/** Returns the rows { n: from } to { n: to }. */
export function numbers(from, to) {
  return Array.from({ length: to - from + 1 }, (_, i) => ({ n: from + i }));
}

/** Asserts that a stream holds exactly the numbers from 1 to n, in order. */
export async function holdsNumbers(db, stream, n) {
  const { rows } = await db.query(`SELECT n FROM ${stream} ORDER BY weir_offset`);
  assert.deepEqual(rows, numbers(1, n));
}

export async function collect(iterable) {
  const items = [];
  for await (const item of iterable) items.push(item);
  return items;
}
