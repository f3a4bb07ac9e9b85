// Divides a script into the statements of a transaction. The lexer follows typescript/src/lexer.ts.

const START = [/--[^\n\r]*/, /\/\*/, /[eE]?'/, /"[^"]*"?/, /`[^`"]*`/, /\$(?:[A-Za-z_\x80-\uffff][\w\x80-\uffff]*)?\$/,
  /[A-Za-z_\x80-\uffff][\w$\x80-\uffff]*/, /\S/].map((part) => part.source).join("|");
const WRITE = /^(insert|update|delete|merge|truncate|erase|create|alter|drop|comment|grant|revoke|reassign|refresh|call|do|begin|start|commit|end)\b/;

/** Returns the end of a block comment, which may contain others, or Infinity if it is not closed. */
function commentEnd(sql, from) {
  const mark = /\/\*|\*\//g;
  mark.lastIndex = from;
  for (let depth = 1; depth > 0;) {
    const found = mark.exec(sql);
    if (!found) return Infinity;
    depth += found[0] === "/*" ? 1 : -1;
  }
  return mark.lastIndex;
}

/** Returns the end of a string. One that is followed by a line break and a quote continues. */
function stringEnd(sql, from, escapes) {
  const continuation = /'|[ \t\f\v]*(?:--[^\n\r]*)?[\n\r](?:[ \t\n\r\f\v]|--[^\n\r]*[\n\r])*'/y;
  for (let i = from; i < sql.length; i++) {
    if (escapes && sql[i] === "\\") i++;
    else if (sql[i] === "'") {
      continuation.lastIndex = i + 1;
      if (!continuation.test(sql)) return i + 1;
      i = continuation.lastIndex - 1;
    }
  }
  return sql.length;
}

