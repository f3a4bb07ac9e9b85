package sqldiff

import (
	"cmp"
	"io/fs"
	"regexp"
	"strings"
)

var (
	psqlToken = regexp.MustCompile(`(?s)^(?:--[^\n]*|/\*.*?\*/|[eE]'(?:[^'\\]|\\.|'')*'|'[^']*'|` +
		`"[^"]*"|\$\w*\$|\\[^\n]*|\w+|.)`)
	copyFrom   = regexp.MustCompile(`(?is)^copy.*from\s+(stdin|:'filename')`)
	nextQuery  = regexp.MustCompile(`(?im)^(copy|select|create|drop) `)
	nameColumn = regexp.MustCompile(`(?i)(\w\s+)name(\s*[,)\[])`)
)

// readPsqlScript returns the statements of a regression script, with the data of COPY. It skips the
// commands of psql, and gives columns of type name the type text.
func readPsqlScript(suite fs.FS, path string) (out []request, err error) {
	content, err := fs.ReadFile(suite, path)
	sql, file := "", ""
	for rest := string(content); rest != "" && err == nil; {
		token := nextToken(rest)
		switch rest = rest[len(token):]; {
		case strings.HasPrefix(token, `\set filename :abs_srcdir '/`):
			file = strings.Split(token, "'")[1][1:]
		case strings.HasPrefix(token, `\g`):
			sql = ""
		case token[0] == '\\', strings.HasPrefix(token, "--"), sql == "" && token[0] <= ' ':
		case token != ";":
			sql += token
		case strings.HasSuffix(copyFrom.FindString(sql), "'"):
			content, err = fs.ReadFile(suite, file)
			sql = strings.Replace(sql, ":'filename'", "stdin", 1)
			out, sql = append(out, request{sql: sql, data: string(content)}), ""
		case copyFrom.MatchString(sql):
			// A COPY that is expected to fail has no data.
			if data, after, ok := strings.Cut(rest, "\n\\."); ok && !nextQuery.MatchString(data) {
				_, data, _ = strings.Cut(data+"\n", "\n")
				out, rest = append(out, request{sql: sql, data: cmp.Or(data, "\\.\n")}), after
			}
			sql = ""
		case sql != "":
			if strings.HasPrefix(strings.ToLower(sql), "create t") {
				sql = nameColumn.ReplaceAllString(sql, "${1}text$2")
			}
			out, sql = append(out, request{sql: sql}), ""
		}
	}
	return out, err
}

// nextToken returns the first token of a text, which must not be empty.
func nextToken(text string) string {
	token := psqlToken.FindString(text)
	if len(token) > 1 && token[0] == '$' {
		if n := strings.Index(text[len(token):], token); n >= 0 {
			return text[:n+2*len(token)]
		}
	}
	return token
}
