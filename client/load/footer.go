package load

import (
	"bytes"
	"fmt"
	"math"
	"slices"
	"strings"

	"weir/client/detect"
	"weir/stream/value"
)

// This file finds a total or remarks at the end of a file that parse as rows. A total would double
// every sum.

// totalLabels lists the words that typically label the totals row of a table.
var totalLabels = []string{
	"total", "sum", "summe", "gesamt", "grand total", "subtotal", "saldo", "somme", "totale", "totaal",
	"endsumme", "suma", "totalt", "razem",
}

// totalTolerance is the share by which a total may differ from the sum of rounded numbers.
const totalTolerance = 0.001

// A row can equal the sum of a few others by chance. It counts as a total only if it sums up this
// many numbers, over all columns.
const (
	addendsWithGap = 2 // it has a sum in each number column, and lacks a value that the row above has
	addendsInAll   = 3 // it has a sum in each number column
	addendsInSome  = 5 // other columns have no sum, such as prices
)

// refuseFooter returns an error if the file seems to end with a total or with remarks.
func (f *File) refuseFooter() error {
	if f.config.SkipLast >= 0 || f.json || f.declared != nil || f.good == 0 {
		return nil
	}
	t := f.readTail()
	cause := t.total()
	isTotal := cause != ""
	if !isTotal {
		if !t.endsWithRemarks() {
			return nil
		}
		cause = fmt.Sprintf("the file seems to end with remarks, such as %q", t.remark)
	}
	lines, err := f.footerLines(t, isTotal)
	if err != nil {
		return err
	}
	return &detect.Refusal{Reason: fmt.Sprintf("%s; use --skip-last %d to leave out the end of the "+
		"file, or --skip-last 0 to load it", cause, lines)}
}

// withFooterHint sets bad.Last if the bad rows are at the end of the file, and returns bad.
func (f *File) withFooterHint(bad *BadRows) error {
	if bad.restFrom == 0 || !f.end || f.json || f.declared != nil {
		return bad
	}
	var err error
	if t := f.readTail(); t.rows > 0 && bad.restFrom >= t.end && (t.remark == "" || !t.sparse) {
		if bad.Last, err = f.footerLines(t, t.total() != ""); err != nil {
			return err
		}
	}
	return bad
}

// footerLines returns the --skip-last that leaves out all that follows the last row, and that row
// too if it is a total.
func (f *File) footerLines(t *tail, isTotal bool) (int, error) {
	lines := max(f.config.SkipLast, 0)
	if isTotal {
		lines++
	}
	if f.pendingLine > 0 {
		lines++
	}
	err := f.eachLine(func(begin int64) {
		if begin > t.end {
			lines++
		}
	})
	return lines, err
}

// readTail summarises all valid rows. This takes an extra pass unless OpenFile has them all.
func (f *File) readTail() *tail {
	t := &tail{columns: make([]tailColumn, len(f.schema.Types))}
	for i, c := range f.schema.Relation.Columns {
		t.columns[i].name = c.Name
	}
	if !f.end || f.from.Next > 0 {
		f.readAgain(Resume{}, t.add)
		return t
	}
	for _, c := range f.checked {
		t.add(c)
	}
	return t
}

// tail compares the last row of a file with the others. Remarks do not count as rows.
type tail struct {
	columns []tailColumn
	rows    int
	end     int64  // end offset of the last row
	remark  string // the first remark after the last row
	sparse  bool   // remarks also occur between rows, so they are probably data
}

// tailColumn summarises the values of a column, including the last.
type tailColumn struct {
	name            string
	hasLast, hadOne bool // the last row has a value; the row above it has one

	last, sum       float64
	largest, second float64 // the greatest magnitudes
	nonZero         int

	label  string         // the last value, if it is one of totalLabels
	labels map[string]int // how often each of those occurs
}

func (t *tail) add(c chunk) {
	for row, end := range c.ends {
		if text := remarkIn(c.cols, row); text != nil {
			if t.remark == "" {
				t.remark = string(text)
			}
			continue
		}
		t.sparse = t.sparse || t.remark != "" && t.rows > 0
		t.rows, t.end, t.remark = t.rows+1, end, ""
		for i, col := range c.cols {
			t.columns[i].add(col, row)
		}
	}
}

// remarkIn returns the only value of a row if it is a text of several words, and otherwise nil.
func remarkIn(cols []*value.Vec, row int) (text []byte) {
	for _, col := range cols {
		switch {
		case col.IsNull(row) || col.Type.Kind == value.Text && len(col.Text(row)) == 0:
		case col.Type.Kind != value.Text || text != nil:
			return nil
		default:
			text = col.Text(row)
		}
	}
	if !bytes.ContainsAny(text, " :") {
		return nil
	}
	return text
}

func (c *tailColumn) add(col *value.Vec, row int) {
	c.hadOne, c.hasLast, c.last, c.label = c.hasLast, !col.IsNull(row), 0, ""
	if !c.hasLast {
		return
	}
	switch col.Type.Kind {
	case value.Text:
		c.addText(bytes.Trim(col.Text(row), ": "))
	case value.Int2, value.Int4, value.Int8:
		c.addNumber(float64(col.Ints[row]))
	case value.Numeric:
		c.addNumber(col.Datum(row).D.Float())
	case value.Float4, value.Float8:
		c.addNumber(col.Datum(row).F)
	}
}

func (c *tailColumn) addText(text []byte) {
	at := slices.IndexFunc(totalLabels, func(label string) bool {
		return len(label) == len(text) && strings.EqualFold(label, string(text))
	})
	if at < 0 {
		return
	}
	if c.labels == nil {
		c.labels = map[string]int{}
	}
	c.label = string(text)
	c.labels[c.label]++
}

func (c *tailColumn) addNumber(x float64) {
	if x != 0 {
		c.last, c.sum, c.nonZero = x, c.sum+x, c.nonZero+1
		c.largest, c.second = max(c.largest, math.Abs(x)), max(c.second, min(c.largest, math.Abs(x)))
	}
}

// isSum reports whether the last number is the sum of the others, and larger than each of them.
func (c *tailColumn) isSum() bool {
	size := math.Abs(c.last)
	countsRows := c.nonZero == 3 && c.last == 3 // 1, 2, 3
	return !countsRows && size > c.second && math.Abs(c.sum-2*c.last) <= totalTolerance*size
}

// total says why the last row looks like a total, or returns "".
func (t *tail) total() string {
	if t.sparse && t.remark != "" {
		return ""
	}
	var summed []string
	addends, needed := 0, addendsInAll
	for _, c := range t.columns {
		switch {
		case c.label != "" && c.labels[c.label] == 1 && t.rows > 2:
			return fmt.Sprintf("the last row begins like a total: column %s has %q", c.name, c.label)
		case c.isSum():
			summed, addends = append(summed, c.name), addends+c.nonZero-1
		case c.last != 0:
			needed = addendsInSome
		case c.hadOne && !c.hasLast && needed == addendsInAll:
			needed = addendsWithGap
		}
	}
	if addends < needed {
		return ""
	}
	return "the last row looks like a total: it has the sum of all others in " +
		strings.Join(summed, ", ")
}

// endsWithRemarks reports whether remarks follow rows that have several values.
func (t *tail) endsWithRemarks() bool {
	values := 0
	for _, c := range t.columns {
		if c.hasLast {
			values++
		}
	}
	return t.remark != "" && !t.sparse && t.rows > 1 && values > 1
}
