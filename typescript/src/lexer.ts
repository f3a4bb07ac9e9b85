// Divides SQL into tokens, as far as the client needs to tell code from strings and comments.

export interface Token {
  /** In lower case. Of a string, it is only the opening quote. */
  text: string;
  start: number;
  end: number;
}

/** Matches the start of a token of PostgreSQL's lexer, or a name in Flink's backticks. */
const pattern = [
  String.raw`--[^\n\r]*`,
  String.raw`/\*`,
  "[eE]?'",
  '"[^"]*"?',
  '`[^`"]*`',
  String.raw`\$(?:[A-Za-z_\x80-\uffff][\w\x80-\uffff]*)?\$`,
  String.raw`\$\d+`,
  String.raw`[A-Za-z_\x80-\uffff][\w$\x80-\uffff]*`,
  String.raw`\d+`,
  String.raw`\S`,
].join("|");

/** Returns the end of a block comment, which may contain others. */
function commentEnd(sql: string, from: number): number {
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
  if (!/^\$.*\$$/.test(text)) return end;
  const closing = sql.indexOf(text, end);
  return closing < 0 ? sql.length : closing + text.length;
}

/** Returns the tokens of a text. Of comments it keeps only one that is not closed. */
export function tokenize(sql: string): Token[] {
  const tokens: Token[] = [];
  const next = new RegExp(pattern, "g");
  for (let match; (match = next.exec(sql));) {
    const end = tokenEnd(sql, match[0], next.lastIndex);
    next.lastIndex = Math.min(end, sql.length);
    if (/^(--|\/\*)/.test(match[0]) && end <= sql.length) continue;
    tokens.push({ text: match[0].toLowerCase(), start: match.index, end: next.lastIndex });
  }
  return tokens;
}
