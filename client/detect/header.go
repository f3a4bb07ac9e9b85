package detect

import (
	"bytes"
	"errors"
	"io"
	"slices"
	"strings"

	"weir/stream/value"
)

// InferLayout finds the separator and the header of a file for which no relation exists yet, and
// returns the names of the columns. The header is the first line that differs from data, and whose
// field count matches most of the lines below it.
func InferLayout(head []byte, opt Options) (*Layout, []string, error) {
	if opt.NoHeader {
		return inferPositional(head, opt)
	}
	var best *inferredHeader
	for _, separator := range separators(head, opt) {
		h := inferHeader(head, separator, opt)
		if h != nil && (best == nil || h.Width > best.Width && h.fit*2 >= best.fit) {
			best = h
		}
	}
	if best != nil && best.Width == 1 && opt.Header == 0 && hasFields(head, best.Line, opt) {
		best = nil
	}
	switch {
	case best == nil, best.mayBeRow && best.rival == 0:
		return nil, nil, refuse("the file has no header, or its names cannot be told from values: if " +
			"the first line names the columns and is no row, use --header 1; if it is a row, --header 0")
	case best.rival > 0:
		return nil, nil, refuse("%s may be a title, a row or the header, and %s may be the header or a "+
			"row: use --header %d, or --header %d to leave out the lines above it, or --header 0 if the "+
			"file has no header",
			opt.location(best.rival), opt.location(best.Line), best.rival, best.Line)
	case best.duplicate != "":
		return nil, nil, refuse("%s: column %s appears twice in the header", opt.location(best.Line),
			best.duplicate)
	}
	return &best.Layout, best.names, nil
}

// hasFields reports whether a separator splits most lines from the given one on. The file then
// has several columns, even though no header was found for them.
func hasFields(head []byte, line int, opt Options) bool {
	for _, separator := range separators(head, opt) {
		records := slices.DeleteFunc(sampleRecords(head, separator, opt), func(r sampledRecord) bool {
			return r.line < line
		})
		if len(records) == 1 && len(records[0].fields) > 1 {
			return true
		}
		if len(records) < 2 {
			continue
		}
		// Below a single name, a comma may be a decimal mark, and other characters may be text.
		width, split := len(records[1].fields), 0
		for _, r := range records[1:] {
			if len(r.fields) > 1 && (len(records[0].fields) > 1 ||
				len(r.fields) == width && separator == ',' && family(r.raw) == 0) {
				split++
			}
		}
		if 2*split > len(records)-1 {
			return true
		}
	}
	return false
}

// inferredHeader is the best candidate for the header under one separator.
type inferredHeader struct {
	*header
	names []string
	fit   int // number of records below it whose field count matches
	rival int // an earlier line that may be no title, and would be lost; 0 if there is none

	mayBeRow bool
}

// sampledRecord is a record at the beginning of a file.
type sampledRecord struct {
	fields []Field
	line   int
	raw    string
}

// sampleRecords returns the first records of a file that are not blank.
func sampleRecords(head []byte, separator byte, opt Options) (records []sampledRecord) {
	r := NewRecords(bytes.NewReader(head), separator)
	r.SkipSpace, r.Counted = true, opt.Cells
	for len(records) < 1000 {
		record, err := r.Next()
		if errors.Is(err, io.EOF) {
			break
		}
		if err == nil && filled(record) > 0 {
			records = append(records, sampledRecord{slices.Clone(record), r.Line(), r.Raw()})
		}
	}
	if len(records) > 1 && len(head) >= 1<<16 {
		records = records[:len(records)-1] // the last record may be truncated
	}
	return records
}

// filled counts the fields that have a value.
func filled(record []Field) (n int) {
	for _, f := range record {
		if strings.TrimSpace(f.Text) != "" {
			n++
		}
	}
	return n
}

func inferHeader(head []byte, separator byte, opt Options) *inferredHeader {
	records := sampleRecords(head, separator, opt)
	for i, r := range records {
		if opt.Header > 0 && r.line != opt.Header || opt.Header == 0 && i > MaxAbove {
			continue
		}
		c := candidate{r.fields, records[i+1:]}
		for _, b := range c.below {
			for opt.Cells && len(c.fields) < len(b.fields) { // empty cells at the end of the header
				c.fields = append(c.fields, Field{})
			}
		}
		h := c.read(opt)
		if opt.Header == 0 {
			if h.fit*2 < len(c.below) || !c.isHeader() {
				continue
			}
			h.rival, h.mayBeRow = c.rival(records[:i], opt), c.mayBeRow()
		}
		h.Separator, h.Line, h.Header = separator, r.line, r.raw
		n := strings.Count(r.raw, string(separator))
		h.SkipSpace = !opt.Cells && n > 0 && n == strings.Count(r.raw, string(separator)+" ")
		return h
	}
	return nil
}

// read takes the line as the header. A field without a name is a column only if it has values.
func (c candidate) read(opt Options) *inferredHeader {
	h := &inferredHeader{}
	var cols []Column
	for i, name := range namesOf(c.fields) {
		given := cell(c.fields, i).Text
		if !IsIgnored(opt.Ignore, name) &&
			(given == "" && c.count(i) > 0 || given != "" && !IsIgnored(opt.Ignore, given)) {
			cols = append(cols, Column{Name: name, Type: value.Of(value.Text)})
			h.names = append(h.names, name)
		}
	}
	h.header = readHeader(c.fields, cols, opt.Ignore)
	for _, b := range c.below {
		if opt.Cells || len(b.fields) > 1 == (h.Width > 1) && h.CheckWidth(b.fields) == "" {
			h.fit++
		}
	}
	return h
}

// rival returns the first line above a header that may be no title, or 0 if there is none. A line
// with one value may be a header with empty cells, unless the types below show which line it is.
func (c candidate) rival(above []sampledRecord, opt Options) int {
	onlyText := c.onlyNames() && !c.contrasts()
	for _, r := range above {
		asWide := opt.Cells || len(r.fields) >= len(c.fields)
		if !strings.HasPrefix(r.raw, "sep=") &&
			(filled(r.fields) > 1 || len(c.fields) == 1 || onlyText && asWide) {
			return r.line
		}
	}
	return 0
}
