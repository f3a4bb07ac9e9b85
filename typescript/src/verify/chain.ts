// Chains of trust: docs/spec/evidence.md#verification, rule 1, and #long-links.
import { equal, type Reader } from "../codec/bytes.js";
import { wellFormed } from "../codec/errors.js";
import {
  type Certificate,
  chainIdOf,
  checkDatabase,
  readCertificate,
  verifyCertified,
} from "./certificate.js";
import { ensure, VerificationError } from "./errors.js";
import {
  checkQuorum,
  type Header,
  millisOf,
  readHeader,
  readList,
  readSignedHeader,
  readValidatorSet,
  type SignedHeader,
  type ValidatorSet,
  verifyCommit,
} from "./header.js";
import { isGenesis, type TrustRoot } from "./trust.js";

const MAX_LINKS = 10_000;
/** How far a header may be ahead of the local clock. */
export const MAX_CLOCK_DRIFT_MS = 60_000;

/** A header with the validator set that follows it. */
interface Anchor {
  header: Header;
  next: ValidatorSet;
}

type Link = Anchor & SignedHeader;

export interface Chain {
  anchor?: Anchor;
  links: Link[];
  final: SignedHeader;
  /** Replaces the anchor and the links in the chain of a private database. */
  certificate?: Certificate & { network: Chain };
}

const CERTIFIED = 2;

export function readChain(reader: Reader): Chain {
  const flag = reader.u8();
  if (flag !== CERTIFIED) return readNetworkChain(reader, flag);
  return { links: [], certificate: readCertified(reader), final: readSignedHeader(reader) };
}

/** Reads a certificate with the chain of its network. */
export function readCertified(reader: Reader): Certificate & { network: Chain } {
  reader.take(32); // the hash of the network's genesis file, which the database's hash covers
  return { network: readNetworkChain(reader, reader.u8()), ...readCertificate(reader) };
}

function readNetworkChain(reader: Reader, flag: number): Chain {
  wellFormed(flag <= 1, `a chain of trust has the unknown flag ${flag}`);
  const anchor = flag
    ? { header: readHeader(reader), next: readValidatorSet(reader) }
    : undefined;
  const links = readList(reader, 0, MAX_LINKS, () => ({
    ...readSignedHeader(reader),
    next: readValidatorSet(reader),
  }));
  return { anchor, links, final: readSignedHeader(reader) };
}

export function isLong({ header }: Link): boolean {
  return equal(header.validatorsHash, header.nextValidatorsHash);
}

export function isRoot(root: TrustRoot, header: Header): boolean {
  return !isGenesis(root) && root.height === header.height && equal(root.hash, header.hash);
}

/** Reports whether the chain id and the genesis hash in a file can be those under a root. */
export function fitsRoot(root: TrustRoot, chainId: string, genesisHash: Uint8Array): boolean {
  if (root.database !== undefined) return chainId === chainIdOf(genesisHash);
  return !isGenesis(root) || equal(genesisHash, root.hash);
}

/** What the headers so far require of the next one. */
interface Position {
  chainId: string;
  set: ValidatorSet;
  minHeight: number;
  time?: bigint;
}

function after({ header, next }: Anchor): Position {
  const named = equal(next.hash, header.nextValidatorsHash);
  ensure(
    named,
    "chain",
    `the validators after header ${header.height} are not those that it names`,
  );
  return { chainId: header.chainId, set: next, minHeight: header.height + 1, time: header.time };
}

function checkFollows(at: Position, { chainId, height, time }: Header): void {
  ensure(
    chainId === at.chainId,
    "chain",
    `header ${height} is from the network ${chainId}, not ${at.chainId}`,
  );
  const later = height >= at.minHeight && (at.time === undefined || time > at.time);
  ensure(later, "chain", `header ${height} does not follow the header before it`);
}

/** Verifies a chain from a trust root, and returns its final header. */
export async function verifyChain(chain: Chain, root: TrustRoot): Promise<Header> {
  const { final, certificate } = chain;
  checkDatabase(certificate, root);
  if (certificate) {
    const network = await verifyChain(certificate.network, { ...root, database: undefined });
    await verifyCertified(final, certificate, network, root);
    return final.header;
  }
  if (isRoot(root, final.header)) return final.header;
  const trusted = chain.links.findIndex((link) => isRoot(root, link.header));
  let at: Position;
  if (isGenesis(root)) {
    ensure(!chain.anchor, "chain", "the headers do not start at the genesis file");
    at = { chainId: root.chainId, set: root.set, minHeight: root.initialHeight };
  } else {
    const start = trusted >= 0 ? chain.links[trusted] : chain.anchor;
    const found = start !== undefined && isRoot(root, start.header);
    ensure(found, "chain", `the headers do not include the trusted header ${root.height}`);
    at = after(start);
  }
  for (const link of chain.links.slice(trusted + 1)) {
    checkFollows(at, link.header);
    ensure(!equal(link.next.hash, at.set.hash), "chain", "a link changes no validators");
    if (isLong(link)) checkQuorum(link, link.next, at.set);
    await verifyCommit(link, isLong(link) ? link.next : at.set);
    at = after(link);
  }
  checkFollows(at, final.header);
  await verifyCommit(final, at.set);
  return final.header;
}

/** Checks that a header is neither from the future nor older than maxAgeMs. */
export function checkAge(header: Header, now: number, maxAgeMs: number): void {
  const age = now - millisOf(header);
  const seconds = Math.round(Math.abs(age) / 1000);
  if (age < -MAX_CLOCK_DRIFT_MS) {
    throw new VerificationError(
      "clock",
      `header ${header.height} is ${seconds} s ahead of the clock`,
      {
        hint: "Set the clock of this machine.",
      },
    );
  }
  if (age <= maxAgeMs) return;
  throw new VerificationError(
    "stale",
    `header ${header.height} is ${seconds} s old, and maxAgeMs is ${maxAgeMs}`,
    {
      hint: "Ask another node, check that the network makes blocks, or raise maxAgeMs.",
    },
  );
}
