package rows

import (
	"fmt"
	"slices"
	"strings"

	"weir/client/detect"
	"weir/stream/value"
)

// checkValue completes the parsing of text, which gave d or failed for the given reason. It returns
// why the value is invalid, or "". A value that its column rounds is invalid unless round is set.
func checkValue(p *detect.Parser, round bool, text string, d value.Datum, reason string) string {
	switch rounded := p.Rounded(); {
	case reason != "" && detect.MayMeanNull(text):
		return reason + "; " + detect.NullHint(text)
	case reason == "" && rounded && !round && !p.Learn:
		return fmt.Sprintf("%q would be rounded to %s: change the column's type, or use --round",
			text, value.Format(d))
	}
	return reason
}

// keepsSpaces reports whether spaces around a value of type t belong to it.
func keepsSpaces(t value.Type) bool { return t.Kind == value.Text || t.Kind == value.Bytea }

// isBlank reports whether text is only padding, which means NULL.
func isBlank(text string, t value.Type) bool {
	return !keepsSpaces(t) && strings.TrimSpace(text) == ""
}

// isNullText reports whether text is one of the strings that mean NULL, with or without padding.
func isNullText(null []string, text string, t value.Type) bool {
	return slices.Contains(null, text) ||
		!keepsSpaces(t) && slices.Contains(null, strings.TrimSpace(text))
}
