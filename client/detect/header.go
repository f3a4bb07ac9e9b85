package detect

import (
	"bytes"
	"errors"
	"io"
	"slices"
	"strings"

	"weir/stream/value"
)

// InferLayout finds the separator and the header of a file for which no relation exists yet. The
// header is the first line that consists of names and whose field count matches most of the lines
// below it.
func InferLayout(head []byte, opt Options) (*Layout, []string, error) {
	var best *inferredHeader
	for _, separator := range separators(head, opt) {
		h := inferHeader(head, separator, opt)
		if h != nil && (best == nil || h.Width > best.Width && h.fit*2 >= best.fit) {
			best = h
		}
	}
	switch {
	case best == nil:
		return nil, nil, refuse("the file has no header: its first line must name the columns. If " +
			"some names are numbers or dates, give the line of the header, as in --header 1")
	case best.rival > 0:
		return nil, nil, refuse("%s does not look like a header, because its names are repeated, "+
			"missing, or numbers or dates; %s does, but it may be data: use --header %d or --header %d",
			opt.location(best.rival), opt.location(best.Line), best.rival, best.Line)
	case best.duplicate != "":
		return nil, nil, refuse("%s: column %s appears twice in the header", opt.location(best.Line),
			best.duplicate)
	}
	return &best.Layout, best.names, nil
}

// inferredHeader is the best candidate for the header under one separator.
type inferredHeader struct {
	*header
	names []string
	fit   int // number of records below it whose field count matches
	rival int // an earlier line with as many values, which would be lost; 0 if there is none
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
		if opt.Header > 0 && r.line != opt.Header ||
			opt.Header == 0 && (i > MaxAbove || !areNames(r.fields)) {
			continue
		}
		h := &inferredHeader{}
		var cols []Column
		for _, f := range r.fields {
			if name := strings.TrimSpace(f.Text); name != "" && !IsIgnored(opt.Ignore, name) {
				cols = append(cols, Column{Name: name, Type: value.Of(value.Text)})
				h.names = append(h.names, name)
			}
		}
		h.header = readHeader(r.fields, cols, opt.Ignore)
		below := records[i+1:]
		for _, b := range below {
			for opt.Cells && len(b.fields) < h.Width { // empty cells at the end of a row
				b.fields = append(b.fields, Field{})
			}
			if len(b.fields) > 1 == (h.Width > 1) && h.CheckWidth(b.fields) == "" {
				h.fit++
			}
		}
		if opt.Header == 0 {
			if h.fit*2 < len(below) {
				continue
			}
			h.rival = rivalOf(r, records[:i])
		}
		h.Separator, h.Line, h.Header = separator, r.line, r.raw
		n := strings.Count(r.raw, string(separator))
		h.SkipSpace = !opt.Cells && n > 0 && n == strings.Count(r.raw, string(separator)+" ")
		return h
	}
	return nil
}

// rivalOf returns the first line above a header that has as many values as the header, and so is
// no title. It returns 0 if there is none.
func rivalOf(header sampledRecord, above []sampledRecord) int {
	for _, r := range above {
		if filled(r.fields) >= filled(header.fields) {
			return r.line
		}
	}
	return 0
}

// areNames reports whether the fields of a record look like column names.
func areNames(record []Field) bool {
	seen, parser := map[string]bool{}, &Parser{}
	for _, f := range record {
		name := strings.TrimSpace(f.Text)
		if name == "" {
			continue
		}
		if parser.KindsOf(name) != 0 || seen[Fold(name)] || len(name) > 200 {
			return false
		}
		seen[Fold(name)] = true
	}
	return len(seen) >= (len(record)+1)/2
}
