package load

import (
	"cmp"
	"encoding/xml"
	"errors"
	"fmt"
	"io"
	"slices"
	"strconv"
	"strings"
	"time"

	"weir/stream/value"
)

// This file reads the cells of Excel workbooks (.xlsx, .xlsm), and formats them as the text by
// which a sheet is recognised:
//
//	"at","meter","kwh"
//	2026-01-31 08:00:00,"m1",0.25
//
// Every row of a sheet becomes a record, even an empty one, so that record numbers equal row
// numbers. Strings are quoted. Typed values are not: numbers, dates (recognised by the cell
// format), true and false, errors such as #N/A, and #FORMULA for a formula without a stored value.
// A cell that is merged across several rows is repeated in each of them.
//
// A given sheet must produce the same text in every release, because loaded files are recognised by
// their text.
//
// The reader is hand-written because a load must not lose data silently. The row iterator of
// xuri/excelize ends without an error at malformed XML, and returns only strings: a date looks like
// a number, and a formula without a value like an empty cell. Its other methods hold the whole
// sheet in memory. thedatashed/xlsxreader skips malformed XML too, and assumes the 1900 date
// system.
//
// Memory use is bounded by maxStrings for the shared strings, plus one row.

// noValue is the placeholder for a formula that has no stored value.
const noValue = "#FORMULA"

// Text returns a reader for a sheet as text.
func (b *workbook) Text(sheet worksheet) (*sheetReader, error) {
	merged, err := mergedCells(sheet)
	if err != nil {
		return nil, err
	}
	p, err := openPart(sheet.file)
	if err != nil {
		return nil, err
	}
	return &sheetReader{book: b, in: p, merged: merged}, nil
}

// sheetReader formats the rows of a sheet on demand.
type sheetReader struct {
	book   *workbook
	in     *xmlParser
	merged []mergedRange // merged ranges below the current row, in order
	open   []mergedRange // merged ranges that include the current row
	out    []byte
	row    int // number of the last row written
	due    int // number of the row in cells; empty rows may precede it
	cells  []cell
	last   []cell      // the row in out, with merged cells filled in
	arrays []cellRange // the ranges of array formulas that reach the current row
	err    error
}

// cell is a cell of a sheet.
type cell struct {
	text    string     // as in the text of the sheet; empty if the cell is
	stored  string     // the number as stored, with all digits
	kind    value.Kind // value.Null for strings and errors
	formula bool
}

// cellRange is a rectangle of cells, counted from 0.
type cellRange struct{ left, right, bottom int }

func (t *sheetReader) Read(p []byte) (int, error) {
	for len(t.out) == 0 {
		if t.err == nil {
			t.out = t.out[:0]
			t.err = t.next()
		}
		if len(t.out) == 0 && t.err != nil {
			return 0, t.err
		}
	}
	n := copy(p, t.out)
	t.out = t.out[n:]
	return n, nil
}

// next formats a single row. Even a row without cells may be long, because merged cells can extend
// into it.
func (t *sheetReader) next() error {
	if t.row == t.due {
		if err := t.readRow(); err != nil {
			return err
		}
	}
	if t.row++; t.row < t.due {
		t.write(nil)
	} else {
		t.write(t.cells)
	}
	return nil
}

// readRow reads the next row that has cells.
func (t *sheetReader) readRow() error {
	for {
		token, err := t.in.token()
		if closed := error(nil); err != nil {
			if closed = t.in.in.Close(); errors.Is(err, io.EOF) && closed == nil {
				return io.EOF
			}
			return errors.Join(err, closed)
		}
		e, ok := token.(xml.StartElement)
		if !ok || e.Name.Local != "row" {
			continue
		}
		row := t.row + 1
		if r := attr(e, "r"); r != "" {
			if row, err = strconv.Atoi(r); err != nil || row <= t.row || row > maxSheetRows {
				return fmt.Errorf("%w (row %q after row %d)", errDamaged, r, t.row)
			}
		}
		t.cells = t.cells[:0]
		t.due = row
		t.arrays = slices.DeleteFunc(t.arrays, func(a cellRange) bool { return a.bottom < row-1 })
		return t.readCells()
	}
}

