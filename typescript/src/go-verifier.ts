// Runs the verifier of `weir verify`, compiled to WebAssembly. Nothing is loaded before the first
// call. scripts/build.js puts the program and Go's runtime support into dist/go.
import type { Lists, Rule, Rules } from "./demand.js";
import { hasDemand } from "./demand.js";
import { integerOption, WeirError } from "./errors.js";
import type { ModelUse, Reason } from "./verify/index.js";
import { VerificationError } from "./verify/index.js";

/** A relation, type or function that a query uses. Unusual names are quoted and escaped. */
export interface ProvenObject {
  kind: string;
  /** With its schema. */
  name: string;
  owner?: string;
}

/** The output of `weir verify --output json`, as far as the client reads it. */
export interface Verdict {
  sql: string;
  answer: Record<string, unknown>;
  relied_on: string[];
  search_path?: string[];
  objects?: ProvenObject[];
  rules?: Omit<Rules, "objects" | "sole"> & { objects: Rule[] | null; sole?: string[] };
  database?: { name: string };
  ambiguities?: string[];
  as_of?: boolean;
  stale?: string;
  warnings?: string[];
  complete_from?: string[];
  consistency?: string[];
  models?: ModelUse[];
  state_header: { time: string };
  header: { height: number; hash: string };
}

export interface VerifierOptions {
  /** The address of verify.wasm.gz, if a bundler has not kept it next to the package's code. */
  verifierUrl?: string | URL | undefined;
  /** Limits the rows that the Go verifier holds at once. The default is 2,048, and the most 4,096. */
  maxMemoryMiB?: number | undefined;
}

type Verify = (
  file: Uint8Array,
  genesis: Uint8Array | null,
  header: string,
  maxMemoryMiB: number,
  demand: string,
) => string;

interface NodeProcess {
  getBuiltinModule?(name: "node:fs/promises"): { readFile(url: URL): Promise<Uint8Array> };
}

/** The refusal codes that are reasons too. */
const sharedReasons: Reason[] = ["malformed", "chain", "signature", "rules"];

const instances = new Map<string, Promise<Verify>>();

/** Returns the memory limit in MiB. WebAssembly cannot address more than 4 GiB. */
export function memoryLimit({ maxMemoryMiB = 2048 }: VerifierOptions): number {
  return integerOption("maxMemoryMiB", maxMemoryMiB, 1, 4096);
}

/** Returns the address of the package's own copy of the verifier. */
function packagedUrl(): URL {
  // Bundlers recognise this form of URL, and copy the file.
  const url = new URL("./go/verify.wasm.gz", import.meta.url);
  // Up to version 7, Vite's development server moves the package's code but not its files.
  url.pathname = url.pathname.replace("/.vite/deps/go/", "/weir-sql/dist/go/");
  try {
    // That server also refuses a file of a linked package unless a module imports it. Vite turns
    // this call into such an import; anywhere else it throws.
    // @ts-expect-error: only Vite defines glob.
    // eslint-disable-next-line @typescript-eslint/no-unsafe-call
    import.meta.glob("./go/verify.wasm.gz", { query: "?url", eager: true });
  } catch {
    // The address works without it.
  }
  return url;
}

async function download(url: URL): Promise<BufferSource> {
  const node = (globalThis as { process?: NodeProcess }).process;
  let bytes: Uint8Array<ArrayBuffer>;
  if (url.protocol === "file:" && node?.getBuiltinModule) {
    bytes = new Uint8Array(await node.getBuiltinModule("node:fs/promises").readFile(url));
  } else {
    const response = await fetch(url);
    if (!response.ok) throw new Error(`HTTP status ${response.status}`);
    bytes = new Uint8Array(await response.arrayBuffer());
  }
  // Some servers send the file with Content-Encoding: gzip, so that it arrives decompressed.
  if (bytes[0] !== 0x1f || bytes[1] !== 0x8b) return bytes;
  const stream = new Blob([bytes]).stream().pipeThrough(new DecompressionStream("gzip"));
  return new Response(stream).arrayBuffer();
}

async function start(url: URL): Promise<Verify> {
  const [{ createRuntime }, program] = await Promise.all([
    import("./go/runtime.js"),
    download(url),
  ]);
  const { go, scope } = createRuntime();
  const { instance } = await WebAssembly.instantiate(program, go.importObject);
  go.run(instance).catch(() => undefined); // a crash surfaces in the call that caused it
  return scope.weirVerify as Verify;
}

/** Verifies a proof file against a genesis file or a header, HEIGHT:HASH. */
export async function verifyWithGo(
  file: Uint8Array,
  root: Uint8Array | string,
  options: VerifierOptions,
  demand: Lists,
  database?: string,
): Promise<Verdict> {
  const limit = memoryLimit(options);
  const url = options.verifierUrl
    ? new URL(options.verifierUrl, globalThis.location?.href ?? import.meta.url)
    : packagedUrl();
  const instance = instances.get(url.href) ?? start(url);
  instances.set(url.href, instance);
  let result: { verdict?: Verdict; error?: { kind: string; message: string } };
  try {
    const verify = await instance;
    const [genesis, header] = typeof root === "string" ? [null, root] : [root, ""];
    const request = { ...demand, database, allow_ambiguous: true }; // the caller decides
    const text = verify(file, genesis, header, limit, JSON.stringify(request));
    result = JSON.parse(text) as typeof result;
  } catch (cause) {
    instances.delete(url.href);
    throw new WeirError("58000", `the verifier at ${url.href} could not be run`, {
      cause,
      hint: "Serve weir-sql/verify.wasm.gz with your application, and pass its address as verifierUrl.",
    });
  }
  // An application serves its own copy of the verifier, and a stale one would ignore a demand.
  if (result.verdict && hasDemand(demand) && !result.verdict.rules)
    throw new VerificationError("rules", `the verifier at ${url.href} has not checked the rules`);
  if (result.verdict && result.verdict.database?.name !== database)
    throw new VerificationError("chain", `the proof is not from the private database ${database}`);
  if (result.verdict) return result.verdict;
  const { kind = "malformed", message = "no verdict" } = result.error ?? {};
  const reason = sharedReasons.find((shared) => shared === kind) ?? "proof";
  const text = message.replace("--max-memory of weir verify", "maxMemoryMiB");
  throw new VerificationError(reason, `the proof is refused (${kind}): ${text}`);
}
