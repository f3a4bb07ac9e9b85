package detect

import (
	"bytes"
	"slices"
	"strings"
)

// This file lays out a file that has no header.

// inferPositional returns the layout of a file for which no relation exists yet. Its columns are
// named after their positions.
func inferPositional(head []byte, opt Options) (*Layout, []string, error) {
	l, err := splitPositional(head, opt, func(int) bool { return true })
	if err != nil {
		return nil, nil, err
	}
	l.Header = headerOf(l.Names, l.Separator)
	var names []string
	for _, f := range l.Fields {
		names = append(names, l.Names[f])
	}
	return l, names, nil
}

// findPositional returns the layout in which the fields fill the columns in order. A column that
// the options ignore gets no field.
func findPositional(head []byte, relation string, cols []Column, opt Options) (*Layout, error) {
	var names []string
	for _, c := range cols {
		if !IsIgnored(opt.Ignore, c.Name) {
			names = append(names, c.Name)
		}
	}
	l, err := splitPositional(head, opt, func(fields int) bool { return fields == len(names) })
	if err != nil {
		return nil, err
	}
	for opt.Cells && len(l.Fields) < len(names) { // a workbook omits empty cells at the end
		l = positionalLayout(l.Separator, l.Width+1, opt)
	}
	if len(l.Fields) != len(names) {
		return nil, refuse("the lines have %d fields to load, but %s has the columns %s: use --ignore "+
			"with a position, such as %s, to skip a field, or with the name of a column that the file "+
			"lacks", len(l.Fields), relation, strings.Join(names, ", "), UnnamedColumn(l.Width-1))
	}
	for i, f := range l.Fields {
		l.Names[f] = names[i]
	}
	l.Header = headerOf(l.Names, l.Separator)
	fields := l.Fields
	l.Fields = slices.Repeat([]int{-1}, len(cols))
	for i, name := range names {
		l.Fields[FindColumn(cols, name)] = fields[i]
	}
	return l, nil
}

// splitPositional chooses the separator. fits reports whether a number of fields suits the
// relation. If none does, the result is the widest layout.
func splitPositional(head []byte, opt Options, fits func(fields int) bool) (*Layout, error) {
	var fitting []*Layout
	var widest, single *Layout
	for _, separator := range separators(head, opt) {
		l := positionalLayout(separator, usualWidth(sampleRecords(head, separator, opt), opt), opt)
		switch {
		case !fits(len(l.Fields)):
		case l.Width > 1:
			fitting = append(fitting, l)
		case single == nil || bytes.IndexByte(head, single.Separator) >= 0: // 0,25 is one field
			single = l
		}
		if widest == nil || l.Width > widest.Width {
			widest = l
		}
	}
	switch {
	case len(fitting) > 1:
		return nil, refuse("both %q and %q split the lines into fields: use --separator",
			fitting[0].Separator, fitting[1].Separator)
	case len(fitting) == 1:
		return fitting[0], nil
	case single != nil:
		return single, nil
	}
	return widest, nil
}

// usualWidth returns the median number of fields, or for a workbook the greatest.
func usualWidth(records []sampledRecord, opt Options) int {
	if len(records) == 0 {
		return 1
	}
	widths := make([]int, len(records))
	for i, r := range records {
		widths[i] = len(r.fields)
	}
	if slices.Sort(widths); opt.Cells {
		return widths[len(widths)-1]
	}
	return widths[len(widths)/2]
}

// positionalLayout returns a layout with a column for each field that is not ignored.
func positionalLayout(separator byte, width int, opt Options) *Layout {
	l := &Layout{Separator: separator, Width: width, Names: FieldNames(make([]string, width))}
	for f, name := range l.Names {
		if IsIgnored(opt.Ignore, name) {
			l.Ignored = append(l.Ignored, f)
		} else {
			l.Fields = append(l.Fields, f)
		}
	}
	return l
}

// headerOf returns a header line with the given names, for a file of bad rows.
func headerOf(names []string, separator byte) string {
	cells := slices.Clone(names)
	for i, name := range names {
		if strings.ContainsAny(name, "\"\r\n"+string(separator)) {
			cells[i] = `"` + strings.ReplaceAll(name, `"`, `""`) + `"`
		}
	}
	return strings.Join(cells, string(separator))
}
