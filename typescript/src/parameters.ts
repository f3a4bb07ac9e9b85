// Writes parameters into the text of a statement. A signature or a proof covers only the text, so
// parameters cannot travel next to it.
import { WeirError } from "./errors.js";

/** Matches the tokens of PostgreSQL's lexer within which $1 is not a parameter, and parameters. */
const token = new RegExp(
  [
    String.raw`--[^\n\r]*`,
    String.raw`/\*`,
    "[eE]?'",
    '"[^"]*"?',
    String.raw`\$(?:[A-Za-z_\x80-\uffff][\w\x80-\uffff]*)?\$`,
    String.raw`\$\d+`,
    String.raw`[A-Za-z_\x80-\uffff][\w$\x80-\uffff]*`,
  ].join("|"),
  "g",
);

/** Returns the end of a block comment, which may contain others. */
function commentEnd(sql: string, from: number): number {
  const mark = /\/\*|\*\//g;
  mark.lastIndex = from;
  for (let depth = 1; depth > 0;) {
    const found = mark.exec(sql);
    if (!found) return sql.length;
    depth += found[0] === "/*" ? 1 : -1;
  }
  return mark.lastIndex;
}

/** Returns the end of a string. One that is followed by a line break and a quote continues. */
function stringEnd(sql: string, from: number, escapes: boolean): number {
  const continuation = /'|[ \t\f\v]*(?:--[^\n\r]*)?[\n\r](?:[ \t\n\r\f\v]|--[^\n\r]*[\n\r])*'/y;
  for (let i = from; i < sql.length; i++) {
    if (escapes && sql[i] === "\\") {
      i++;
    } else if (sql[i] === "'") {
      continuation.lastIndex = i + 1;
      if (!continuation.test(sql)) return i + 1;
      i = continuation.lastIndex - 1;
    }
  }
  return sql.length;
}

function tokenEnd(sql: string, text: string, end: number): number {
  if (text === "/*") return commentEnd(sql, end);
  if (/^[eE]?'$/.test(text)) return stringEnd(sql, end, text !== "'");
  if (!text.startsWith("$")) return end;
  const closing = sql.indexOf(text, end);
  return closing < 0 ? sql.length : closing + text.length;
}

/** Returns a constant of unknown type, which takes its type from its context as a parameter does. */
function literal(text: string | null): string {
  if (text === null) return "(NULL)";
  const quoted = text.replaceAll("'", "''");
  return text.includes("\\") ? `(E'${quoted.replaceAll("\\", "\\\\")}')` : `('${quoted}')`;
}

/** Replaces $1, $2 and so on with the given values, which are in PostgreSQL's text format. */
export function inlineParameters(sql: string, values: readonly (string | null)[]): string {
  if (values.length === 0) return sql; // $1 may be the argument of a function that is being defined
  let out = "";
  let copied = 0;
  let needed = 0;
  token.lastIndex = 0;
  for (let match; (match = token.exec(sql));) {
    if (!/^\$\d/.test(match[0])) {
      token.lastIndex = tokenEnd(sql, match[0], token.lastIndex);
      continue;
    }
    const number = Number(match[0].slice(1));
    if (number < 1 || number > values.length) {
      throw new WeirError("42P02", `there is no parameter ${match[0]}`);
    }
    needed = Math.max(needed, number);
    out += sql.slice(copied, match.index) + literal(values[number - 1]);
    copied = token.lastIndex;
  }
  if (needed < values.length) {
    throw new WeirError("42P02", `the statement takes ${needed} parameters, not ${values.length}`);
  }
  return out + sql.slice(copied);
}
