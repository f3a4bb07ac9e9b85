// Encodes and signs transactions, as docs/spec/header.md and envelope.md specify them.
import { sha256 } from "@noble/hashes/sha2.js";
import { concatBytes, utf8ToBytes } from "@noble/hashes/utils.js";

import type { SigningKey } from "../key.js";

/** The network in which a signature is valid. */
export interface Domain {
  chainId: string;
  genesisHash: Uint8Array;
}

/** A batch of rows in a lane. */
export interface Batch {
  kind: "append" | "change";
  relation: number;
  schemaVersion: number;
  writer: string;
  firstSeq: number | bigint;
  rows: number;
  /** The payload hash of the lane's previous batch; empty for the first. */
  previous: Uint8Array;
  payloadHash: Uint8Array;
  payloadLength: number;
  close?: boolean;
  whole?: boolean;
  hold?: bigint;
}

export interface Statement {
  kind: "statement";
  sql: string;
  path?: readonly string[] | undefined;
}

export interface Header {
  signer: Uint8Array;
  role: string;
  validUntil: number | bigint;
  nonce: bigint;
  quota?: number;
  operations: (Batch | Statement)[];
}

const version = 1;
const ed25519 = 1;
const nothing = new Uint8Array();

function varint(value: bigint): number[] {
  const bytes = [];
  for (; value >= 0x80n; value >>= 7n) bytes.push(Number(value & 0x7fn) | 0x80);
  return [...bytes, Number(value)];
}

/** Encodes a protobuf field. The canonical encoding omits one that has its default value. */
function field(tag: number, value?: number | bigint | boolean | string | Uint8Array): Uint8Array {
  if (typeof value === "string") value = utf8ToBytes(value);
  if (value instanceof Uint8Array) return value.length > 0 ? message(tag, value) : nothing;
  return value ? Uint8Array.of(tag << 3, ...varint(BigInt(value))) : nothing;
}

function message(tag: number, ...fields: Uint8Array[]): Uint8Array {
  const content = concatBytes(...fields);
  return concatBytes(Uint8Array.of((tag << 3) | 2, ...varint(BigInt(content.length))), content);
}

function encodeOperation(op: Batch | Statement): Uint8Array {
  if (op.kind === "statement") {
    const path = (op.path ?? []).map((schema) => message(2, utf8ToBytes(schema)));
    return message(3, field(1, op.sql), ...path);
  }
  const rows = message(
    1,
    field(1, op.relation),
    field(2, op.schemaVersion),
    field(3, op.writer),
    field(4, op.firstSeq),
    field(5, op.rows),
    field(6, op.previous),
    field(8, op.payloadHash),
    field(9, op.payloadLength),
  );
  if (op.kind === "change") return message(2, rows);
  const hold = op.hold ?? 0n;
  const zigzag = hold < 0n ? -2n * hold - 1n : 2n * hold;
  return message(1, rows, field(2, op.close), field(3, op.whole), field(4, zigzag));
}

export function encodeHeader(header: Header): Uint8Array {
  return concatBytes(
    field(1, header.signer),
    field(2, header.role),
    field(3, header.validUntil),
    field(4, header.nonce),
    field(5, header.quota),
    ...header.operations.map((op) => message(6, encodeOperation(op))),
  );
}

/** Returns the 32 bytes that are signed. */
export function signingDigest(domain: Domain, header: Uint8Array): Uint8Array {
  const chainId = utf8ToBytes(domain.chainId);
  const prefix = Uint8Array.of(...utf8ToBytes("weir/tx/1"), ed25519, chainId.length);
  return sha256(concatBytes(prefix, chainId, domain.genesisHash, header));
}

/** Signs an encoded header, and returns the transaction. */
export async function signEnvelope(
  key: SigningKey,
  domain: Domain,
  header: Uint8Array,
  payloads: Uint8Array[],
): Promise<Uint8Array> {
  const signature = await key.sign(signingDigest(domain, header));
  const length = new Uint8Array(4);
  new DataView(length.buffer).setUint32(0, header.length);
  return concatBytes(Uint8Array.of(version, ed25519), signature, length, header, ...payloads);
}
