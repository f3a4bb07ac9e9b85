// Block headers, commits and validator sets: docs/spec/consensus.md.
import {
  compare,
  concat,
  equal,
  fromUtf8,
  type Reader,
  toHex,
  toUtf8,
  Writer,
} from "../codec/bytes.js";
import { UnsupportedError, wellFormed } from "../codec/errors.js";
import { merkleRoot, sha256, verifySignature } from "./crypto.js";
import { ensure } from "./errors.js";

const BLOCK_PROTOCOL = 11n;
export const MAX_VALIDATORS = 10_000;
const MAX_TOTAL_POWER = 2n ** 60n - 1n;
const SECOND = 1_000_000_000n;
const PRECOMMIT = 2;

export interface Header {
  hash: Uint8Array;
  /** The version of Weir's protocol. */
  appVersion: bigint;
  chainId: string;
  height: number;
  /** Nanoseconds since 1970. */
  time: bigint;
  lastBlockHash: Uint8Array;
  validatorsHash: Uint8Array;
  nextValidatorsHash: Uint8Array;
  appHash: Uint8Array;
  /** The Merkle root of the results of the preceding block. */
  resultsHash: Uint8Array;
}

export interface Vote {
  /** False for a vote for no block. */
  forBlock: boolean;
  address: Uint8Array;
  /** The bytes that the validator has signed. */
  message: Uint8Array;
  signature: Uint8Array;
}

export interface SignedHeader {
  header: Header;
  commitHeight: number;
  commitHash: Uint8Array;
  /** One for each validator; undefined if it is absent. */
  votes: (Vote | undefined)[];
}

export interface Validator {
  key: Uint8Array;
  power: bigint;
}

export interface ValidatorSet {
  hash: Uint8Array;
  validators: Validator[];
  totalPower: bigint;
}

// Protobuf fields. All but embedded messages are omitted if they are zero or empty.

function varintField(field: number, n: bigint | number): Uint8Array {
  if (BigInt(n) === 0n) return new Uint8Array();
  return new Writer()
    .u8(field << 3)
    .varint(BigInt.asUintN(64, BigInt(n)))
    .finish();
}

function fixedField(field: number, n: number): Uint8Array {
  if (n === 0) return new Uint8Array();
  return new Writer()
    .u8((field << 3) | 1)
    .littleEndian(BigInt(n), 8)
    .finish();
}

function messageField(field: number, bytes: Uint8Array): Uint8Array {
  return new Writer()
    .u8((field << 3) | 2)
    .bytes(bytes)
    .finish();
}

function bytesField(field: number, bytes: Uint8Array): Uint8Array {
  return bytes.length > 0 ? messageField(field, bytes) : bytes;
}

/** Reads a list whose count is a u16 within bounds. */
export function readList<T>(reader: Reader, min: number, max: number, item: () => T): T[] {
  const count = reader.u16();
  wellFormed(count >= min && count <= max, `a list has ${count} items instead of ${min} to ${max}`);
  return reader.repeat(count, item);
}

export function isChainId(text: string): boolean {
  return /^[ -~]{1,50}$/.test(text);
}

export function readChainId(reader: Reader): string {
  const id = fromUtf8(reader.short());
  wellFormed(isChainId(id), "a chain id is invalid");
  return id;
}

function readHash(reader: Reader): Uint8Array {
  const hash = reader.short();
  wellFormed(hash.length === 0 || hash.length === 32, "a hash has the wrong length");
  return hash;
}

function readTime(reader: Reader): { nanos: bigint; proto: Uint8Array } {
  const [seconds, nanos] = [reader.i64(), BigInt(reader.u32())];
  const valid = seconds >= -62_135_596_800n && seconds < 253_402_300_800n && nanos < SECOND;
  wellFormed(valid, "a time is out of range");
  return {
    nanos: seconds * SECOND + nanos,
    proto: concat(varintField(1, seconds), varintField(2, nanos)),
  };
}

function readBlockId(reader: Reader): { hash: Uint8Array; proto: Uint8Array } {
  const hash = readHash(reader);
  const parts = concat(varintField(1, reader.u32()), bytesField(2, readHash(reader)));
  return { hash, proto: concat(bytesField(1, hash), messageField(2, parts)) };
}

export function readHeader(reader: Reader): Header {
  const [protocol, appVersion] = [reader.bigEndian(8), reader.bigEndian(8)];
  if (protocol !== BLOCK_PROTOCOL) {
    throw new UnsupportedError(`a header has the unknown block protocol ${protocol}`);
  }
  const [chainId, height] = [readChainId(reader), reader.count64()];
  const [time, lastBlock] = [readTime(reader), readBlockId(reader)];
  const hashes = reader.repeat(8, () => readHash(reader));
  const [, , validatorsHash, nextValidatorsHash, , appHash, resultsHash] = hashes;
  wellFormed(height > 0, "a header has the height 0");
  wellFormed(
    validatorsHash.length > 0 && nextValidatorsHash.length > 0,
    "a header has no validators",
  );
  const hash = merkleRoot([
    concat(varintField(1, protocol), varintField(2, appVersion)),
    bytesField(1, toUtf8(chainId)),
    varintField(1, height),
    time.proto,
    lastBlock.proto,
    ...[...hashes, reader.take(20)].map((bytes) => bytesField(1, bytes)),
  ]);
  const lastBlockHash = lastBlock.hash;
  return {
    hash,
    appVersion,
    chainId,
    height,
    time: time.nanos,
    lastBlockHash,
    validatorsHash,
    nextValidatorsHash,
    appHash,
    resultsHash,
  };
}

