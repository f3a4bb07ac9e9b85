// Calls of procedures: their text, their outcomes, and the proofs of those. See docs/spec/calls.md.
import { decodeAll, equal, fromUtf8, Reader, toHex } from "./codec/bytes.js";
import { UnsupportedError, wellFormed } from "./codec/errors.js";
import { classify, WeirError } from "./errors.js";
import { literal } from "./parameters.js";
import { trustRoot } from "./proof.js";
import type { Column, Notice, Outcome, Row } from "./results.js";
import { count, malformed } from "./transport.js";
import type { Input } from "./values.js";
import { checkText, readColumns, rowReader, toText } from "./values.js";
import { databaseOf, type DatabaseOption } from "./database.js";
import { fitsRoot, readChain, verifyChain } from "./verify/chain.js";
import { sha256, verifySignature } from "./verify/crypto.js";
import { ensure, refusing } from "./verify/errors.js";
import { millisOf, nameOf, readChainId } from "./verify/header.js";
import { readResultPath, resultsRoot } from "./verify/results.js";
import type { Trust, TrustRoot } from "./verify/trust.js";
import { parseTrust } from "./verify/trust.js";
import type { Domain, Header, Statement } from "./write/envelope.js";
import { signingDigest } from "./write/envelope.js";

/** What a file proves: that the key `signer` has signed `sql`, with this outcome. */
export interface ProvenCall<R = Row> extends Outcome<R> {
  sql: string;
  /** The schemas in which `sql` looks up names; empty for those of the role. */
  searchPath: string[];
  signer: string;
  role: string;
  /** The header after the block, as HEIGHT:HASH, and its time. */
  header: string;
  time: Date;
}

const marker = "/* weir:outcome */ ";
const headerAt = 70;

const identifier = String.raw`(?:[\p{L}_][\p{L}\p{N}_]*|"(?:[^"]|"")+")`;
const qualified = String.raw`${identifier}(?:\.${identifier})?`;
const type = String.raw`${qualified}(?: (?:precision|varying|with(?:out)? time zone))?(?:\[\])?`;
const signature = new RegExp(String.raw`^(${qualified})(?:\((${type}(?:, ?${type})*)\))?$`, "u");

/** Returns the statement that calls a procedure, and asks for its outcome. */
export function callText(procedure: string, args: readonly Input[]): string {
  const match = signature.exec(checkText(procedure));
  if (!match) {
    throw new WeirError("42602", `${JSON.stringify(procedure)} is not the name of a procedure`);
  }
  if (!Array.isArray(args)) throw new WeirError("22023", "the arguments must be an array");
  const types = match.at(2)?.match(new RegExp(type, "gu"));
  if (types && types.length !== args.length) {
    throw new WeirError("42883", `${procedure} takes ${types.length} arguments, not ${args.length}`);
  }
  const list = Array.from(args, (arg, i) => literal(toText(arg)) + (types ? `::${types[i]}` : ""));
  return `${marker}CALL ${match[1]}(${list.join(", ")})`;
}

/** Returns the occurrences of each field of a protobuf message. */
function readFields(message: Uint8Array): Map<number, (bigint | Uint8Array)[]> {
  const fields = new Map<number, (bigint | Uint8Array)[]>();
  for (const reader = new Reader(message); reader.remaining > 0; ) {
    const [tag, n] = [Number(reader.bigVarint()), reader.bigVarint()];
    wellFormed(tag % 8 === 0 || tag % 8 === 2, "a transaction has an unknown field");
    const list = fields.get(tag >> 3) ?? [];
    list.push(tag % 8 === 0 ? n : reader.take(Number(n)));
    fields.set(tag >> 3, list);
  }
  return fields;
}

function bytesOf(field: (bigint | Uint8Array)[] = []): Uint8Array[] {
  return field.filter((value) => value instanceof Uint8Array);
}

/** Decodes a signed call, and returns undefined unless its signature is valid in the domain. */
export async function openCall(
  transaction: Uint8Array,
  domain: Domain,
): Promise<(Header & { operations: [Statement] }) | undefined> {
  const encoded = transaction.subarray(headerAt);
  const fields = readFields(encoded);
  const bytes = (tag: number, of = fields) => bytesOf(of.get(tag)).at(0) ?? new Uint8Array();
  const number = (tag: number) => fields.get(tag)?.find((n) => typeof n === "bigint") ?? 0n;
  const statement = readFields(bytes(3, readFields(bytes(6))));
  const [signer, sql] = [bytes(1), fromUtf8(bytes(1, statement))];
  wellFormed(signer.length === 32 && sql.startsWith(marker), "the transaction is not a call");
  const digest = signingDigest(domain, encoded);
  if (!(await verifySignature(signer, digest, transaction.subarray(2, 66)))) return undefined;
  return {
    signer,
    role: fromUtf8(bytes(2)),
    validUntil: number(3),
    nonce: number(4),
    quota: Number(number(5)),
    operations: [{ kind: "statement", sql, path: bytesOf(statement.get(2)).map(fromUtf8) }],
  };
}

function valuesOf(columns: Column[], texts: unknown): Row {
  return texts === undefined ? {} : rowReader(columns)(texts);
}

