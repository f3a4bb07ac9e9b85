package detect

import (
	"bytes"
	"errors"
	"io"
	"slices"
	"strconv"
	"strings"
)

// MaxAbove is the maximum number of records that may precede the header.
const MaxAbove = 50

// Layout describes the dialect and the header of a CSV file.
type Layout struct {
	Separator byte
	SkipSpace bool   // a space follows each separator
	Line      int    // line number of the header, or 0 if the file has none
	Header    string // the header line, verbatim
	Fields    []int  // field index of each column, or -1 if the file lacks it
	Width     int    // number of fields in the header
	Ignored   []int  // indexes of the skipped fields, named or not
	Declared  bool   // the names come from the file's schema, so every record is a row
	// Names has the name of each field; see FieldNames.
	Names []string
	// Repeated lists the names that the header has more than once.
	Repeated []string
	unnamed  []int // the subset of Ignored that must be empty, because it has no name or column
}

// IsIgnored reports whether name is in the list of columns to ignore.
func IsIgnored(ignore []string, name string) bool {
	return slices.ContainsFunc(ignore, func(l string) bool { return Fold(l) == Fold(name) })
}

// header is a record that is a candidate for the header.
type header struct {
	Layout
	named     int
	unknown   []string
	duplicate string
}

func namesOf(record []Field) []string {
	cells := make([]string, len(record))
	for i, f := range record {
		cells[i] = f.Text
	}
	return FieldNames(cells)
}

// padHeader appends the empty cells that a workbook omits, as far as columns are named after them.
func padHeader(record []Field, cols []Column, ignore []string) []Field {
	names := slices.Clone(ignore)
	for _, c := range cols {
		names = append(names, c.Name)
	}
	for _, name := range names {
		digits, ok := strings.CutPrefix(name, "column_")
		if n, err := strconv.ParseUint(digits, 10, 14); ok && err == nil && int(n) > len(record) {
			record = append(slices.Clip(record), make([]Field, int(n)-len(record))...)
		}
	}
	return record
}

func readHeader(record []Field, cols []Column, ignore []string) *header {
	h := &header{Layout: Layout{
		Fields: slices.Repeat([]int{-1}, len(cols)), Width: len(record), Names: namesOf(record),
	}}
	var others []int // fields that match no column name
	for f, name := range h.Names {
		given, c := strings.TrimSpace(record[f].Text), matchColumn(cols, name, Fold)
		if given != "" && given != name {
			h.Repeated = append(h.Repeated, given)
		}
		switch {
		case IsIgnored(ignore, name) || given != "" && IsIgnored(ignore, given):
			h.Ignored = append(h.Ignored, f)
		case given == "" && c < 0:
			h.Ignored, h.unnamed = append(h.Ignored, f), append(h.unnamed, f)
		case given == "": // it does not show that the line is the header
			h.Fields[c] = f
		case c < 0:
			others = append(others, f)
		case h.Fields[c] >= 0:
			h.duplicate = name
		default:
			h.Fields[c] = f
			h.named++
		}
	}
	for _, f := range others {
		name := h.Names[f]
		if c := matchColumn(cols, name, letters); c >= 0 && h.Fields[c] < 0 {
			h.Fields[c] = f
			h.named++
		} else {
			h.unknown = append(h.unknown, name)
		}
	}
	return h
}

// separators returns the candidate separators of a file.
func separators(head []byte, opt Options) []byte {
	switch {
	case opt.Cells:
		return []byte(",")
	case opt.Separator == "tab":
		return []byte("\t")
	case opt.Separator != "":
		return []byte(opt.Separator)
	case bytes.HasPrefix(head, []byte("sep=")) && len(head) > 4: // Excel's separator declaration
		return head[4:5]
	}
	return []byte(",;\t|")
}

// FindLayout finds the separator and the header in the beginning of a file. The header is the first
// of the lines that name the most columns.
func FindLayout(head []byte, relation string, cols []Column, opt Options) (*Layout, error) {
	if opt.NoHeader {
		return findPositional(head, relation, cols, opt)
	}
	best := &header{}
	for _, separator := range separators(head, opt) {
		r := NewRecords(bytes.NewReader(head), separator)
		r.SkipSpace, r.Counted = true, opt.Cells
		for range max(MaxAbove+1, opt.Header) {
			record, err := r.Next()
			if errors.Is(err, io.EOF) {
				break
			}
			if err != nil || opt.Header > 0 && r.Line() != opt.Header {
				continue
			}
			if opt.Cells {
				record = padHeader(record, cols, opt.Ignore)
			}
			h := readHeader(record, cols, opt.Ignore)
			if h.named > best.named || h.named == best.named && h.named > 0 &&
				(len(h.unknown) < len(best.unknown) || h.Width == 1 && best.Width == 1 &&
					bytes.IndexByte(head, best.Separator) >= 0) { // 0,25 is one field
				best = h
				best.Separator, best.Line = separator, r.Line()
				best.Header = strings.Clone(r.Raw())
				best.SkipSpace = !opt.Cells && spaced(r, separator)
			}
		}
	}
	if line := best.rowAbove(head, opt); line > 0 {
		return nil, refuse("%s may be a row, but the header is %s: use --header %d to leave out the "+
			"lines above it", opt.location(line), opt.location(best.Line), best.Line).
			orLikely(func(o *Options) { o.Header = best.Line })
	}
	return best.validate(relation, cols)
}

