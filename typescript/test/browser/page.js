// browser_test.go calls these steps in order, and compares their results.
import { connect, Key, verifyProof } from "weir-sql";

const { url, trust, key, token } = await (await fetch("settings.json")).json();
const verifierUrl = "verify.wasm.gz";
const open = (options) => connect(url, { key: Key.parse(key), role: "weir", token, ...options });
const failure = (promise) =>
  promise.then(
    () => "no error",
    (e) => `${e.name} ${e.sqlstate}`,
  );
const label = ({ verified }) => (verified ? "verified" : "unverified");
let db;

globalThis.steps = {
  async refusesWithoutToken() {
    return failure((await open({ token: undefined })).subscribe("weir_keys").next());
  },
  async writes() {
    db = await open({ trust, verifierUrl });
    await db.execute("CREATE TABLE sales (id bigint PRIMARY KEY, amount numeric(10,2))");
    const result = await db.write("sales", { id: 9007199254740993n, amount: "316.08" });
    return `${result.rows} row, ${label(result)}`;
  },
  async getsRow() {
    const row = await db.get("sales", 9007199254740993n);
    return `${row.id} ${row.amount}`;
  },
  async followsWithToken() {
    const feeds = [(await open()).subscribe("sales"), db.subscribe("sales")];
    await Promise.all(feeds.map((feed) => feed.next()));
    await db.write("sales", { id: 1, amount: 1.5 });
    const blocks = await Promise.all(feeds.map(async (feed) => (await feed.next()).value));
    await Promise.all(feeds.map((feed) => feed.return()));
    return blocks.map((block) => `${block.changes[0].row.amount} ${label(block)}`).join(", ");
  },
  verifierRequests() {
    return String(performance.getEntriesByName(new URL(verifierUrl, location.href).href).length);
  },
  async provesQuery() {
    const result = await db.query("SELECT sum(amount) FROM sales WHERE id > $1", [0]);
    return `${result.rows[0].sum} ${label(result)}`;
  },
  async refusesAlteredProof() {
    const file = await db.prove("TABLE sales", [], { selfContained: true });
    file[file.length >> 1] ^= 1;
    return failure(verifyProof(file, { trust, verifierUrl }));
  },
  leakedGlobals() {
    return ["Go", "fs", "process", "weirVerify"].filter((name) => name in globalThis).join();
  },
};
