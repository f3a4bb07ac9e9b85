// Checks and describes the definitions behind an attested answer, as `weir verify` does.
import type { Lists, Rule, Rules } from "./demand.js";
import { ensure } from "./verify/errors.js";

/** A definition as the validators have attested it. Only `name`, `earlier` and `writers` are quoted. */
export interface Definition extends Required<Omit<Rule, "text">> {
  /** Whether it bears on the answer beyond supplying one party's own rows. */
  decides: boolean;
}

/** Quotes all but the plainest names in ASCII, so that different names never look alike. */
export function quoteName(name: string): string {
  if (/^[a-z0-9_]+$/.test(name)) return name;
  return JSON.stringify(name).replace(/[^ -~]/gu, (character) => {
    const code = (character.codePointAt(0) ?? 0).toString(16);
    return code.length > 4 ? `\\U${code.padStart(8, "0")}` : `\\u${code.padStart(4, "0")}`;
  });
}

export function qualified(schema: string, name: string): string {
  return schema ? `${quoteName(schema)}.${quoteName(name)}` : quoteName(name);
}

/** Throws a VerificationError unless definitions with a hash meet a demand. */
export function checkDemand(demand: Lists, hash: string, definitions: Definition[]): void {
  const { rules = [], approvedBy = [] } = demand;
  // Any one hash suffices, so one that is meant for the source of a link would be ignored.
  for (const entry of [...rules, ...approvedBy]) {
    const link = `the link to ${JSON.stringify(entry.split("/")[0])}`;
    ensure(!entry.includes("/"), "rules", `the file does not prove the definitions behind ${link}`);
  }
  const demands = rules.length + approvedBy.length > 0;
  for (const { name, unknown } of demands ? definitions : [])
    ensure(!unknown, "rules", `it is not known what has computed the earlier rows of ${name}`);
  const accepted = rules.length === 0 || rules.some((given) => given.toLowerCase() === hash);
  ensure(accepted, "rules", `the answer rests on other definitions, with the hash ${hash}`);
  const deciding = definitions.filter(({ decides }) => decides);
  for (const organisation of approvedBy) {
    const who = quoteName(organisation);
    ensure(deciding.length > 0, "rules", `the answer rests on nothing that ${who} has approved`);
    for (const { kind, name, owner, approvers } of deciding) {
      const approved = owner === organisation || approvers.includes(organisation);
      ensure(approved, "rules", `${who} has not approved ${kind} ${name}`);
    }
  }
}

function control({ kind, owner, formula, network, members = [], approvals }: Omit<Rule, "text">) {
  if (network) return "owned by the network";
  const quorum = approvals === members.length ? "all" : `any ${approvals}`;
  if (members.length > 0) return `owned by ${owner}, which is ${quorum} of ${members.join(", ")}`;
  if (formula) return `${owner} alone can change it`;
  return kind === "type" ? `owned by ${owner}` : `${owner} controls its rows`;
}

function describe(definition: Definition): Rule {
  const { kind, name, formula, sql, network, approvals, height, proposals } = definition;
  const { earlier, writers, final, former, unknown } = definition;
  const members = definition.members.map(quoteName);
  const approvers = definition.approvers.map(quoteName);
  const rule = {
    kind,
    name,
    owner: quoteName(definition.owner),
    formula,
    sql,
    ...(members.length > 0 && { members, approvals }),
    ...(network && { network }),
    ...(height > 0 && { height }),
    ...(proposals.length > 0 && { proposals }),
    ...(approvers.length > 0 && { approvers }),
    ...(earlier.length > 0 && { earlier }),
    ...(writers.length > 0 && { writers }),
    ...(final && { final }),
    ...(former && { former }),
    ...(unknown && { unknown }),
  };
  const phrases = [`${kind} ${name}: ${control(rule)}`];
  if (approvers.length > 0)
    phrases.push(`approved by ${approvers.join(", ")} in proposal ${proposals.join(", ")}`);
  if (height > 0) phrases.push(`last changed at height ${height}`);
  for (const formula of earlier)
    phrases.push(`rows can come from the earlier formula of height ${formula.height}`);
  if (writers.length > 0) phrases.push(`can be written by ${writers.join(", ")}`);
  if (final) phrases.push("its rows are final");
  if (former) phrases.push("only earlier formulas, copies or closed rows use it");
  return { ...rule, text: phrases.join("; ") };
}

export function describeRules(
  hash: string,
  definitions: Definition[],
  computes: boolean,
  servers: string[],
): Rules {
  const isCollective = ({ network, members }: Definition) => network || members.length > 0;
  const alone = definitions.flatMap((definition) => {
    if (definition.approvals === 1) return definition.members;
    return definition.formula && !isCollective(definition) ? [definition.owner] : [];
  });
  const sole = [...new Set(alone.map(quoteName))].sort();
  const summary = sole.map(
    (role) =>
      `${role} alone controls a formula behind this answer, and can change it without anybody's approval.`,
  );
  for (const { kind, name, writers, unknown } of definitions) {
    if (writers.length > 0)
      summary.push(`Without anybody's approval, ${writers.join(", ")} can write ${kind} ${name}.`);
    if (unknown)
      summary.push(
        `It is not known what has computed the earlier rows of ${kind} ${name}, so the answer meets no demand.`,
      );
  }
  const collective = definitions.some((d) => d.decides && isCollective(d) && d.approvals !== 1);
  if (collective && servers.length > 0)
    summary.push(
      `These rules do not cover the formulas behind the rows that are imported from ${servers.map(quoteName).join(", ")}.`,
    );
  if (collective && computes)
    summary.push(
      "The query itself computes or combines values, and nobody has approved that formula.",
    );
  if (collective && summary.length === 0)
    summary.push("No single party can change a formula behind this answer.");
  summary.push(
    "A vote of the network can still suspend or rebuild a view, remove a member, which may lower a threshold, and upgrade the protocol.",
  );
  return { hash, objects: definitions.map(describe), sole, ...(computes && { computes }), summary };
}