// rowAbove returns the first line above a detected header that has values in most columns, or 0.
func (h *header) rowAbove(head []byte, opt Options) int {
	if opt.Header > 0 || h.Line <= 1 {
		return 0
	}
	for _, r := range sampleRecords(head, h.Separator, opt) {
		if n := filled(r.fields); r.line < h.Line && n > 1 && 2*n > h.Width {
			return r.line
		}
	}
	return 0
}

// DeclaredLayout returns the layout of a file whose schema names its columns. line is the header
// for a file of bad rows.
func DeclaredLayout(
	names []string, line, relation string, cols []Column, opt Options,
) (*Layout, error) {
	record := make([]Field, len(names))
	for i, name := range names {
		record[i].Text = name
	}
	h := readHeader(record, cols, opt.Ignore)
	h.Separator, h.Line, h.Header, h.Declared = ',', 1, line, true
	return h.validate(relation, cols)
}

// spaced reports whether a space follows each separator in the current record and in the next one.
func spaced(r *Records, separator byte) bool {
	each := func() bool {
		n := strings.Count(r.Raw(), string(separator))
		return n > 0 && strings.Count(r.Raw(), string(separator)+" ") == n
	}
	if !each() {
		return false
	}
	again := *r
	again.buf, again.fields = bytes.Clone(r.buf), nil
	if _, err := again.Next(); errors.Is(err, io.EOF) {
		return true
	}
	r = &again
	return each() || strings.Contains(r.Raw(), string(separator)+" \"")
}

func (h *header) validate(relation string, cols []Column) (*Layout, error) {
	names := make([]string, len(cols))
	for i, c := range cols {
		names[i] = c.Name
	}
	has := relation + " has " + strings.Join(names, ", ")
	line := "line " + strconv.Itoa(h.Line) + ": "
	switch {
	case h.named == 0:
		return nil, refuse("the file has no header with names of columns; %s. To fill them in this "+
			"order from a file without a header, use --header 0", has)
	case h.duplicate != "":
		return nil, refuse("%scolumn %s appears twice in the header", line, h.duplicate)
	case len(h.unknown) > 0:
		if len(h.Repeated) > 0 {
			line += "column " + h.Repeated[0] + " appears twice in the header, and "
		}
		return nil, refuse(
			"%s%s has no column %s; %s. To skip unknown columns, use --ignore %q", line, relation,
			strings.Join(h.unknown, ", "), has, strings.Join(h.unknown, ",")).
			orLikely(func(o *Options) { o.Ignore = slices.Concat(o.Ignore, h.unknown) })
	}
	for i, f := range h.Fields {
		if f < 0 && cols[i].NotNull {
			return nil, refuse("%scolumn %s is NOT NULL, but missing from the header", line,
				cols[i].Name)
		}
	}
	return &h.Layout, nil
}

// CheckWidth returns a description of the problem if a record has the wrong number of fields, and
// "" otherwise. It ignores trailing empty fields, which spreadsheets write.
func (l *Layout) CheckWidth(record []Field) string {
	if len(record) == l.Width && l.unnamed == nil {
		return ""
	}
	for _, f := range l.unnamed {
		if f < len(record) && record[f].Text != "" {
			return "field " + strconv.Itoa(f+1) + " has a value, but no name in the header: " +
				"to leave it out, use --ignore " + l.Names[f]
		}
	}
	n := len(record)
	for n > l.Width && record[n-1].Text == "" {
		n--
	}
	least := l.Width
	for i := len(l.unnamed) - 1; i >= 0 && l.unnamed[i] == least-1; i-- {
		least--
	}
	if n > l.Width || n < least {
		return "wrong number of fields: got " + strconv.Itoa(len(record)) + ", expected " +
			strconv.Itoa(l.Width)
	}
	return ""
}

// Notes describes how the detected layout differs from plain CSV.
func (l *Layout) Notes(typed bool) (notes []string) {
	if name := map[byte]string{';': "semicolons", '\t': "tabs", ',': ""}[l.Separator]; name != "" {
		notes = append(notes, name+" between fields")
	} else if l.Separator != ',' {
		notes = append(notes, string(l.Separator)+" between fields")
	}
	if l.Line > 1 {
		line := "line "
		if typed {
			line = "row "
		}
		notes = append(notes, "the header is "+line+strconv.Itoa(l.Line))
	}
	return notes
}
