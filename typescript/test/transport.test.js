import assert from "node:assert/strict";
import { once } from "node:events";
import { createServer } from "node:http";
import test from "node:test";
import { setImmediate as nextTurn } from "node:timers/promises";
import { setFlagsFromString } from "node:v8";
import { runInNewContext } from "node:vm";

import { Transport } from "../dist/transport.js";

setFlagsFromString("--expose-gc");
const collectGarbage = runInNewContext("gc");

for (const [name, end, error] of [
  ["a signal", ({ controller }) => controller.abort(), { name: "AbortError" }],
  ["close", ({ transport }) => transport.close(), { sqlstate: "08003" }],
]) {
  test(`${name} ends a response after a garbage collection`, { timeout: 60_000 }, async (t) => {
    const server = createServer((_, response) => response.write("first\n"));
    await once(server.listen(0, "127.0.0.1"), "listening");
    t.after(() => server.close().closeAllConnections());
    const disconnected = once(server, "request").then(([, response]) => once(response, "close"));
    const transport = new Transport(`http://127.0.0.1:${server.address().port}`, {});
    const controller = new AbortController();
    const lines = transport.lines("/v1/changes", { signal: controller.signal });
    await lines.next();
    const waiting = lines.next();
    for (let i = 0; i < 3; i++) await nextTurn().then(() => collectGarbage());
    end({ controller, transport });
    await assert.rejects(waiting, error);
    await disconnected;
  });
}