/** Converts a node's response. */
export function readOutcome(body: Record<string, unknown>): Outcome {
  const [code, columns] = [count(body.code, "code"), readColumns(body.columns ?? [])];
  const { sqlstate, rows = [], notices = [], proof } = body;
  if (typeof sqlstate !== "string" || !Array.isArray(rows) || !Array.isArray(notices)) {
    throw malformed("it is not an outcome");
  }
  return {
    applied: code === 0,
    code,
    sqlstate,
    height: count(body.height, "height"),
    columns,
    values: valuesOf(columns, rows[0]),
    notices: (notices as Partial<Notice>[]).map((notice) => ({
      severity: "NOTICE",
      sqlstate: "00000",
      message: "",
      ...notice,
    })),
    verified: false,
    ...(typeof proof === "string" && {
      proof: Uint8Array.from(atob(proof), (c) => c.charCodeAt(0)),
    }),
  };
}

/** Returns the error of a rejected call, with the texts from the node's response. */
export function rejectionOf(outcome: Outcome, body: Record<string, unknown>): WeirError {
  const text = (value: unknown) => (typeof value === "string" ? value : undefined);
  return classify(outcome.sqlstate, text(body.message) ?? "the call was rejected", {
    code: outcome.code,
    detail: text(body.detail),
    hint: text(body.hint),
    context: text(body.context),
    outcome,
  });
}

function readFile(reader: Reader) {
  wellFormed(fromUtf8(reader.take(8)) === "WEIRCALL", "this is not the proof of a call");
  if (reader.u8() !== 0) throw new UnsupportedError("the proof of the call has a newer format");
  const domain = { chainId: readChainId(reader), genesisHash: reader.take(32) };
  const [transaction, code] = [reader.take(reader.u32()), reader.u32()];
  const outcome = reader.take(reader.u32());
  const path = readResultPath(reader);
  return { domain, transaction, code, outcome, path, chain: readChain(reader) };
}

function readAgreed(reader: Reader) {
  const text = () => {
    const size = reader.u32();
    return size === 2 ** 32 - 1 ? null : fromUtf8(reader.take(size));
  };
  const [hash, sqlstate] = [reader.take(32), fromUtf8(reader.take(5))];
  const columns = reader.repeat(reader.u16(), () => ({ name: text() ?? "", type: text() ?? "" }));
  const row = reader.remaining > 0 ? reader.repeat(columns.length, text) : undefined;
  if (reader.remaining > 0) throw new UnsupportedError("the statement has returned several rows");
  return { hash, sqlstate, columns, values: valuesOf(columns, row) };
}

/** Verifies the proof of a call. Without a root, the caller must check its `header`. */
function checkCall(
  file: Uint8Array,
  root?: TrustRoot,
): Promise<{ call: ProvenCall; transaction: Uint8Array }> {
  return refusing(async () => {
    const { domain, transaction, code, outcome, path, chain } = decodeAll(file, readFile);
    const header = root ? await verifyChain(chain, root) : chain.final.header;
    const sameGenesis = !root || fitsRoot(root, domain.chainId, domain.genesisHash);
    ensure(sameGenesis && header.chainId === domain.chainId, "chain", "it is another network's");
    const top = resultsRoot(code, outcome, path);
    ensure(equal(top, header.resultsHash), "proof", "the outcome is not among the block's results");
    const { hash, ...agreed } = decodeAll(outcome, readAgreed);
    ensure(equal(hash, sha256(transaction)), "proof", "the outcome is of another transaction");
    const signed = await openCall(transaction, domain);
    ensure(signed !== undefined, "signature", "the signature of the caller is invalid");
    const [{ sql, path: searchPath = [] }] = signed.operations;
    const call = {
      ...agreed,
      applied: code === 0,
      code,
      height: header.height - 1,
      notices: [],
      verified: true,
      proof: file,
      sql: sql.slice(marker.length),
      searchPath: [...searchPath],
      signer: toHex(signed.signer),
      role: signed.role,
      header: nameOf(header),
      time: new Date(millisOf(header)),
    };
    return { call, transaction };
  });
}

/**
 * Verifies the proof in a reported outcome, except for its `header`. Its call must differ from the
 * request at most in the signature.
 */
export async function checkProofOf(request: Uint8Array, reported: Outcome): Promise<ProvenCall> {
  const { call, transaction } = await checkCall(reported.proof ?? new Uint8Array());
  const same = equal(transaction.subarray(headerAt), request.subarray(headerAt));
  ensure(same, "proof", "the node has proven another call");
  return call;
}

/**
 * Verifies the proof of a call without contacting a node. The proof of a rejection is valid too, so
 * check `applied`, and that `sql` is what you expect.
 */
export async function verifyCall<R = Row>(
  file: Uint8Array,
  options: { trust: Trust } & DatabaseOption,
): Promise<ProvenCall<R>> {
  if (!(file instanceof Uint8Array))
    throw new WeirError("22023", "a proof file must be a Uint8Array");
  const root = parseTrust(trustRoot(options.trust), databaseOf(options));
  return (await checkCall(file, root)).call as ProvenCall<R>;
}
