// Trust roots: docs/spec/consensus.md#genesis-files.
import { fromHex, fromUtf8, toHex, toUtf8 } from "../codec/bytes.js";
import { WeirError, wellFormed } from "../codec/errors.js";
import { type JsonTree, parseJson } from "../codec/json.js";
import { sha256 } from "./crypto.js";
import {
  addressOf,
  compareValidators,
  isChainId,
  type Validator,
  type ValidatorSet,
  validatorSet,
} from "./header.js";

/** The exact content of genesis.json, or HEIGHT:HASH of a header. */
export type Trust = string | Uint8Array;

export interface Genesis {
  /** The SHA-256 of the file. */
  hash: Uint8Array;
  /** The hashes of the networks that a successor continues. */
  predecessors: Uint8Array[];
  chainId: string;
  initialHeight: number;
  set: ValidatorSet;
  /** Milliseconds since 1970, or 0 if the file has no valid time. */
  time: number;
}

/** A header, or as much of one as a trust root gives. */
export interface TrustedHeader {
  height: number;
  hash: Uint8Array;
}

/** With `database`, only the proofs of that private database follow from it. */
export type TrustRoot = (Genesis | TrustedHeader) & { database?: string | undefined };

export function isGenesis(root: TrustRoot): root is Genesis & TrustRoot {
  return "set" in root;
}

export function parseTrust(trust: Trust, database?: string): TrustRoot {
  if (database !== undefined) return { ...parseTrust(trust), database };
  const header = typeof trust === "string" && /^([1-9]\d{0,14}):([0-9a-f]{64})$/i.exec(trust);
  if (header) return { height: Number(header[1]), hash: fromHex(header[2]) };
  try {
    return parseGenesis(typeof trust === "string" ? toUtf8(trust) : trust);
  } catch (cause) {
    if (!(cause instanceof WeirError)) throw cause;
    throw new WeirError("22023", `the trust root is invalid: ${cause.message}`, {
      hint: "Pass the unchanged content of genesis.json, or HEIGHT:HASH of a header.",
      cause,
    });
  }
}

function member(object: JsonTree | undefined, name: string): JsonTree | undefined {
  return object instanceof Map ? object.get(name) : undefined;
}

function text(object: JsonTree | undefined, name: string, absent = ""): string {
  const value = member(object, name) ?? absent;
  wellFormed(typeof value === "string", `${name} is not a string`);
  return value;
}

function parseGenesis(bytes: Uint8Array): Genesis {
  const document = parseJson(fromUtf8(bytes), true);
  const chainId = text(document, "chain_id");
  wellFormed(isChainId(chainId), "chain_id is missing or invalid");
  const initial = text(document, "initial_height", "1");
  wellFormed(/^\d{1,15}$/.test(initial), "initial_height is invalid");
  const validators = member(document, "validators");
  wellFormed(Array.isArray(validators), "it names no validators");
  return {
    hash: sha256(bytes),
    predecessors: predecessorsOf(document),
    chainId,
    initialHeight: Math.max(Number(initial), 1),
    set: validatorSet(validators.map(parseValidator).sort(compareValidators)),
    time: Date.parse(text(document, "genesis_time")) || 0,
  };
}

function predecessorsOf(document: JsonTree): Uint8Array[] {
  const base64 = text(member(member(document, "app_state"), "predecessor"), "genesis");
  if (base64 === "") return [];
  wellFormed(/^[A-Za-z0-9+/]+={0,2}$/.test(base64) && base64.length % 4 === 0, "a bad predecessor");
  const { hash, predecessors } = parseGenesis(fromBase64(base64));
  return [hash, ...predecessors];
}

function fromBase64(base64: string): Uint8Array {
  return Uint8Array.from(atob(base64), (c) => c.charCodeAt(0));
}

function parseValidator(entry: JsonTree): Validator {
  const key = member(entry, "pub_key");
  const [base64, power, address] = [
    text(key, "value"),
    text(entry, "power"),
    text(entry, "address"),
  ];
  const isEd25519 =
    text(key, "type") === "tendermint/PubKeyEd25519" && /^[A-Za-z0-9+/]{43}=$/.test(base64);
  wellFormed(isEd25519, "a validator has no Ed25519 key");
  wellFormed(/^\d{1,19}$/.test(power), "a validator has no voting power");
  const validator = { key: fromBase64(base64), power: BigInt(power) };
  const matches = address === "" || address.toLowerCase() === toHex(addressOf(validator));
  wellFormed(matches, "the address of a validator does not match its key");
  return validator;
}
