package rows

import (
	"fmt"

	"weir/client/detect"
	"weir/stream/value"
)

// Rounding collects the values that a reader has rounded to fit their columns.
type Rounding struct {
	// Refuse makes a row with such a value invalid.
	Refuse bool
	// Last lists the values that have been rounded since the caller emptied it.
	Last []RoundedValue
}

// RoundedValue is a value of a file that differs from the one that its column stores.
type RoundedValue struct {
	Column int
	Text   string
	Stored value.Datum
}

// check completes the parsing of text, which gave d or failed for the given reason. It returns why
// the value is invalid, or "". r may be nil.
func (r *Rounding) check(
	p *detect.Parser, column int, text string, d value.Datum, reason string,
) string {
	switch rounded := p.Rounded(); {
	case reason != "" && detect.MayMeanNull(text):
		return fmt.Sprintf("%s; if that means no value, use --null %q", reason, text)
	case reason != "" || !rounded || r == nil:
		return reason
	case r.Refuse && !p.Learn:
		return fmt.Sprintf("%q would be rounded to %s", text, value.Format(d))
	}
	r.Last = append(r.Last, RoundedValue{column, text, d})
	return ""
}
