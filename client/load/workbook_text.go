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
)

// FORMER PACKAGE workbook reads the sheets of Excel workbooks (.xlsx, .xlsm) as typed text.
//
//	a file --> Open --> Book: sheets --> Text --> "at","meter","kwh"
//	                                              2026-01-31 08:00:00,"m1",0.25
//
// Each row of a sheet is a record, also where it is empty, so that records and rows have the same
// numbers. Text stands in quotes. What has a type stands without: numbers, dates by the format of
// their cells, true and false, errors such as #N/A, and #FORMULA where the file has a formula
// without its value. A cell that is merged over several rows counts in each of them.
//
// The same sheet gives the same text in all releases: by it, files are known that were loaded.
//
// It is code of its own because a load must not lose anything silently. The libraries that read row
// by row, such as thedatashed/xlsxreader, pass over broken XML and over formulas without a value,
// and take all dates for those of 1900.
//
// Memory is bounded: by maxStrings for the texts that cells share, and by one row.

// noValue stands for a formula whose value the file does not have.
const noValue = "#FORMULA"

// Text opens a sheet as text.
func (b *book) Text(sheet Sheet) (io.Reader, error) {
	merged, err := mergedCells(sheet)
	if err != nil {
		return nil, err
	}
	p, err := workbookOpen(sheet.file)
	if err != nil {
		return nil, err
	}
	return &workbookText{book: b, in: p, merged: merged}, nil
}

// workbookText writes rows as they are asked for.
type workbookText struct {
	book   *book
	in     *parser
	merged []area // below the present row, in order
	open   []area // that have it
	out    []byte
	row    int // that was written last
	due    int // the row of cells, which comes behind empty ones
	cells  []string
	err    error
}

func (t *workbookText) Read(p []byte) (int, error) {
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

// next writes one row: merged cells may reach into rows without cells, so even those may be long.
func (t *workbookText) next() error {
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
func (t *workbookText) readRow() error {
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
			if row, err = strconv.Atoi(r); err != nil || row <= t.row || row > maxRows {
				return fmt.Errorf("%w (row %q behind row %d)", errDamaged, r, t.row)
			}
		}
		t.cells = t.cells[:0]
		t.due = row
		return t.readCells()
	}
}

func (t *workbookText) write(cells []string) {
	cells = t.fill(cells)
	for len(cells) > 0 && cells[len(cells)-1] == "" {
		cells = cells[:len(cells)-1]
	}
	for i, c := range cells {
		if i > 0 {
			t.out = append(t.out, ',')
		}
		t.out = append(t.out, c...)
	}
	t.out = append(t.out, '\n')
}

// readCells reads the cells up to the end of the row.
func (t *workbookText) readCells() error {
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
				column, _ = place(ref)
			}
			if column < 0 || column >= maxColumns {
				return fmt.Errorf("%w (cell %q)", errDamaged, attr(e, "r"))
			}
			text, err := t.cell(e)
			if err != nil {
				return err
			}
			for len(t.cells) <= column {
				t.cells = append(t.cells, "")
			}
			t.cells[column] = text
		}
	}
}

// cell reads a cell up to its end.
func (t *workbookText) cell(e xml.StartElement) (string, error) {
	kind, style := attr(e, "t"), 0
	if s := attr(e, "s"); s != "" {
		style, _ = strconv.Atoi(s) // a style that is none formats nothing
	}
	value, inline, formula, spoken := "", "", false, false
	for {
		token, err := t.in.token()
		if err != nil {
			return "", err
		}
		switch e := token.(type) {
		case xml.EndElement:
			if e.Name.Local == "c" {
				return t.book.value(kind, value, inline, style, formula), nil
			}
		case xml.StartElement:
			switch e.Name.Local {
			case "f":
				formula = true
			case "rPh":
				spoken = true
			case "r":
				spoken = false
			case "v":
				value, err = t.in.text()
			case "t":
				var part string
				if part, err = t.in.text(); !spoken {
					inline += unescape(part)
				}
			}
			if err != nil {
				return "", err
			}
		}
	}
}

// value writes what a cell has: text in quotes, all else without.
func (b *book) value(kind, value, inline string, style int, formula bool) string {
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

// place reads the column and the row of a name such as AB12, from 0; -1 if it is none.
func place(ref string) (column, row int) {
	letters := strings.TrimLeft(strings.ToUpper(ref), "$")
	for letters != "" && letters[0] >= 'A' && letters[0] <= 'Z' && column <= maxColumns {
		column = 26*column + int(letters[0]-'A') + 1
		letters = letters[1:]
	}
	row, err := strconv.Atoi(strings.TrimLeft(letters, "$"))
	if err != nil {
		return -1, -1
	}
	return column - 1, row - 1
}

// area is merged cells: the first one has their value.
type area struct {
	column, from, to int // rows
	value            string
}

// mergedCells returns the areas of several rows. They stand behind all rows of a sheet.
func mergedCells(sheet Sheet) (list []area, err error) {
	p, err := workbookOpen(sheet.file)
	if err != nil {
		return nil, err
	}
	defer p.in.Close()
	refs, err := namesOf(p.in, "mergeCell ")
	for _, ref := range refs {
		first, last, _ := strings.Cut(ref, ":")
		column, from := place(first)
		if _, to := place(last); column >= 0 && to > from {
			list = append(list, area{column: column, from: from, to: to})
		}
	}
	slices.SortStableFunc(list, func(a, b area) int { return cmp.Compare(a.from, b.from) })
	return list, err
}

// maxMerged is how many merged cells count.
const maxMerged = 100_000

// namesOf finds the cells that elements of a kind refer to, without reading all others.
func namesOf(in io.Reader, element string) (refs []string, err error) {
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

// mergedNumber stands in the cells of a merged area whose number may stand for all of them.
const mergedNumber = "#MERGED"

// fill gives merged cells of the present row the value of their first one: a text or a time goes
// for each row. Whether a number does, or is their sum, nobody can tell.
func (t *workbookText) fill(cells []string) []string {
	row := t.row - 1
	for len(t.merged) > 0 && t.merged[0].from <= row {
		t.open, t.merged = append(t.open, t.merged[0]), t.merged[1:]
	}
	t.open = slices.DeleteFunc(t.open, func(a area) bool { return a.to < row })
	for i := range t.open {
		a := &t.open[i]
		if row == a.from {
			if a.column < len(cells) {
				a.value = cells[a.column]
			}
			if v := a.value; v != "" && strings.Trim(v, "0123456789.-") == "" && strings.Count(v, "-") < 2 {
				a.value = mergedNumber
			}
			continue
		}
		for len(cells) <= a.column && a.value != "" {
			cells = append(cells, "")
		}
		if a.value != "" && cells[a.column] == "" {
			cells[a.column] = a.value
		}
	}
	return cells
}
