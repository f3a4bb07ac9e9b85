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
		return wouldRound(text, d) + ": change the column's type, or use --round"
	}
	return reason
}

func wouldRound(text string, d value.Datum) string {
	return fmt.Sprintf("%q would be rounded to %s", text, value.Format(d))
}

// Option changes how a Source reads values.
type Option int

// Round lets columns round values, as in SQL. Without it, such a value is an *InputError.
const Round Option = 1

// parseLiteral parses a value in SQL syntax.
func parseLiteral(text string, t value.Type, round bool) (value.Datum, *value.Error) {
	d, err := value.ParseLossless(text, t)
	if err == nil && !round && detect.Rounds(text, t, d) {
		err = value.Errorf(value.StateBadText, "%s: change the column's type, or pass client.Round",
			wouldRound(text, d))
	}
	return d, err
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
