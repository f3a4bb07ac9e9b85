package statement

import (
	"strings"

	"weir/app/tx"
	"weir/internal/txt"
	"weir/stream/sql/parse"
)

// RevokesUsage reports whether a statement revokes USAGE on a schema, also in the script that it
// proposes or the routine that it runs or defines. That has no effect without feature.SchemaUsage.
func RevokesUsage(text string) bool {
	// This spares most statements the lexer.
	if !strings.Contains(txt.ToLower(text), "revoke") {
		return false
	}
	tokens, _ := parse.Tokens(text) // binding reports the error
	var revoke, usage, hasCode bool
	for i, t := range tokens {
		switch {
		case t.Kind == parse.String && hasCode && RevokesUsage(t.Text):
			return true
		case t.Kind != parse.Word:
		case t.Text == "revoke":
			revoke, usage = true, false
		case t.Text == "usage", t.Text == "all":
			usage = true
		case t.Text == "on":
			if revoke && usage && i+2 < len(tokens) && tokens[i+1].Text == "schema" &&
				tokens[i+2].Text != "." {
				return true
			}
			revoke = false
		case t.Text == "propose", t.Text == "do" && i == 0, t.Text == "function", t.Text == "procedure":
			hasCode = true
		}
	}
	return false
}

// UsageNeedsUpgrade returns the refusal of a statement for which RevokesUsage holds.
func UsageNeedsUpgrade() *tx.Reject {
	rej := tx.RejectSQL("0A000", "revoking USAGE on a schema needs protocol version 5")
	rej.Hint = "Revoke CREATE on the schema and the privileges on its objects, or run weir upgrade."
	return rej
}