func (t *sheetReader) write(cells []cell) {
	cells = t.fill(cells)
	t.last = cells
	for len(cells) > 0 && cells[len(cells)-1].text == "" {
		cells = cells[:len(cells)-1]
	}
	for i, c := range cells {
		if i > 0 {
			t.out = append(t.out, ',')
		}
		t.out = append(t.out, c.text...)
	}
	t.out = append(t.out, '\n')
}

// readCells reads the cells up to the end of the row.
func (t *sheetReader) readCells() error {
	for {
		token, err := t.in.token()
		if errors.Is(err, io.EOF) {
			return errDamaged
		}
		if err != nil {
			return err
		}
		switch e := token.(type) {
		case xml.EndElement:
			if e.Name.Local == "row" {
				return nil
			}
		case xml.StartElement:
			if e.Name.Local != "c" {
				continue
			}
			column := len(t.cells)
			if ref := attr(e, "r"); ref != "" {
				column, _ = parseCellRef(ref)
			}
			if column < 0 || column >= maxSheetColumns {
				return fmt.Errorf("%w (cell %q)", errDamaged, attr(e, "r"))
			}
			c, err := t.cell(e)
			if err != nil {
				return err
			}
			for len(t.cells) <= column {
				t.cells = append(t.cells, cell{})
			}
			c.formula = c.formula || slices.ContainsFunc(t.arrays, func(a cellRange) bool {
				return a.left <= column && column <= a.right
			})
			t.cells[column] = c
		}
	}
}

// cell reads a cell up to its end.
func (t *sheetReader) cell(e xml.StartElement) (cell, error) {
	kind, style := attr(e, "t"), 0
	if s := attr(e, "s"); s != "" {
		style, _ = strconv.Atoi(s) // an invalid style applies no format
	}
	var inline strings.Builder
	value, formula, phonetic := "", false, false
	for {
		token, err := t.in.token()
		if err != nil {
			return cell{}, err
		}
		switch e := token.(type) {
		case xml.EndElement:
			if e.Name.Local == "c" {
				text := t.book.value(kind, value, inline.String(), style, formula)
				return cell{text, value, kindOfCell(text, t.book.style(style)), formula}, nil
			}
		case xml.StartElement:
			switch e.Name.Local {
			case "f":
				formula = true
				t.noteArray(e)
			case "rPh":
				phonetic = true
			case "r":
				phonetic = false
			case "v":
				value, err = t.in.text()
			case "t":
				var part string
				if part, err = t.in.text(); !phonetic {
					inline.WriteString(unescape(part))
				}
			}
			if err != nil {
				return cell{}, err
			}
		}
	}
}

// noteArray records the range of an array formula, which is written only in its first cell.
func (t *sheetReader) noteArray(formula xml.StartElement) {
	first, last, several := strings.Cut(attr(formula, "ref"), ":")
	if attr(formula, "t") == "array" && several && len(t.arrays) < maxSheetColumns {
		var a cellRange
		a.left, _ = parseCellRef(first)
		a.right, a.bottom = parseCellRef(last)
		t.arrays = append(t.arrays, a)
	}
}

// kindOfCell returns the type of a cell, given its text and its number format.
func kindOfCell(text string, s style) value.Kind {
	hasClock := strings.Contains(text, ":")
	switch {
	case text == "" || text[0] == '"' || text[0] == '#':
		return value.Null
	case text == "true" || text == "false":
		return value.Bool
	case s.kind == styleDuration:
		return value.Interval
	case len(text) < len(time.DateOnly) || text[4] != '-':
		if hasClock {
			return value.Time
		}
		return value.Numeric
	case hasClock || s.clock:
		return value.Timestamp
	}
	return value.Date
}

// value formats a cell. Strings are quoted, and other values are not.
func (b *workbook) value(kind, value, inline string, style int, formula bool) string {
	out := ""
	switch kind {
	case "inlineStr":
		return quoted(inline)
	case "str":
		return quoted(unescape(value))
	case "s":
		i, err := strconv.Atoi(strings.TrimSpace(value))
		if text, ok := b.strings.get(i); ok && err == nil {
			return quoted(text)
		}
	case "b":
		out = map[string]string{"1": "true", "0": "false", "true": "true", "false": "false"}[value]
	case "e":
		if out = strings.TrimSpace(value); !strings.HasPrefix(out, "#") {
			out = ""
		}
	case "d":
		out = strings.Replace(strings.TrimSpace(value), "T", " ", 1)
	default:
		if value != "" {
			out = b.format(value, style)
		}
	}
	switch {
	case out != "" && !strings.ContainsAny(out, ",\"\n\r"):
		return out
	case value == "" && formula:
		return noValue
	case value == "" && kind != "s":
		return ""
	}
	return "#VALUE!"
}

