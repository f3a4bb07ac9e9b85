package deparse

import "strings"

// Query returns the query of a CREATE VIEW statement, which is the text after AS.
func Query(statement string) string {
	inQuotes, depth := byte(0), 0
	for i := 0; i < len(statement); i++ {
		switch c := statement[i]; {
		case inQuotes != 0:
			if c == inQuotes {
				inQuotes = 0
			}
		case c == '\'' || c == '"':
			inQuotes = c
		case c == '(':
			depth++
		case c == ')':
			depth--
		case depth == 0 && strings.HasPrefix(statement[i:], " AS "):
			return statement[i+len(" AS "):]
		}
	}
	return statement
}
