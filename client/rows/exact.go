package rows

import (
	"fmt"

	"weir/client/detect"
	"weir/stream/value"
)

// checkValue completes the parsing of text, which gave d or failed for the given reason. It returns
// why the value is invalid, or "". A value that its column rounds is invalid unless round is set.
func checkValue(p *detect.Parser, round bool, text string, d value.Datum, reason string) string {
	switch rounded := p.Rounded(); {
	case reason != "" && detect.MayMeanNull(text):
		return fmt.Sprintf("%s; if that means no value, use --null %q", reason, text)
	case reason == "" && rounded && !round && !p.Learn:
		return fmt.Sprintf("%q would be rounded to %s: change the column's type, or use --round",
			text, value.Format(d))
	}
	return reason
}
