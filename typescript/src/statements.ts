// Prepares SQL text for signing and for proving.
import type { Timestamp } from "./codec/index.js";
import { DatabaseError } from "./errors.js";
import type { Token } from "./lexer.js";
import { tokenize } from "./lexer.js";

/** Splits a script at its semicolons. It refuses a script that must not be signed. */
export function splitStatements(sql: string): string[] {
  const statements: string[] = [];
  let tokens: Token[] = [];
  let from = 0;
  for (const token of [...tokenize(sql), { text: ";", start: sql.length, end: sql.length }]) {
    if (token.text !== ";") {
      tokens.push(token);
      continue;
    }
    refuseConnector(sql, tokens);
    if (tokens.length > 0) statements.push(sql.slice(from, token.start).trim());
    [tokens, from] = [[], token.end];
  }
  if (statements.length === 0) throw new DatabaseError("42601", "there is no statement to execute");
  return statements;
}

/** Validators refuse these statements too, but only once their passwords are in a block. */
function refuseConnector(sql: string, tokens: Token[]): void {
  const words = tokens.map((token) => token.text);
  if (words[0] !== "create") return;
  const kind = words[words[1] === "temporary" ? 2 : 1];
  const hasConnector = (from: number) =>
    tokens.some(
      ({ start, end }, i) =>
        i > from && words[i + 1] === "=" && /^['"]?connector['"]?$/i.test(sql.slice(start, end)),
    );
  const options = words.findIndex((word, i) => word === "with" && words[i + 1] === "(");
  if (
    ["sink", "catalog", "connection", "secret"].includes(kind) ||
    (["table", "source", "stream"].includes(kind) && options >= 0 && hasConnector(options))
  ) {
    throw new DatabaseError("0A000", "connectors and their credentials are not supported", {
      hint: "Run the statement without its connector, and move the rows with weir edge or weir export.",
    });
  }
}

const clockFunctions = ["now", "transaction_timestamp", "statement_timestamp", "clock_timestamp"];
const clockKeywords = new Map([
  ["current_timestamp", "timestamptz"],
  ["localtimestamp", "timestamp"],
  ["current_date", "date"],
  ["current_time", "timetz"],
  ["localtime", "time"],
]);

/** Recognises a call of the clock at token i. It returns its name, its type and its last token. */
function clockCall(words: string[], i: number): [string, string, number] | undefined {
  if (words[i - 1] === "." || words[i - 1] === "as") return undefined;
  const at = words[i] === "pg_catalog" && words[i + 1] === "." ? i + 2 : i;
  if (clockFunctions.includes(words[at]) && words[at + 1] === "(" && words[at + 2] === ")") {
    return [words[at], "timestamptz", at + 2];
  }
  const type = clockKeywords.get(words[i]);
  if (!type) return undefined;
  const precision = /^\(\d+\)$/.exec(words.slice(i + 1, i + 4).join(""))?.[0];
  return precision ? [words[i], type + precision, i + 3] : [words[i], type, i];
}

/** Replaces now() and its relatives with a time, since a proof cannot depend on a clock. */
export function inlineClock(sql: string, now: Timestamp): string {
  const tokens = tokenize(sql);
  const words = tokens.map((token) => token.text);
  const inSelectList = [false]; // for each open parenthesis
  let out = "";
  let copied = 0;
  for (let i = 0; i < tokens.length; i++) {
    const [word, previous] = [words[i], words[i - 1]];
    const startsItem =
      inSelectList.at(-1) === true && ["select", "distinct", ",", "(", "cast"].includes(previous);
    if (word === "(" || word === "[") inSelectList.push(word === "(" && startsItem);
    else if (word === ")" || word === "]") inSelectList.pop();
    else if (word === "select" || (word === "from" && previous !== "distinct")) {
      inSelectList.splice(-1, 1, word === "select");
    }
    const call = clockCall(words, i);
    if (!call) continue;
    const [name, type, last] = call;
    const constant = `CAST('${now.toString()}'::timestamptz AS ${type})`;
    // A subquery keeps the name of a result column. A constant lets a proof read only a key range.
    const named = startsItem && !/^[-+<>=!]$/.test(words[last + 1] ?? "");
    out += sql.slice(copied, tokens[i].start);
    out += named ? `(SELECT ${constant} AS "${name}")` : constant;
    [i, copied] = [last, tokens[last].end];
  }
  return out + sql.slice(copied);
}
