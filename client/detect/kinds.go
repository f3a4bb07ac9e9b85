package detect

import (
	"bytes"
	"errors"
	"io"
	"strings"

	"weir/stream/value"
)

// Kinds is the set of types as which a field can be parsed. The set of a column is the intersection
// over its fields.
type Kinds uint8

// The types, narrowest first.
const (
	IsBool Kinds = 1 << iota
	IsInt
	IsNumber
	IsDate
	IsTimestamp
	IsTimestampTZ
	// AnyKind is the set of a column that has no values.
	AnyKind = IsBool | IsInt | IsNumber | IsDate | IsTimestamp | IsTimestampTZ
)

// Type returns the narrowest type that can hold all values.
func (k Kinds) Type() value.Type {
	if k == AnyKind { // no value
		return value.Of(value.Text)
	}
	for _, t := range []struct {
		is   Kinds
		kind value.Kind
	}{
		{IsBool, value.Bool},
		{IsInt, value.Int8},
		{IsNumber, value.Numeric},
		{IsDate, value.Date},
		{IsTimestamp, value.Timestamp},
		{IsTimestampTZ, value.TimestampTZ},
	} {
		if k&t.is != 0 {
			return value.Of(t.kind)
		}
	}
	return value.Of(value.Text)
}

// KindsOf returns the types as which a field can be parsed. Digits with leading zeros count as
// text, because they are typically postcodes or article numbers.
func KindsOf(text string) Kinds {
	text = strings.TrimSpace(text)
	switch strings.ToLower(text) {
	case "true", "false", "wahr", "falsch", "vrai", "faux":
		return IsBool
	case "":
		return 0
	}
	last := rune(text[len(text)-1])
	if strings.IndexAny(text, "0123456789-+(\u2212") != 0 ||
		last >= 'A' && !strings.ContainsRune("ZMm", last) {
		return 0
	}
	if kinds := numberKinds(text); kinds != 0 {
		return kinds
	}
	return dateKinds(text)
}

func numberKinds(text string) Kinds {
	r := &Parser{}
	bare := r.bare(text)
	for _, mark := range []byte(".,") {
		plain, ok := plainNumber(bare, mark)
		if !ok {
			continue
		}
		digits := strings.TrimLeft(plain, "+-")
		integer, fraction, _ := strings.Cut(digits, ".")
		if integer == "" || integer[0] == '0' && integer != "0" ||
			len(integer)+len(fraction) > value.MaxPrecision ||
			strings.Trim(integer+fraction, "0123456789") != "" {
			return 0
		}
		if _, ok := plainInt(text); ok {
			return IsInt | IsNumber
		}
		return IsNumber
	}
	return 0
}

func dateKinds(text string) Kinds {
	for _, order := range []string{"dmy", "mdy", "ymd"} {
		r := &Parser{}
		r.dates.answer = order
		if strings.Count(text, "-")+strings.Count(text, ".")+strings.Count(text, "/") < 2 {
			return 0
		}
		if hasZone(text) {
			if _, reason := r.parseDate(text, value.Of(value.TimestampTZ)); reason == "" {
				return IsTimestampTZ
			}
			continue
		}
		if _, reason := r.parseDate(text, value.Of(value.Timestamp)); reason == "" {
			if strings.ContainsAny(text, ":") {
				return IsTimestamp
			}
			return IsDate | IsTimestamp
		}
	}
	return 0
}

// InferLayout finds the separator and the header of a file for which no relation exists yet. The
// header is the first line that consists of names and whose field count matches most of the lines
// below it.
func InferLayout(head []byte, opt Options) (*Layout, []string, error) {
	var best *header
	var names []string
	bestFit := 0
	for _, separator := range separators(head, opt) {
		h, found, fit := inferHeader(head, separator, opt)
		if h != nil && (best == nil || h.Width > best.Width && fit*2 >= bestFit) {
			best, names, bestFit = h, found, fit
		}
	}
	if best == nil {
		return nil, nil, refuse("the file has no header: its first line must name the columns")
	}
	return &best.Layout, names, nil
}

// inferHeader finds the header for one separator. It also returns the column names and the number
// of records whose field count matches.
func inferHeader(head []byte, separator byte, opt Options) (*header, []string, int) {
	var records [][]Field
	var lines []int
	var raws []string
	r := NewRecords(bytes.NewReader(head), separator)
	r.SkipSpace = true
	for len(records) < 1000 {
		record, err := r.Next()
		if errors.Is(err, io.EOF) {
			break
		}
		if err != nil {
			continue
		}
		records = append(records, append([]Field(nil), record...))
		lines, raws = append(lines, r.Line()), append(raws, r.Raw())
	}
	if len(records) > 1 && len(head) >= 1<<16 {
		records = records[:len(records)-1] // the last record may be truncated
	}
	for i, record := range records[:min(len(records), MaxAbove+1)] {
		names := namesOf(record)
		if names == nil {
			continue
		}
		var cols []Column
		for _, n := range names {
			if n != "" && !IsIgnored(opt.Ignore, n) {
				cols = append(cols, Column{Name: n, Type: value.Of(value.Text)})
			}
		}
		h := readHeader(record, cols, opt.Ignore)
		fit := 0
		for _, below := range records[i+1:] {
			if len(below) > 1 == (len(record) > 1) && h.CheckWidth(below) == "" {
				fit++
			}
		}
		if below := len(records) - i - 1; fit*2 < below || below > 0 && fit == 0 {
			continue
		}
		h.Separator, h.Line, h.Header = separator, lines[i], raws[i]
		h.SkipSpace = strings.Count(raws[i], string(separator)) > 0 &&
			strings.Count(raws[i], string(separator)) == strings.Count(raws[i], string(separator)+" ")
		out := make([]string, len(cols))
		for i, c := range cols {
			out[i] = c.Name
		}
		return h, out, fit
	}
	return nil, nil, 0
}

// namesOf returns the fields of a record as column names, or nil if they cannot be a header.
func namesOf(record []Field) []string {
	names := make([]string, len(record))
	seen := map[string]bool{}
	for i, f := range record {
		names[i] = strings.TrimSpace(f.Text)
		if names[i] == "" {
			continue
		}
		if k := KindsOf(names[i]); k != 0 || seen[Fold(names[i])] || len(names[i]) > 200 {
			return nil
		}
		seen[Fold(names[i])] = true
	}
	if len(seen) == 0 || len(seen) < (len(record)+1)/2 {
		return nil
	}
	return names
}
