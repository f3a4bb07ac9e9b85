// Answers that the validators have attested: docs/spec/attestations.md.
import { concat, decodeAll, equal, fromUtf8, type Reader, toUtf8 } from "./codec/bytes.js";
import { UnsupportedError, wellFormed } from "./codec/errors.js";
import type { Lists } from "./demand.js";
import type { Proven } from "./proof.js";
import { checkDemand, type Definition, describeRules, qualified, quoteName } from "./rules.js";
import { rowReader } from "./values.js";
import { type Chain, readChain } from "./verify/chain.js";
import { sha256 } from "./verify/crypto.js";
import { ensure, refusing } from "./verify/errors.js";
import { ATTESTED_MAGIC, MAX_FILE_BYTES, readOldHeader, verifySigningHeader } from "./verify/file.js";
import { millisOf, nameOf, readChainId } from "./verify/header.js";
import { readResultPath, resultsRoot } from "./verify/results.js";
import { isGenesis, type TrustRoot } from "./verify/trust.js";

/** For whom the validators have executed a query. */
export interface Attested {
  role: string;
  /** The customer, if the role is that of customers. */
  subject?: string;
  timeZone: string;
  /** The policies that have restricted a role, by relation. */
  policies: { relation: string; role: string; names: string[] }[];
  /** Says in a phrase that the answer has only the rows that this reader may see. */
  scope: string;
}

const MAX_DOCUMENT_BYTES = 8 << 20;
const NULL_LENGTH = 2 ** 32 - 1;

/** The tags of a document, with the least number of texts that follow each. */
const TAGS = {
  query: 1,
  role: 2,
  path: 0,
  setting: 2,
  policy: 3,
  uses: 4,
  failed: 3,
  late: 3,
  expired: 3,
  link: 1,
  link_problem: 1,
  model: 2,
  rules: 1,
  rule: 10,
  members: 0,
  proposals: 0,
  approvers: 0,
  earlier: 3,
  writer: 3,
  final: 1,
  former: 1,
  unknown: 1,
  computes: 0,
  columns: 0,
  row: 0,
};

type Tag = keyof typeof TAGS;
type Texts = (string | null)[];

/** The records of a document, by tag. */
class Document {
  readonly #records = new Map<string, Texts[]>(Object.keys(TAGS).map((tag) => [tag, []]));

  constructor(reader: Reader) {
    const text = () => {
      const length = reader.u32();
      return length === NULL_LENGTH ? null : fromUtf8(reader.take(length));
    };
    while (reader.remaining > 0) {
      const [tag, ...texts] = reader.repeat(reader.u32(), text);
      wellFormed(typeof tag === "string", "a record of the answer has no tag");
      const records = this.#records.get(tag ?? "");
      if (!records) throw new UnsupportedError("the attested answer has a newer format");
      wellFormed(texts.length >= TAGS[tag as Tag], `a record "${tag}" is too short`);
      records.push(texts);
    }
  }

  /** Returns the records with a tag, whose texts may be NULL. */
  nullable(tag: Tag): Texts[] {
    return this.#records.get(tag) ?? [];
  }

  /** Is like nullable, with the empty text for NULL. */
  all(tag: Tag): string[][] {
    return this.nullable(tag).map((texts) => texts.map((text) => text ?? ""));
  }

  one(tag: Tag): string[] {
    const records = this.all(tag);
    wellFormed(records.length === 1, `the answer does not have one record "${tag}"`);
    return records[0];
  }
}

/** Reports whether a file says that it is an attested answer. */
export function isAttested(file: Uint8Array): boolean {
  return equal(file.subarray(0, ATTESTED_MAGIC.length), ATTESTED_MAGIC);
}

function readFile(reader: Reader) {
  wellFormed(reader.remaining <= MAX_FILE_BYTES, `the file exceeds ${MAX_FILE_BYTES} bytes`);
  wellFormed(isAttested(reader.take(ATTESTED_MAGIC.length)), "this is not an attested answer");
  if (reader.u8() !== 0) throw new UnsupportedError("the attested answer has a newer format");
  return {
    chainId: readChainId(reader),
    genesisHash: reader.take(32),
    salt: reader.take(32),
    document: reader.blob(),
    path: readResultPath(reader),
    chain: readChain(reader),
    old: reader.bool() ? readOldHeader(reader) : undefined,
  };
}

function attestedOf(document: Document): Attested {
  const [role, subject] = document.one("role");
  const zone = document.all("setting").find(([name]) => name === "timezone");
  wellFormed(zone !== undefined, "the answer has no time zone");
  const reader = subject ? `customer ${quoteName(subject)} of role ` : "";
  return {
    role,
    ...(subject && { subject }),
    timeZone: zone?.[1] ?? "",
    policies: document.all("policy").map(([schema, name, restricted, ...names]) => ({
      relation: qualified(schema, name),
      role: restricted,
      names,
    })),
    scope: `only the rows that ${reader}${quoteName(role)} may see`,
  };
}

