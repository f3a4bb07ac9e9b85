package load

import (
	"bytes"
	"fmt"
	"io"
	"slices"
	"strconv"
	"strings"

	"weir/client/detect"
	"weir/client/fileio"
	"weir/stream/value"
)

// openSheet selects the sheet to load.
func (f *File) openSheet(c *content) error {
	z, err := fileio.Archive(c.in)
	if err != nil {
		return err
	}
	book, err := openWorkbook(z)
	if err != nil {
		return err
	}
	sheets, err := f.candidateSheets(book)
	if err != nil {
		return err
	}
	if len(f.schema.Types) == 0 {
		sheets, err = f.sheetsWithTable(sheets)
	} else {
		sheets, err = f.sheetsWithColumns(sheets)
	}
	if err != nil {
		return err
	}
	if len(sheets) > 1 {
		return &detect.Refusal{Reason: "several sheets have these columns: load each one that you " +
			"need, with " + sheetFlags(sheets)}
	}
	sheet := sheets[0].worksheet
	if len(book.Sheets) > 1 {
		c.notes = append(c.notes, fmt.Sprintf("sheet %q", sheet.Name))
	}
	c.open = func(io.ReaderAt) (io.Reader, error) { return book.Text(sheet) }
	c.typed = func(in io.ReaderAt, layout *detect.Layout, targets []value.Type) (typedRows, error) {
		if m, ok := in.(*meter); ok {
			m.read.Store(m.Size()) // archive members are not read sequentially
		}
		cells, err := book.Text(sheet)
		return &sheetRows{
			in: cells, layout: layout, targets: targets,
			skipsEmpty: f.config.EmptyRows == "" && layout.Width > 1 && !f.schema.HasNotNull(),
			distrust:   book.uncalculated && !f.config.TrustFormulas,
			round:      f.config.Round,
		}, err
	}
	return nil
}

// sheetFlags lists the flags that select the sheets.
func sheetFlags(sheets []sheetHead) string {
	flags := make([]string, len(sheets))
	for i, s := range sheets {
		flags[i] = fmt.Sprintf("--sheet %q", s.Name)
	}
	return strings.Join(flags, " or ")
}

// sheetHead is a sheet with the beginning of its text.
type sheetHead struct {
	worksheet
	head []byte
}

// candidateSheets returns the configured sheet, or else all visible ones, unless they are empty.
func (f *File) candidateSheets(book *workbook) (sheets []sheetHead, err error) {
	var names []string
	for _, s := range book.Sheets {
		names = append(names, fmt.Sprintf("%q", s.Name))
		if f.config.Sheet != "" && s.Name != f.config.Sheet || f.config.Sheet == "" && s.Hidden {
			continue
		}
		text, err := book.Text(s)
		if err != nil {
			return nil, err
		}
		head, err := io.ReadAll(io.LimitReader(text, headBytes))
		if err != nil {
			return nil, err
		}
		if len(bytes.TrimSpace(head)) > 0 {
			sheets = append(sheets, sheetHead{s, head})
		}
	}
	switch all := strings.Join(names, ", "); {
	case len(sheets) > 0:
		return sheets, nil
	case f.config.Sheet != "":
		return nil, fmt.Errorf("the workbook has no sheet %q with cells; its sheets are %s",
			f.config.Sheet, all)
	default:
		return nil, fmt.Errorf("the workbook has no visible sheet with cells; select one of %s with "+
			"--sheet", all)
	}
}

// sheetsWithColumns returns the sheets whose headers fit the relation. It omits a cover sheet that
// merely mentions a column, if another sheet names more of them.
func (f *File) sheetsWithColumns(sheets []sheetHead) (fit []sheetHead, first error) {
	var tables []sheetHead
	for _, s := range sheets {
		layout, err := detect.FindLayout(s.head, f.schema.Relation.Name, f.schema.Columns(),
			f.config.Options)
		if err != nil {
			if first == nil && (!s.isCover() || len(sheets) == 1) {
				first = fmt.Errorf("sheet %q: %w", s.Name, err)
			}
			continue
		}
		named := len(slices.DeleteFunc(layout.Fields, func(field int) bool { return field < 0 }))
		if named > 1 {
			tables = append(tables, s)
		}
		fit = append(fit, s)
	}
	switch {
	case len(tables) > 0:
		return tables, nil
	case len(fit) > 0:
		return fit, nil
	case first == nil:
		first = fmt.Errorf("no sheet has a header with the columns of %s", f.schema.Relation.Name)
	}
	return nil, first
}

// sheetsWithTable returns the sheets from which a relation can be created. They all have the same
// header: a choice between different tables is left to the user.
func (f *File) sheetsWithTable(sheets []sheetHead) ([]sheetHead, error) {
	if tables := slices.DeleteFunc(slices.Clone(sheets), sheetHead.isCover); len(tables) > 0 {
		sheets = tables
	}
	var headers []string
	var err error
	for _, s := range sheets {
		var names []string
		if _, names, err = detect.InferLayout(s.head, f.config.Options); err != nil {
			err = fmt.Errorf("sheet %q: %w", s.Name, err)
		}
		headers = append(headers, detect.Fold(strings.Join(names, ",")))
	}
	if len(slices.Compact(headers)) > 1 {
		return nil, &detect.Refusal{
			Reason: "the sheets have different columns: use " + sheetFlags(sheets),
		}
	}
	return sheets, err
}

