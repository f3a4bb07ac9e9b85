// Who signs for a private database, as its network proves: docs/spec/databases.md.
import { decodeAll, equal, fromUtf8, type Reader, toHex, toUtf8, Writer } from "../codec/bytes.js";
import { sha256 } from "./crypto.js";
import { ensure } from "./errors.js";
import {
  compareValidators,
  type Header,
  readList,
  type SignedHeader,
  validatorSet,
  verifyCommit,
} from "./header.js";
import { UnitKind, unitName, verifyKey, verifyUnits } from "./tree.js";
import { isGenesis, type TrustRoot } from "./trust.js";

const MAX_MEMBERS = 128;
const EPOCH_KEY = 0x40;
/** How many microseconds the time of a database may be ahead of the network's. */
const MAX_SKEW = 1_000_000n;

/** A private database during one epoch. The times are in microseconds; until is 0 in the newest. */
export interface Epoch {
  id: number;
  number: number;
  name: string;
  hash: Uint8Array;
  height: bigint;
  since: bigint;
  until: bigint;
  members: { org: string; key: Uint8Array; observer: boolean }[];
}

/** The part of a certificate that follows the chain of its network. */
export interface Certificate {
  epoch: Epoch;
  units: Uint8Array;
  key: Uint8Array;
}

function readEpoch(reader: Reader): Epoch {
  return {
    id: reader.u32(),
    number: reader.u32(),
    name: fromUtf8(reader.short()),
    hash: reader.take(32),
    height: reader.i64(),
    since: reader.i64(),
    until: reader.i64(),
    members: readList(reader, 1, MAX_MEMBERS, () => ({
      org: fromUtf8(reader.short()),
      key: reader.take(32),
      observer: reader.u8() !== 0,
    })),
  };
}

export function readCertificate(reader: Reader): Certificate {
  return { epoch: readEpoch(reader), units: reader.blob(), key: reader.blob() };
}

function describe(epoch: Epoch): string {
  return JSON.stringify(epoch, (_, value: unknown) =>
    typeof value === "bigint" ? String(value) : value,
  );
}

/** Returns the chain id of the database with a hash. */
export function chainIdOf(hash: Uint8Array): string {
  return `db-${toHex(hash.subarray(0, 16))}`;
}

/** Any member can create a database that imitates another, so the reader must have named it. */
export function checkDatabase(certificate: Certificate | undefined, root: TrustRoot): void {
  const [sent, wanted] = [certificate?.epoch.name, root.database].map((name) =>
    name === undefined ? "the shared database" : `the private database ${JSON.stringify(name)}`,
  );
  const message = `the proof is from ${sent}, not ${wanted}: see the option database`;
  ensure(sent === wanted, "chain", message);
}

/** Verifies the epoch of a certificate, given a trusted header of its network. */
export function verifyEpoch(
  { epoch, units, key }: Certificate,
  network: Header,
  root: TrustRoot,
): void {
  const roles = verifyUnits(units, network.appHash)(unitName(UnitKind.Roles));
  const recordKey = new Writer().u8(EPOCH_KEY).u32(epoch.id).u32(epoch.number).finish();
  const record = verifyKey(key, roles, recordKey);
  const proven = record !== undefined && describe(decodeAll(record, readEpoch)) === describe(epoch);
  ensure(proven, "proof", "the network does not prove the members of the database");
  if (isGenesis(root)) {
    const own = [root.hash, ...root.predecessors].some((hash) => {
      const identity = new Writer().raw(toUtf8("weir/database/1")).raw(hash).u32(epoch.id);
      return equal(sha256(identity.raw(toUtf8(epoch.name)).finish()), epoch.hash);
    });
    ensure(own, "chain", "the database was not created in the network of the trusted genesis file");
  }
}

/** Verifies a header of a database, given a trusted header of its network. */
export async function verifyCertified(
  final: SignedHeader,
  certificate: Certificate,
  network: Header,
  root: TrustRoot,
): Promise<void> {
  verifyEpoch(certificate, network, root);
  const { epoch } = certificate;
  // A key that has been replaced can sign nothing that claims to be later than its replacement.
  const [time, until] = [final.header.time / 1000n, epoch.until || network.time / 1000n];
  const dated = time >= epoch.since && time <= until + MAX_SKEW;
  ensure(dated, "chain", `the network does not prove who signed header ${final.header.height}`);
  ensure(final.header.chainId === chainIdOf(epoch.hash), "chain", "the header has another chain id");
  const power = epoch.height; // binds the header to its epoch
  const signers = epoch.members.filter((m) => !m.observer).map(({ key }) => ({ key, power }));
  await verifyCommit(final, validatorSet(signers.sort(compareValidators)));
}