export function readSignedHeader(reader: Reader): SignedHeader {
  const header = readHeader(reader);
  const [height, round, block] = [reader.count64(), reader.u32(), readBlockId(reader)];
  wellFormed(round < 2 ** 31, "a round is out of range");
  const votes = readList(reader, 0, MAX_VALIDATORS, (): Vote | undefined => {
    const flag = reader.u8();
    wellFormed(flag >= 1 && flag <= 3, "a vote has an unknown flag");
    if (flag === 1) return undefined;
    const [address, time, signature] = [reader.take(20), readTime(reader), reader.take(64)];
    const vote = concat(
      varintField(1, PRECOMMIT),
      fixedField(2, height),
      fixedField(3, round),
      flag === 2 ? messageField(4, block.proto) : [],
      messageField(5, time.proto),
      bytesField(6, toUtf8(header.chainId)),
    );
    return { forBlock: flag === 2, address, message: new Writer().bytes(vote).finish(), signature };
  });
  return { header, commitHeight: height, commitHash: block.hash, votes };
}

export function addressOf({ key }: Validator): Uint8Array {
  return sha256(key).subarray(0, 20);
}

/** The order of a set: by descending power, then by address. */
export function compareValidators(a: Validator, b: Validator): number {
  return Number(b.power - a.power) || compare(addressOf(a), addressOf(b));
}

export function validatorSet(validators: Validator[]): ValidatorSet {
  const totalPower = validators.reduce((sum, { power }) => sum + power, 0n);
  const valid =
    validators.length > 0 &&
    validators.length <= MAX_VALIDATORS &&
    totalPower <= MAX_TOTAL_POWER &&
    new Set(validators.map(({ key }) => toHex(key))).size === validators.length &&
    validators.every(
      (v, i) => v.power > 0n && (i === 0 || compareValidators(validators[i - 1], v) < 0),
    );
  wellFormed(valid, "a validator set is invalid");
  const leaves = validators.map(({ key, power }) =>
    concat(messageField(1, bytesField(1, key)), varintField(2, power)),
  );
  return { hash: merkleRoot(leaves), validators, totalPower };
}

export function readValidatorSet(reader: Reader): ValidatorSet {
  const validators = readList(reader, 1, MAX_VALIDATORS, () => {
    const type = reader.u8();
    if (type !== 1) throw new UnsupportedError(`a validator has the unknown key type ${type}`);
    return { key: reader.take(32), power: reader.i64() };
  });
  return validatorSet(validators);
}

/** Checks that the validators who voted for the block have more than 2/3 of the power in set. */
export function checkQuorum(signed: SignedHeader, signers: ValidatorSet, set: ValidatorSet): void {
  const voters = signers.validators.filter((_, i) => signed.votes[i]?.forBlock);
  const keys = new Set(voters.map(({ key }) => toHex(key)));
  let power = 0n;
  for (const validator of set.validators)
    if (keys.has(toHex(validator.key))) power += validator.power;
  ensure(
    3n * power > 2n * set.totalPower,
    "signature",
    `${power} of ${set.totalPower} voting power signed header ${signed.header.height}, but more than 2/3 must`,
  );
}

/** Checks that a header names set as its validators, and that they have signed it. */
export async function verifyCommit(signed: SignedHeader, set: ValidatorSet): Promise<void> {
  const { header, votes } = signed;
  const name = `header ${header.height}`;
  ensure(
    equal(header.validatorsHash, set.hash),
    "chain",
    `${name} has validators that are not trusted`,
  );
  const matches =
    signed.commitHeight === header.height &&
    equal(signed.commitHash, header.hash) &&
    votes.length === set.validators.length;
  ensure(matches, "signature", `the commit of ${name} is for another block`);
  checkQuorum(signed, set, set);
  for (const [i, vote] of votes.entries()) {
    if (!vote) continue;
    const validator = set.validators[i];
    const valid =
      equal(vote.address, addressOf(validator)) &&
      (await verifySignature(validator.key, vote.message, vote.signature));
    ensure(valid, "signature", `the signature of validator ${i} on ${name} is wrong`);
  }
}

export function millisOf(header: Header): number {
  return Number(header.time / 1_000_000n);
}

/** Returns HEIGHT:HASH, the form in which a header can be given as a trust root. */
export function nameOf(header: Header): string {
  return `${header.height}:${toHex(header.hash).toUpperCase()}`;
}
