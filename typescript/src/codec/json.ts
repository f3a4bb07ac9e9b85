// JSON with exact numbers, and the canonical text of jsonb: docs/spec/rows.md.
import { compare, toUtf8 } from "./bytes.js";
import { Decimal } from "./decimal.js";
import { ValueError } from "./errors.js";
import { MAX_NUMERIC_DIGITS, MAX_PRECISION } from "./types.js";

export const MAX_JSON_DEPTH = 64;

/** A parsed document. The members of its objects are in the order of jsonb. */
export type JsonTree = null | boolean | string | Decimal | JsonTree[] | Map<string, JsonTree>;

/** A value of the type jsonb or json. It keeps the text, since JSON.parse rounds numbers. */
export class Json {
  readonly text: string;

  constructor(text: string) {
    this.text = text;
  }

  /** Converts JavaScript data. A bigint or a Decimal becomes an exact number. */
  static from(data: unknown): Json {
    return new Json(stringify(data, 0));
  }

  /** Returns the document as JSON.parse does. */
  parse(): unknown {
    return JSON.parse(this.text);
  }

  /** Returns the document with numbers as Decimals and objects as Maps. */
  parseExact(): JsonTree {
    return parseJson(this.text);
  }

  toString(): string {
    return this.text;
  }

  toJSON(): unknown {
    return this.parse();
  }

  /** Only a number can be an operand of <, > or arithmetic, under the rules of Decimal. */
  [Symbol.toPrimitive](hint: string): string | number {
    if (hint !== "number") return this.text;
    const tree = this.parseExact();
    if (tree instanceof Decimal) return Number(tree);
    throw new TypeError("a Json that is not a number cannot be compared: use parse()");
  }
}

function checkDepth(depth: number): void {
  if (depth < MAX_JSON_DEPTH) return;
  throw new ValueError("54000", `a JSON document is nested more than ${MAX_JSON_DEPTH} deep`);
}

function stringify(data: unknown, depth: number): string {
  if (typeof data === "bigint" || data instanceof Decimal || data instanceof Json) {
    return data.toString();
  }
  if (data === null || typeof data === "string" || typeof data === "boolean") {
    return JSON.stringify(data);
  }
  if (typeof data === "number" && Number.isFinite(data)) return String(data);
  if (typeof data === "object") {
    checkDepth(depth);
    if (Array.isArray(data))
      return `[${Array.from(data, (v) => stringify(v, depth + 1)).join(",")}]`;
    if ("toJSON" in data && typeof data.toJSON === "function") {
      return stringify((data as { toJSON(): unknown }).toJSON(), depth + 1);
    }
    if (data instanceof Map || !(Symbol.iterator in data)) {
      const members: [unknown, unknown][] = data instanceof Map ? [...data] : Object.entries(data);
      const texts = members
        .filter(([, v]) => v !== undefined)
        .map(([name, v]) => `${JSON.stringify(String(name))}:${stringify(v, depth + 1)}`);
      return `{${texts.join(",")}}`;
    }
  }
  throw new ValueError("22P02", `JSON cannot represent this ${typeof data}`);
}

/** Checks that a text can be stored: it has no NUL and no unpaired surrogate. */
export function checkText(text: string): string {
  if (!text.includes("\0") && !/\p{Surrogate}/u.test(text)) return text;
  throw new ValueError("22021", "a text contains NUL or an unpaired surrogate");
}

/** Parses JSON. Of two members with one name the last counts, unless uniqueNames is set. */
export function parseJson(text: string, uniqueNames = false): JsonTree {
  try {
    JSON.parse(text); // checks the syntax, so that the code below need not
  } catch (cause) {
    throw new ValueError("22P02", "a text is not valid JSON", { cause });
  }
  const pattern = /"[^"\\]*(?:\\.[^"\\]*)*"|[[\]{}]|[^\s,:[\]{}"]+/g;
  const next = () => pattern.exec(text)?.[0] ?? "";
  const string = (token: string) => checkText(JSON.parse(token) as string);
  const parse = (token: string, depth: number): JsonTree => {
    if (token[0] === '"') return string(token);
    if (token !== "[" && token !== "{") {
      return /^[tfn]/.test(token) ? (JSON.parse(token) as boolean | null) : Decimal.parse(token);
    }
    checkDepth(depth);
    if (token === "[") {
      const items: JsonTree[] = [];
      while ((token = next()) !== "]") items.push(parse(token, depth + 1));
      return items;
    }
    const members = new Map<string, JsonTree>();
    while ((token = next()) !== "}") {
      const name = string(token);
      if (uniqueNames && members.has(name)) throw new ValueError("22P02", `${token} occurs twice`);
      members.set(name, parse(next(), depth + 1));
    }
    const named = Array.from(members, (member) => ({ member, name: toUtf8(member[0]) }));
    named.sort((a, b) => a.name.length - b.name.length || compare(a.name, b.name));
    return new Map(named.map(({ member }) => member));
  };
  return parse(next(), 0);
}

/** Reports whether a number has the short encodings, and exists before protocol version 4. */
export function isNarrow(n: Decimal | number): boolean {
  return n instanceof Decimal && n.scale <= MAX_PRECISION && n.digits.length <= MAX_PRECISION;
}

export function fitsNumeric(n: Decimal): boolean {
  return Math.max(n.scale, n.digits.length - n.scale) <= MAX_NUMERIC_DIGITS;
}

/** Returns the text that jsonb stores. */
export function formatJsonb(tree: JsonTree): string {
  if (Array.isArray(tree)) return `[${tree.map(formatJsonb).join(", ")}]`;
  if (tree instanceof Map) {
    const members = Array.from(tree, ([name, v]) => `${formatJsonb(name)}: ${formatJsonb(v)}`);
    return `{${members.join(", ")}}`;
  }
  if (!(tree instanceof Decimal)) return JSON.stringify(tree);
  if (fitsNumeric(tree)) return tree.toString();
  throw new ValueError("22003", `a number in a jsonb has more than ${MAX_NUMERIC_DIGITS} digits`);
}
