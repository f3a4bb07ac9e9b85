// Writes parameters into the text of a statement. A signature or a proof covers only the text, so
// parameters cannot travel next to it.
import { WeirError } from "./errors.js";
import { tokenize } from "./lexer.js";

/** Returns a constant of unknown type, which takes its type from its context as a parameter does. */
export function literal(text: string | null): string {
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
  for (const { text, start, end } of tokenize(sql)) {
    if (!/^\$\d/.test(text)) continue;
    const number = Number(text.slice(1));
    if (number < 1 || number > values.length) {
      throw new WeirError("42P02", `there is no parameter ${text}`);
    }
    needed = Math.max(needed, number);
    out += sql.slice(copied, start) + literal(values[number - 1]);
    copied = end;
  }
  if (needed < values.length) {
    throw new WeirError("42P02", `the statement takes ${needed} parameters, not ${values.length}`);
  }
  return out + sql.slice(copied);
}