func quoted(text string) string {
	if text == "" {
		return ""
	}
	return `"` + strings.ReplaceAll(text, `"`, `""`) + `"`
}

// parseCellRef returns the zero-based column and row of a reference such as AB12, or -1 if it is
// invalid.
func parseCellRef(ref string) (column, row int) {
	letters := strings.TrimLeft(strings.ToUpper(ref), "$")
	for letters != "" && letters[0] >= 'A' && letters[0] <= 'Z' && column <= maxSheetColumns {
		column = 26*column + int(letters[0]-'A') + 1
		letters = letters[1:]
	}
	row, err := strconv.Atoi(strings.TrimLeft(letters, "$"))
	if err != nil {
		return -1, -1
	}
	return column - 1, row - 1
}

// mergedRange is a range of merged cells. Its first cell holds the value.
type mergedRange struct {
	column, from, to int // from and to are rows
	value            cell
}

// mergedCells returns the merged ranges that span several rows. This needs a separate pass, since a
// sheet lists them after all rows.
func mergedCells(sheet worksheet) (list []mergedRange, err error) {
	p, err := openPart(sheet.file)
	if err != nil {
		return nil, err
	}
	defer p.in.Close()
	refs, err := scanRefs(p.in, "mergeCell ")
	for _, ref := range refs {
		first, last, _ := strings.Cut(ref, ":")
		column, from := parseCellRef(first)
		if _, to := parseCellRef(last); column >= 0 && to > from {
			list = append(list, mergedRange{column: column, from: from, to: to})
		}
	}
	slices.SortStableFunc(list, func(a, b mergedRange) int { return cmp.Compare(a.from, b.from) })
	return list, err
}

// maxMerged is the maximum number of merged ranges in a sheet.
const maxMerged = 100_000

// scanRefs returns the ref attributes of all elements with the given name, without parsing the rest
// of the XML.
func scanRefs(in io.Reader, element string) (refs []string, err error) {
	buf, kept := make([]byte, 256<<10), 0
	for {
		n, err := in.Read(buf[kept:])
		part := string(buf[:kept+n])
		for {
			at := strings.Index(part, element)
			if at < 0 {
				break
			}
			end := strings.IndexByte(part[at:], '>')
			if end < 0 {
				break
			}
			_, ref, _ := strings.Cut(part[at:at+end], `ref="`)
			ref, _, _ = strings.Cut(ref, `"`)
			refs = append(refs, ref)
			part = part[at+end:]
		}
		if len(refs) > maxMerged {
			return nil, fmt.Errorf("the sheet has more than %d merged cells: save it as CSV", maxMerged)
		}
		if errors.Is(err, io.EOF) {
			return refs, nil
		}
		if err != nil {
			return nil, err
		}
		kept = copy(buf, part[max(0, len(part)-256):])
	}
}

// mergedNumber is the placeholder in the continuation rows of a merged numeric cell.
const mergedNumber = "#MERGED"

// fill copies the value of each merged cell into the current row. A string or a time applies to
// every row of the range. A number could either apply to each row or be their total, so it is
// replaced by mergedNumber.
func (t *sheetReader) fill(cells []cell) []cell {
	row := t.row - 1
	for len(t.merged) > 0 && t.merged[0].from <= row {
		t.open, t.merged = append(t.open, t.merged[0]), t.merged[1:]
	}
	t.open = slices.DeleteFunc(t.open, func(a mergedRange) bool { return a.to < row })
	for i := range t.open {
		a := &t.open[i]
		if row == a.from {
			if a.column < len(cells) {
				a.value = cells[a.column]
			}
			v := a.value.text
			if v != "" && strings.Trim(v, "0123456789.-") == "" && strings.Count(v, "-") < 2 {
				a.value = cell{text: mergedNumber}
			}
			continue
		}
		for len(cells) <= a.column && a.value.text != "" {
			cells = append(cells, cell{})
		}
		if a.value.text != "" && cells[a.column].text == "" {
			cells[a.column] = a.value
		}
	}
	return cells
}
