// Replays calls on instrumented modules in Node's engine, for engines_test.go. Reads one module
// and its calls from each line of the input, and prints the outcome of each call.
import { readFileSync } from "node:fs";

const view = new DataView(new ArrayBuffer(8));

function decode(type, text) {
  if (text === "null") return null;
  view.setBigUint64(0, BigInt(text), true);
  if (type === "i64") return view.getBigInt64(0, true);
  if (type === "f32") return view.getFloat32(0, true);
  if (type === "f64") return view.getFloat64(0, true);
  return view.getInt32(0, true);
}

function encode(type, v) {
  if (type.endsWith("ref")) return v === null ? "null" : "ref";
  if (Number.isNaN(v)) return "nan";
  view.setBigUint64(0, type === "i64" ? v : 0n, true);
  if (type === "i32") view.setInt32(0, v, true);
  if (type === "f32") view.setFloat32(0, v, true);
  if (type === "f64") view.setFloat64(0, v, true);
  return String(view.getBigUint64(0, true));
}

class Failure extends Error {}

function fail() {
  throw new Failure();
}

const lines = [];
for (const line of readFileSync(0, "utf8").trim().split("\n")) {
  const { Code, Steps, Stack, Calls } = JSON.parse(line);
  const module = new WebAssembly.Module(Buffer.from(Code, "base64"));
  const { exports } = new WebAssembly.Instance(module, { weir: { fail } });
  const steps = exports["weir.steps"];
  const stack = exports["weir.stack"];
  const call = (name, args) => {
    steps.value = BigInt(Steps);
    stack.value = Stack;
    return exports[name](...args);
  };
  if (exports["weir.start"]) call("weir.start", []);
  for (const { Name, Args, Results } of Calls ?? []) {
    let outcome = "trap";
    try {
      const args = (Args ?? []).map((a) => decode(a.Type, a.Value));
      const types = Results ?? [];
      const results = call(Name, args);
      outcome = types.map((t, i) => encode(t, types.length > 1 ? results[i] : results)).join(",");
    } catch (e) {
      if (!(e instanceof WebAssembly.RuntimeError || e instanceof Failure)) throw e;
    }
    lines.push(`${outcome} ${BigInt(Steps) - steps.value} ${stack.value}`);
  }
}
console.log(lines.join("\n"));
