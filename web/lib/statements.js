// Divides a script into the statements of a transaction. The lexer follows typescript/src/lexer.ts.

const START = [/--[^\n\r]*/, /\/\*/, /[eE]?'/, /"[^"]*"?/, /`[^`"]*`/, /\$(?:[A-Za-z_\x80-\uffff][\w\x80-\uffff]*)?\$/,
  /[A-Za-z_\x80-\uffff][\w$\x80-\uffff]*/, /\S/].map((part) => part.source).join("|");
const WRITE = /^(insert|update|delete|merge|truncate|erase|create|alter|drop|comment|grant|revoke|reassign|refresh|call|begin|start|commit|end)\b/;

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
 * @returns {{text: string, words: string}[]} each statement, and its tokens in lower case, separated by spaces
 */
function split(sql) {
  const out = [], next = new RegExp(START, "g");
  let from = 0, tokens = [], depth = 0; // of BEGIN ATOMIC, and of CASE within it
  const close = (end) => {
    if (tokens.length) out.push({ text: sql.slice(from, end).trim(), words: tokens.join(" ").toLowerCase() });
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

/** Whether all statements of a script write. A single one that begins with WITH counts as a query, since only a node can tell. */
export function writes(sql) {
  const all = split(sql).map(({ words }) => words);
  return all.length > 0 && all.every((words) => WRITE.test(words) || (all.length > 1 && words.startsWith("with ")));
}

const LOSES = /^(update|delete|merge|truncate|erase|drop|reassign|call|do) |^(with|insert) .* (update|delete) |^alter .* (drop|type|owner) /s;

/**
 * Whether a statement can lose rows or rights. What a procedure does is not known here.
 * @type {(sql: string) => boolean}
 */
export const irreversible = (sql) => split(sql).some(({ words }) => LOSES.test(words) && !words.startsWith("call propose "));

/** Validators refuse these statements too, but only once their passwords are in a block. */
const CREDENTIALS = [
  /^create (temporary )?(sink|catalog|connection|secret|subscription|user mapping) /,
  /^create (temporary )?(table|source|stream) .* with \(.* ['"]?connector['"]? =/s,
  /^(create|alter) (role|user|group) .* password (e?'|\$)/s,
];

/**
 * Returns the statements to sign for a script. They are one transaction, so BEGIN and COMMIT around them are omitted.
 * @type {(sql: string) => string[]}
 */
export function transaction(sql) {
  let all = split(sql);
  if (all.length > 2 && /^(begin|start transaction)$/.test(all[0].words) && /^(commit|end)$/.test(all.at(-1).words)) all = all.slice(1, -1);
  if (all.some(({ words }) => CREDENTIALS.some((pattern) => pattern.test(words)))) {
    throw Object.assign(new Error("A statement with a password or a connector is not signed, because every member would see it."),
      { hint: "Set passwords with weir passwd, and move rows with weir edge or weir export." });
  }
  return all.map((statement) => statement.text);
}