function tokenEnd(sql, start, from) {
  if (start === "/*") return commentEnd(sql, from);
  if (/^[eE]?'$/.test(start)) return stringEnd(sql, from, start !== "'");
  if (!/^\$.*\$$/.test(start)) return from;
  const closing = sql.indexOf(start, from);
  return closing < 0 ? sql.length : closing + start.length;
}

/**
 * @param {string} sql
 * @returns {{text: string, tokens: string[], words: string}[]} `words` has the tokens in lower case, separated by spaces
 */
function split(sql) {
  const out = [], next = new RegExp(START, "g");
  let from = 0, tokens = [], depth = 0; // of BEGIN ATOMIC, and of CASE within it
  const close = (end) => {
    if (tokens.length) out.push({ text: sql.slice(from, end).trim(), tokens, words: tokens.join(" ").toLowerCase() });
    [from, tokens] = [end + 1, []];
  };
  for (let found; (found = next.exec(sql));) {
    const end = tokenEnd(sql, found[0], next.lastIndex), comment = /^(--|\/\*)/.test(found[0]) && end <= sql.length;
    next.lastIndex = Math.min(end, sql.length);
    const word = found[0].toLowerCase();
    if (depth ? word === "case" : word === "atomic" && tokens.at(-1)?.toLowerCase() === "begin") depth++;
    else if (depth && word === "end") depth--;
    if (word === ";" && !depth) close(found.index);
    else if (!comment) tokens.push(sql.slice(found.index, end));
  }
  close(sql.length);
  return out;
}

/** @type {(statement: {words: string}) => boolean} */
const isWrite = ({ words }) => WRITE.test(words) || /^with .* (insert|update|delete|merge) /s.test(words);

/** Whether all statements of a script write. A single one that begins with WITH counts as a query, since only a node can tell. */
export function writes(sql) {
  const all = split(sql);
  return all.length === 1 ? WRITE.test(all[0].words) : all.length > 0 && all.every(isWrite);
}

/**
 * Divides a script that has queries into the parts that run separately: each query, and the writes between them.
 * @type {(sql: string) => string[]}
 */
export function parts(sql) {
  const all = split(sql), out = [];
  if (all.length < 2 || writes(sql)) return [sql];
  if (all.some(({ words }) => /^(begin|start|set|reset)\b/.test(words))) { // its effect would not reach the later parts
    throw Object.assign(new Error("The console cannot run a query inside a transaction, or a script with SET."), { hint: "Use weir sql or psql." });
  }
  for (const [i, statement] of all.entries()) {
    if (i > 0 && isWrite(statement) && isWrite(all[i - 1])) out[out.length - 1] += `\n;\n${statement.text}`;
    else out.push(statement.text);
  }
  return out;
}

const LOSES = /^(update|delete|merge|truncate|erase|drop|reassign|call|do) |^(with|insert) .* (update|delete) |^alter .* (drop|type|owner) /s;

/**
 * Whether a statement can lose rows or rights. What a procedure does is not known here.
 * @type {(sql: string) => boolean}
 */
export const irreversible = (sql) => split(sql).some(({ words }) => LOSES.test(words) && !words.startsWith("call propose "));

/**
 * Returns the verb of a statement that changes rows, or undefined.
 * @type {(sql: string) => string | undefined}
 */
export const verbOf = (sql) => split(sql)[0]?.words.match(/^(insert|update|delete|merge) /)?.[1].toUpperCase();

/** Validators refuse these statements too, but only once their passwords are in a block. */
const CREDENTIALS = [
  /^create (temporary )?(sink|catalog|connection|secret|subscription|user mapping) /,
  /^create (temporary )?(table|source|stream) .* with \(.* ['"]?connector['"]? =/s,
  /^(create|alter) (role|user|group) .* password (e?'|\$)/s,
];

/** Returns the value of a string constant, or undefined for another token and for a string with escapes or continuations. */
const stringOf = (token = "") => token.match(/^(\$[^$]*\$)(.*)\1$/s)?.[2] ?? token.match(/^'((?:[^']|'')*)'$/)?.[1].replaceAll("''", "'");

/**
 * Returns the script that a CALL of propose names, and the joint role that would run it.
 * @type {(sql: string) => {sql: string, role: string} | undefined}
 */
export function proposed(sql) {
  const [{ tokens, words }, ...more] = split(sql);
  if (more.length || !words.startsWith("call propose (") || tokens[4] !== ",") return undefined;
  const at = tokens.findIndex((token, i) => token.toLowerCase() === "role" && tokens[i + 1] + tokens[i + 2] === "=>");
  const script = stringOf(tokens[3]), role = at > 0 && /^[,)]$/.test(tokens[at + 4]) && stringOf(tokens[at + 3]);
  return script && role ? { sql: script, role } : undefined;
}

/**
 * Returns the interval at which a script recurs, as it is written there. An excerpt that ends within it has none.
 * @type {(script: string) => string | undefined}
 */
export function recurrence(script) {
  const first = split(script).find(({ words }) => !words.startsWith("set "));
  return /^call repeat_every \( .* \)$/s.test(first?.words) ? first.tokens.slice(3, -1).map((token) => stringOf(token) ?? token).join(" ") : undefined;
}

/** Begins a statement whose rows the block records. */
export const OUTCOME = "/* weir:outcome */ ";

const RETURNS = /^(select|values|with) |^call (?!(propose|vote) )|^(insert|update|delete|merge) .* returning /s;

/** Validators take rows for a stream only from a routine or in a binary batch, so its INSERT goes into a DO block. */
function asSigned({ text, tokens, words }, streams) {
  let name = 2;
  while (tokens[name + 1] === ".") name += 2;
  if (!words.startsWith("insert into ") || RETURNS.test(words) || !streams.includes(unquoted(tokens[name] ?? ""))) return text;
  let quote = "$$";
  while (text.includes(quote)) quote = `$x${quote.slice(1)}`;
  return `DO ${quote} BEGIN\n${text}\n; END ${quote}`; // it can end in a comment
}

/** @type {(identifier: string) => string} */
export const unquoted = (name) => (name[0] === '"' ? name.slice(1, -1).replaceAll('""', '"') : name.toLowerCase());

/**
 * Returns the statements to sign for a script. They are one transaction, so BEGIN and COMMIT around them are omitted.
 * @param {string} sql
 * @param {string[]} streams the names of all streams
 * @returns {string[]}
 */
export function transaction(sql, streams = []) {
  let all = split(sql);
  if (all.length > 2 && /^(begin|start transaction)$/.test(all[0].words) && /^(commit|end)$/.test(all.at(-1).words)) all = all.slice(1, -1);
  if (all.some(({ words }) => CREDENTIALS.some((pattern) => pattern.test(words)))) {
    throw Object.assign(new Error("A statement with a password or a connector is not signed, because every member would see it."),
      { hint: "Set passwords with weir passwd, and move rows with weir edge or weir export." });
  }
  if (all.length === 1 && RETURNS.test(all[0].words)) return [OUTCOME + all[0].text];
  return all.map((statement) => asSigned(statement, streams));
}
