package detect

import (
	"fmt"
	"slices"
	"strings"

	"weir/stream/value"
	"weir/stream/zone"
)

// Options holds the format properties that the user has specified. Empty fields are detected.
type Options struct {
	Encoding  string   // a WHATWG label: windows-1252, utf-16le, gbk
	Separator string   // one character, or tab
	Decimal   string   // . or ,
	Dates     string   // dmy, mdy or ymd
	Zone      string   // assumed for timestamptz values without a zone: Europe/Berlin
	Ignore    []string // columns of the file to skip
	Null      []string // strings that mean NULL when unquoted
	Unit      []string // units to strip from numbers: €, kWh, %
	EmptyRows string   // skip or null: how to treat a row of only separators
	Header    int      // line number of the header
	NoHeader  bool     // the file has no header, so its fields are matched by position
	// Cells is set for the text of a workbook. Its records are numbered as rows, and omit trailing
	// empty cells.
	Cells bool
}

// location names a line or row for a message.
func (o *Options) location(line int) string {
	if o.Cells {
		return fmt.Sprintf("row %d", line)
	}
	return fmt.Sprintf("line %d", line)
}

// Column is a column of the target relation.
type Column struct {
	Name    string
	Type    value.Type
	NotNull bool
}

// Refusal reports that the format of a file is ambiguous or unsupported. Its message names the flag
// that resolves the problem, if there is one.
type Refusal struct {
	Reason string
	// likely applies the first option that the message suggests. It is nil if there is no suggestion.
	likely func(*Options)
}

// Assume applies the most likely resolution of e and reports whether there is one. It serves only
// to discover further ambiguities; rows must never be loaded with assumed options.
func (o *Options) Assume(e *Refusal) bool {
	if e.likely != nil {
		e.likely(o)
	}
	return e.likely != nil
}

func (e *Refusal) orLikely(answer func(*Options)) *Refusal {
	e.likely = answer
	return e
}

func (e *Refusal) Error() string { return e.Reason }

func refuse(format string, args ...any) *Refusal {
	return &Refusal{Reason: fmt.Sprintf(format, args...)}
}

// Check validates the options.
func (o *Options) Check() error {
	for _, c := range []struct{ flag, given, known string }{
		{"decimal", o.Decimal, ". ,"},
		{"dates", o.Dates, "dmy mdy ymd"},
		{"empty-rows", o.EmptyRows, "skip null"},
	} {
		if c.given != "" && !slices.Contains(strings.Fields(c.known), c.given) {
			return refuse("--%s must be %s, not %q", c.flag,
				strings.Join(strings.Fields(c.known), " or "), c.given)
		}
	}
	if o.Separator != "" && o.Separator != "tab" &&
		(len(o.Separator) != 1 || strings.ContainsAny(o.Separator, "\"\r\n")) {
		return refuse("--separator must be one character or tab, not %q", o.Separator)
	}
	if o.Zone != "" && zone.Find(o.Zone) == nil {
		return refuse("--zone: unknown time zone %q; use a name such as Europe/Berlin", o.Zone)
	}
	if o.Encoding != "" {
		_, err := encodingByName(o.Encoding)
		return err
	}
	return nil
}
