package load

import (
	"slices"
	"strings"

	"weir/client/detect"
	"weir/stream/value"
)

// totalLabels lists the words that typically label the totals row of a table.
var totalLabels = []string{
	"total", "sum", "summe", "gesamt", "grand total", "subtotal", "saldo", "somme", "totale", "totaal",
	"endsumme", "suma", "totalt", "razem",
}

// refuseTotalRow returns an error if the last row looks like a total, since loading it would double
// the sums.
func (f *File) refuseTotalRow() error {
	if f.config.SkipLast >= 0 || f.json || f.declared != nil || f.config.Follow || !f.end ||
		f.good < 3 || len(f.checked) == 0 {
		return nil
	}
	last := f.checked[len(f.checked)-1]
	row := len(last.ends) - 1
	for i, c := range last.cols {
		if c.Type.Kind != value.Text || c.IsNull(row) {
			continue
		}
		text := string(c.Text(row))
		first := strings.ToLower(strings.TrimRight(strings.TrimSpace(text), ": "))
		if slices.Contains(totalLabels, first) && !f.isCommon(i, text) {
			return &detect.Refusal{Reason: "the last row begins like a total: column " +
				f.schema.Relation.Columns[i].Name + " has \"" + text + "\"; use --skip-last 1 to leave it " +
				"out, or --skip-last 0 to load it"}
		}
	}
	return nil
}

// isCommon reports whether text also occurs in the column before the last row.
func (f *File) isCommon(column int, text string) bool {
	for n, p := range f.checked {
		c := p.cols[column]
		rows := c.Len()
		if n == len(f.checked)-1 {
			rows--
		}
		for i := range rows {
			if !c.IsNull(i) && string(c.Text(i)) == text {
				return true
			}
		}
	}
	return false
}