function definitionsOf(document: Document): Definition[] {
  const rules = document.all("rule");
  const [members, proposals, approvers] = (["members", "proposals", "approvers"] as const).map(
    (tag) => {
      const lists = document.all(tag);
      wellFormed(lists.length === rules.length, `a rule lacks its ${tag}`);
      return lists;
    },
  );
  const about = (rule: number, tag: Tag) => document.all(tag).filter(([n]) => n === String(rule));
  return rules.map(
    ([kind, schema, name, owner, sql, formula, decides, network, approvals, height], i) => ({
      kind,
      name: qualified(schema, name),
      owner,
      sql,
      formula: formula === "t",
      decides: decides === "t",
      network: network === "t",
      approvals: Number(approvals),
      height: Number(height),
      members: members[i],
      proposals: proposals[i].map(Number),
      approvers: approvers[i],
      earlier: about(i, "earlier").map(([, text, since, ...by]) => ({
        sql: text,
        height: Number(since),
        ...(by.length > 0 && { approvers: by.map(quoteName) }),
      })),
      writers: about(i, "writer").map(([, role, through]) => {
        const who = role ? quoteName(role) : "every role";
        return through ? `${who} through ${quoteName(through)}` : who;
      }),
      final: about(i, "final").length > 0,
      former: about(i, "former").length > 0,
      unknown: about(i, "unknown").length > 0,
    }),
  );
}

function warningsOf(document: Document): string[] {
  const omitted = (tag: "failed" | "late") =>
    document.all(tag).map(([schema, name, rows]) => {
      const bound = tag === "late" ? "up to " : "";
      return `view ${qualified(schema, name)} omits ${rows ? bound + rows : "some"} ${tag} rows`;
    });
  const expired = document.all("expired").map(([schema, name, offset]) => {
    const rest = offset && `, and is complete from offset ${offset}`;
    return `${qualified(schema, name)} lacks rows that have expired or been erased${rest}`;
  });
  const problems = document.all("link_problem").flat();
  return [...omitted("failed"), ...omitted("late"), ...problems, ...expired];
}

function assumptionsOf(document: Document, root: TrustRoot, { certificate }: Chain): string[] {
  const members = certificate?.epoch.members.map(({ org }) => quoteName(org)).join(", ");
  const links = document.all("link").map(([server]) => {
    return `more than 2/3 of the validators of ${quoteName(server)}, for the rows imported from it`;
  });
  return [
    isGenesis(root) ? "the genesis file that you trust" : `header ${root.height}, which you trust`,
    "less than 1/3 of the voting power of each validator set was dishonest during its term",
    members
      ? `the members of the private database (${members}) have executed the query, not the network`
      : "the validators have executed the query: the file has none of its input",
    ...links,
    ...document.all("setting").map(([name, value]) => `the setting ${name} = '${value}'`),
  ];
}

/** Verifies an attested answer, which takes no SQL engine. */
export function verifyAttested(bytes: Uint8Array, root: TrustRoot, demand: Lists): Promise<Proven> {
  return refusing(async () => {
    const file = decodeAll(bytes, readFile);
    wellFormed(file.document.length <= MAX_DOCUMENT_BYTES, "the answer is too large");
    const header = await verifySigningHeader(file, root);
    const digest = sha256(concat(toUtf8("weir/attestation/1"), file.salt, file.document));
    const attested = equal(resultsRoot(0, digest, file.path), header.resultsHash);
    ensure(attested, "proof", "the answer is not among the results of its block");

    const document = decodeAll(file.document, (reader) => new Document(reader));
    const [[hash], definitions] = [document.one("rules"), definitionsOf(document)];
    checkDemand(demand, hash, definitions);
    const texts = document.one("columns");
    wellFormed(texts.length % 2 === 0, "a column has no type");
    const columns = texts.flatMap((name, i) => (i % 2 ? [] : { name, type: texts[i + 1] }));
    return {
      columns,
      rows: document.nullable("row").map(rowReader(columns)),
      height: header.height - 2,
      verified: true,
      warnings: warningsOf(document),
      sql: document.one("query")[0],
      searchPath: document.one("path"),
      objects: document.all("uses").map(([kind, schema, name, owner]) => ({
        kind,
        name: qualified(schema, name),
        ...(owner && { owner: quoteName(owner) }),
      })),
      time: new Date(millisOf(header)),
      ambiguities: [],
      header: nameOf(header),
      reliedOn: assumptionsOf(document, root, file.chain),
      models: document.all("model").map(([version, view]) => ({
        version,
        ...(view && { view }),
        recomputed: false,
      })),
      rules: describeRules(
        hash,
        definitions,
        document.all("computes").length > 0,
        document.all("link").flat(),
      ),
      attested: attestedOf(document),
    };
  });
}