// isCover reports whether a sheet looks like a cover or notes: a few rows with one cell each.
func (s sheetHead) isCover() bool {
	r := detect.NewRecords(bytes.NewReader(s.head), ',')
	for range detect.MaxAbove {
		record, err := r.Next()
		if err != nil {
			return true
		}
		if len(slices.DeleteFunc(record, func(f detect.Field) bool { return f.Text == "" })) > 1 {
			return false
		}
	}
	return false
}

// maxHeaderRows is the number of rows over which the cells of a header may be merged.
const maxHeaderRows = 4

// uncalculated is the placeholder for a formula whose stored value is a placeholder itself.
const uncalculated = "#UNCALCULATED"

// submillisecond is the placeholder for a time that the text of a sheet has rounded.
const submillisecond = "#SUBMILLISECOND"

// sheetRows implements typedRows for a sheet.
type sheetRows struct {
	in       *sheetReader
	layout   *detect.Layout
	targets  []value.Type
	distrust bool // the stored values of formulas may not have been calculated
	round    bool // load the digits that Excel displays, and times in whole milliseconds
	// skipsEmpty is set if empty rows could be rows of NULLs, and no option says what they are.
	skipsEmpty bool
	fields     []detect.Field

	empty     int // empty rows since the last row with cells
	skipped   int // empty rows above that row
	headerEnd int // last row of a merged header
	suspect   int // formulas with a value that is loaded despite distrust
}

func (r *sheetRows) notes() (notes []string) {
	if r.headerEnd > 0 {
		notes = append(notes, fmt.Sprintf("the header is merged down to row %d", r.headerEnd))
	}
	if r.suspect > 0 {
		notes = append(notes, "the workbook asks to be recalculated, so the stored values of its "+
			"formulas may be out of date")
	}
	if r.skipped > 0 && r.skipsEmpty {
		notes = append(notes, "empty rows are skipped (--empty-rows null loads them as NULLs)")
	}
	return notes
}

func (r *sheetRows) next() ([]detect.Field, string, error) {
	t := r.in
	if t.err == nil {
		t.out = t.out[:0]
		t.err = t.next()
	}
	if t.err != nil {
		return nil, "", t.err
	}
	text := string(t.out[:len(t.out)-1])
	if t.row > r.layout.Line && slices.ContainsFunc(t.open, r.isHeaderCell) {
		if t.row-r.layout.Line >= maxHeaderRows ||
			slices.ContainsFunc(t.last, func(c cell) bool { return c.kind != value.Null }) {
			return nil, text, &detect.RecordError{
				Line: t.row, Reason: "a cell of the row is merged with the header: unmerge it",
			}
		}
		r.headerEnd = t.row
		return nil, text, nil
	}
	r.fields = r.fields[:0]
	for i, c := range t.last {
		r.fields = append(r.fields, r.field(i, c))
	}
	for len(r.fields) > 1 && r.fields[len(r.fields)-1].Text == "" {
		r.fields = r.fields[:len(r.fields)-1]
	}
	if len(r.fields) == 0 {
		r.fields = append(r.fields, detect.Field{})
	}
	switch {
	case t.row <= r.layout.Line:
	case text == "":
		r.empty++
	default:
		r.skipped, r.empty = r.skipped+r.empty, 0
	}
	return r.fields, text, nil
}

// isHeaderCell reports whether a merged range has the name of a column.
func (r *sheetRows) isHeaderCell(m mergedRange) bool {
	return m.from < r.layout.Line && slices.Contains(r.layout.Fields, m.column)
}

func (r *sheetRows) field(column int, c cell) detect.Field {
	if c.formula && r.distrust && c.text != noValue {
		// Libraries that cannot calculate, such as XlsxWriter, store 0 unless they are given a value.
		if c.stored == "0" {
			return detect.Field{Text: uncalculated}
		}
		if c.stored == "" {
			return detect.Field{Text: noValue}
		}
		r.suspect++
	}
	f := fieldOf(c.text)
	f.Kind = c.kind
	stored, err := strconv.ParseFloat(strings.TrimSpace(c.stored), 64)
	if err != nil || column >= len(r.targets) {
		return f
	}
	switch c.kind {
	case value.Date, value.Timestamp, value.Time, value.Interval:
		if !r.round && !isWholeMillis(stored) {
			return detect.Field{Text: submillisecond}
		}
	case value.Numeric:
		displayed, _ := strconv.ParseFloat(f.Text, 64) // formatDecimal wrote it
		if displayed != stored && (!r.round || r.targets[column].Kind == value.Float8) {
			f.Text, f.Kind = strconv.FormatFloat(stored, 'f', -1, 64), value.Float8
		}
	}
	return f
}
