package load

import (
	"cmp"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"math"
	"slices"
	"strings"

	"weir/client/detect"
	"weir/client/fileio"
	"weir/client/rows"
	"weir/stream/value"
)

const (
	// maxChecked is the number of bytes that are parsed and validated before the first row is
	// returned.
	maxChecked = 64 << 20
	// MaxListed is the maximum number of bad rows that an error lists.
	MaxListed = 10

	headBytes = 64 << 10 // size of the prefix that is searched for the header
	checkRows = 4096     // rows per chunk of validated rows
)

// FileConfig specifies how a file is read.
type FileConfig struct {
	detect.Options
	JSON  bool   // a text file is JSON rather than CSV
	Sheet string // workbook sheet; empty for the only one with a matching header
	// OnBadRow receives each bad row verbatim, and the other rows are loaded. If it is nil, a bad row
	// causes the file to be refused.
	OnBadRow func(BadRow) error
	// MaxBad limits the number of bad rows. A file with more is assumed to be the wrong file.
	MaxBad Tolerance
	// Checked is the number of bytes to validate before loading; 0 means maxChecked.
	Checked int64
	// SkipLast is the number of lines to skip at the end of the file. If it is negative, meaning
	// unspecified, a file that seems to end with a total or with remarks is refused.
	SkipLast int
	// SkipFirst is the number of lines to skip below the header, or negative if it is unspecified.
	SkipFirst int
	// Round lets columns round values. Without it, a row with such a value is bad.
	Round bool
	// TrustFormulas loads the stored values of formulas that may not have been calculated.
	TrustFormulas bool
	// Types overrides the types that Describe infers.
	Types []ColumnType
	// Growing is set if the file may still be being written. An unterminated last line is then held
	// back.
	Growing bool
	// Follow is set if rows will be appended after the current end; see File.More.
	Follow bool
	Resume

	trackedKeys int  // how many primary keys to remember, to find duplicates within the file
	keepOrigins bool // fill chunk.origins
	defaults    rows.Defaults
	sealed      []int // indexes of the columns to seal
}

// File is a client.Source that reads a file. It infers the separator, header, date order and
// decimal mark from the data, and fails with a *detect.Refusal if any of them is ambiguous.
type File struct {
	content
	rows   rows.Reader
	source typedRows // below rows, for a typed file
	config FileConfig
	schema *rows.Schema

	limit       int64 // number of text bytes to load
	firstLine   int   // number of the first line that was not committed; 0 until it is read
	pendingLine int   // number of the last line, if it is held back as incomplete
	layout      *detect.Layout
	bareNA      bool // see detectNA
	parser      *detect.Parser
	checked     []chunk  // validated rows that have not been returned yet
	at          int      // rows already returned from the first chunk
	started     bool     // some rows have been returned
	good        int      // valid rows read, excluding those already committed
	bad         int      // bad rows read
	blank       []BadRow // trailing blank rows, which are bad only if a row follows
	end         bool
	seen        int64   // end offset of the last row read, including bad rows
	keys        *keySet // nil if duplicate keys are left to the network
	marks
}

// chunk holds parsed rows and the text offset at which each of them ends.
type chunk struct {
	cols []*value.Vec
	ends []int64
	// origins is what a bad row needs if the network rejects the row; see FileConfig.keepOrigins.
	origins []origin
}

// origin is the line number and the text of a row.
type origin struct {
	line int
	raw  string
}

// BadRow is a row that cannot be loaded. Text and Header have an extra column named cause, which is
// to be ignored when the corrected rows are loaded.
type BadRow struct {
	Header string // CSV only
	Text   string
	Cause  *rows.InputError
	raw    string // Text without the cause
}

// BadRows is the error for a file that is refused because of bad rows.
type BadRows struct {
	Listed []*rows.InputError // the first MaxListed
	Count  int
	First  int // the --skip-first that leaves out those at the top, if they may be units; or 0
	Last   int // the --skip-last that leaves out all others, if they are at the end; or 0

	restFrom int64 // end offset of the first bad row that follows a valid one, or 0
}

func (e *BadRows) Error() string {
	var b strings.Builder
	if e.Count == 1 {
		b.WriteString("nothing was sent, because a row is bad: " + e.Listed[0].Error())
	} else {
		fmt.Fprintf(&b, "nothing was sent, because %d rows are bad:", e.Count)
		for _, row := range e.Listed {
			b.WriteString("\n  " + row.Error())
		}
		if more := e.Count - len(e.Listed); more > 0 {
			fmt.Fprintf(&b, "\n  and %d more", more)
		}
	}
	if e.First > 0 {
		fmt.Fprintf(&b, "\nto leave out units or further lines of the header, use --skip-first %d",
			e.First)
	}
	if e.Last > 0 {
		fmt.Fprintf(&b, "\nto leave out the end of the file, such as a total, use --skip-last %d", e.Last)
	}
	return b.String()
}

// OpenFile detects the format of a file, finds the position at which to resume, and validates up to
// maxChecked bytes of rows. Sizes refer to the decompressed text. All ambiguities of the file are
// reported in one error.
func OpenFile(in io.ReaderAt, schema *rows.Schema, config FileConfig) (*File, error) {
	f, err := openOnce(in, schema, config)
	return f, config.collectRefusals(err, func(config FileConfig) error {
		_, err := openOnce(in, schema, config)
		return err
	})
}

func openOnce(in io.ReaderAt, schema *rows.Schema, config FileConfig) (*File, error) {
	config.Checked = cmp.Or(config.Checked, maxChecked)
	if err := config.Check(); err != nil {
		return nil, err
	}
	f := &File{
		limit: math.MaxInt64, config: config, schema: schema, parser: detect.NewParser(config.Options),
	}
	if err := f.detectFormat(in); err != nil {
		return nil, err
	}
	f.parser.Rows = f.countsRows()
	if err := f.resume(); err != nil {
		return nil, err
	}
	bad, err := f.check()
	if err == nil && f.parser.Unresolved() {
		f.parser.Learn = true
		if _, err = f.check(); err == nil {
			err = f.parser.Resolve()
		}
		if err == nil {
			bad, err = f.check()
		}
	}
	if err != nil {
		return nil, err
	}
	if config.Again && f.from.Next > 0 && f.end && f.good+f.bad == 0 { // nothing is left to resume
		config.Positions = nil
		return openOnce(in, schema, config)
	}
	if bad.Count > 0 && (config.OnBadRow == nil || config.MaxBad.Exceeded(f.bad, f.good)) {
		return nil, f.withFooterHint(bad)
	}
	if err := f.refuseFooter(); err != nil {
		return nil, err
	}
	return f, f.resumeCounted()
}

// errEmpty is the error for a file with no lines.
var errEmpty = &rows.InputError{Line: 1, Reason: "the file has no header with column names"}

// wasLoaded reports whether some rows of a file have been committed, based on the beginning of the
// file.
func wasLoaded(in io.ReaderAt, schema *rows.Schema, config FileConfig) bool {
	config.Checked, config.Follow = headBytes, false
	f := &File{
		limit: math.MaxInt64, config: config, schema: schema, parser: detect.NewParser(config.Options),
	}
	if f.detectFormat(in) != nil {
		return false
	}
	known, _, err := f.matchPosition()
	return err == nil && known != nil
}

// canGrow reports whether a file is uncompressed lines, the only format that can be appended to.
func canGrow(in io.ReaderAt, json bool) bool {
	kind, err := kindOf(in)
	return err == nil && kind == fileText && !fileio.IsCompressed(in) &&
		!(json && (isArray(in, &detect.Text{}) || isColumns(in)))
}

// countsRows reports whether messages number the rows of the file rather than its lines.
func (f *File) countsRows() bool { return f.typed != nil || f.array }

// detectFormat determines the container format, the encoding and the layout.
func (f *File) detectFormat(in io.ReaderAt) (err error) {
	if f.content, err = f.contentOf(in); err != nil {
		return err
	}
	if f.config.SkipLast > 0 {
		if f.limit, err = f.endWithout(f.config.SkipLast); err != nil {
			return err
		}
	}
	if f.config.Growing && !f.config.Follow && f.typed == nil {
		if err := f.holdPartialLine(); err != nil {
			return err
		}
	}
	if f.json {
		return nil
	}
	name, cols := f.schema.Relation.Name, f.schema.Columns()
	if t := f.declared; t != nil {
		f.layout, err = detect.DeclaredLayout(t.names(), t.header(), name, cols, f.config.Options)
		return err
	}
	head, err := f.head()
	if err != nil {
		return err
	}
	if len(head) == 0 {
		return errEmpty
	}
	if f.layout, err = detect.FindLayout(head, name, cols, f.config.Options); err != nil {
		return err
	}
	f.detectNA(head)
	f.parser.DoubtPoint = f.typed == nil && f.layout.SuggestsDecimalComma(head)
	return f.checkSealedFields(head)
}

// detectNA makes an unquoted NA mean NULL in a file that quotes its strings, as R writes them.
func (f *File) detectNA(head []byte) {
	if f.typed != nil || len(f.config.Null) > 0 || f.config.NoHeader {
		return
	}
	var found bool
	if f.bareNA, found = f.layout.QuotesStrings(head); f.bareNA {
		f.config.Null = []string{"NA"}
	}
	if found {
		f.notes = append(f.notes, "NA without quotes is NULL")
	}
}

// head returns the part of the text that is searched for the header.
func (f *File) head() ([]byte, error) {
	text, err := f.characters()
	if err != nil {
		return nil, err
	}
	head, err := io.ReadAll(io.LimitReader(text, headBytes))
	if err != nil {
		return nil, fmt.Errorf("read the file: %w", err)
	}
	return head, nil
}

// characters returns the text to load from its beginning, as UTF-8 without a byte-order mark.
func (f *File) characters() (io.Reader, error) {
	text, err := f.open(f.in)
	if err != nil || f.limit == math.MaxInt64 {
		return text, err
	}
	return io.LimitReader(text, f.limit), nil
}

// rewind positions the row reader at the first row.
func (f *File) rewind() (err error) {
	f.metered.read.Store(0)
	f.checked, f.end, f.good, f.bad, f.blank = nil, false, 0, 0, nil
	f.keys = newKeySet(f.schema, f.config.trackedKeys, f.lineWord())
	if !f.json {
		f.rows, err = f.table()
		return err
	}
	text, err := f.open(f.metered)
	if err != nil {
		return err
	}
	objects := rows.NewJSON(io.LimitReader(text, f.limit), f.schema, f.parser, f.config.Ignore,
		f.transcoded)
	objects.Round, objects.Null = f.config.Round, f.config.Null
	objects.Defaults = f.config.defaults
	objects.More(f.config.Follow)
	f.rows = objects
	return nil
}

// lineWord returns what messages call a line of the file.
func (f *File) lineWord() string {
	if f.countsRows() {
		return "row"
	}
	return "line"
}

// table returns a reader for the rows below the header of any file but JSON.
func (f *File) table() (*rows.CSV, error) {
	records, err := f.records()
	if err != nil {
		return nil, err
	}
	records.More(f.config.Follow)
	for records.Line() < f.layout.Line {
		if _, err := records.Next(); err != nil && !errors.As(err, new(*detect.RecordError)) {
			return nil, err
		}
	}
	return &rows.CSV{
		Records: records, Schema: f.schema, Layout: f.layout, Parser: f.parser,
		Options: &f.config.Options, Transcoded: f.transcoded, Typed: f.typed != nil,
		Skip: f.config.SkipFirst, Round: f.config.Round, Defaults: f.config.defaults,
	}, nil
}

// records returns a reader for all records, including the header.
func (f *File) records() (_ rows.Records, err error) {
	if f.typed != nil {
		targets := make([]value.Type, f.layout.Width)
		for i, t := range f.schema.Types {
			if at := f.layout.Fields[i]; at >= 0 {
				targets[at] = t
			}
		}
		f.source, err = f.typed(f.metered, f.layout, targets)
		return &typedRecords{in: f.source, limit: f.limit}, err
	}
	text, err := f.open(f.metered)
	if err != nil {
		return nil, err
	}
	records := detect.NewRecords(io.LimitReader(text, f.limit), f.layout.Separator)
	records.SkipSpace = f.layout.SkipSpace
	return records, nil
}

// check parses and buffers the rows in the first config.Checked bytes, and returns the bad ones.
func (f *File) check() (*BadRows, error) {
	bad := &BadRows{}
	if err := f.rewind(); err != nil {
		return nil, err
	}
	onBadRow := f.config.OnBadRow
	defer func() { f.config.OnBadRow = onBadRow }()
	var kept []BadRow
	leading, units := 0, false // the bad rows above the first valid one
	f.config.OnBadRow = func(row BadRow) error {
		if bad.Count++; bad.Count <= MaxListed {
			bad.Listed = append(bad.Listed, row.Cause)
		}
		if f.good == 0 {
			leading++
			units = units || leading <= maxForeign && f.mayBeUnits(row)
		} else if bad.restFrom == 0 {
			bad.restFrom = f.seen
		}
		if onBadRow != nil {
			kept = append(kept, row)
		}
		return nil
	}
	for read := int64(0); !f.end && read <= f.config.Checked; {
		next := chunk{cols: f.schema.NewColumns(checkRows)}
		if err := f.fill(&next, checkRows); err != nil {
			return nil, err
		}
		if _, read = f.rows.Position(); f.parser.Unresolved() && !f.parser.Learn {
			return bad, nil
		}
		if !f.parser.Learn && len(next.ends) > 0 {
			f.checked = append(f.checked, next)
		}
	}
	if units && f.good > 0 {
		bad.First = max(f.config.SkipFirst, 0) + leading
	}
	if f.parser.Learn || onBadRow == nil || f.config.MaxBad.Exceeded(f.bad, f.good) {
		return bad, nil
	}
	for _, row := range kept {
		if err := onBadRow(row); err != nil {
			return nil, err
		}
	}
	return bad, nil
}

// mayBeUnits reports whether a bad row at the top of the file has no number or date.
func (f *File) mayBeUnits(row BadRow) bool {
	if f.json || f.declared != nil || f.from.Next > 0 || f.config.SkipFirst == 0 {
		return false
	}
	record, _ := detect.NewRecords(strings.NewReader(row.raw), f.layout.Separator).Next()
	return !slices.ContainsFunc(record, func(field detect.Field) bool {
		return f.parser.KindsOf(field.Text) != 0
	})
}

// badRow appends the cause to the text of a row.
func (f *File) badRow(row string, why *rows.InputError) BadRow {
	if f.json {
		text := strings.TrimSpace(row)
		if object, ok := strings.CutSuffix(text, "}"); ok {
			cause, _ := json.Marshal(why.Error())
			text = object + `,"cause":` + string(cause) + "}"
		}
		return BadRow{Text: text, Cause: why, raw: row}
	}
	separator := string(f.layout.Separator)
	return BadRow{
		Header: f.layout.Header + separator + "cause", Cause: why, raw: row,
		Text: row + separator + `"` + strings.ReplaceAll(why.Error(), `"`, `""`) + `"`,
	}
}

// maxBlank is the maximum number of blank rows, which consist only of separators, that are buffered
// until another row follows.
const maxBlank = 10_000

// fill reads rows from the file. It reports bad rows and skips rows that are already committed.
func (f *File) fill(to *chunk, maxRows int) error {
	for len(to.ends) < maxRows {
		err := f.rows.Next(to.cols)
		line, end := f.rows.Position()
		bad, isBad := errors.AsType[*rows.InputError](err)
		switch committed := end <= f.from.Next || line < f.first; {
		case errors.Is(err, io.EOF):
			f.end = true
			if !f.config.Follow { // spreadsheets write blank rows below a table
				f.blank = nil
			}
			f.metered.text.Store(f.seen)
			return nil
		case err != nil && !isBad:
			return err
		case committed:
			to.dropPartial()
			continue
		}
		if f.firstLine == 0 {
			f.firstLine = line
		}
		if isBad && bad.Blank && len(f.blank) < maxBlank {
			f.blank = append(f.blank, f.badRow(f.rows.Raw(), bad))
			continue
		}
		if err == nil {
			if bad = f.checkRow(to, line); bad != nil {
				to.dropPartial()
				isBad, bad.Line, bad.Row = true, line, f.countsRows()
			}
		}
		for _, row := range f.blank {
			if err := f.reportBadRow(row); err != nil {
				return err
			}
		}
		f.blank = nil
		if f.seen = end; isBad {
			if err := f.reportBadRow(f.badRow(f.rows.Raw(), bad)); err != nil {
				return err
			}
			continue
		}
		to.ends = append(to.ends, end)
		if f.config.keepOrigins {
			to.origins = append(to.origins, origin{line, f.rows.Raw()})
		}
		f.good++
	}
	f.metered.text.Store(f.seen)
	return nil
}

// checkRow validates the generated columns and the key of the row that has just been parsed.
func (f *File) checkRow(to *chunk, line int) *rows.InputError {
	if bad := f.schema.CheckGenerated(to.cols, len(to.ends)); bad != nil || f.keys == nil {
		return bad
	}
	if reason := f.keys.add(to.cols, len(to.ends), line); reason != "" {
		return &rows.InputError{Reason: reason}
	}
	return nil
}

// dropPartial removes the values that were appended after the last complete row.
func (c *chunk) dropPartial() {
	for _, col := range c.cols {
		col.Truncate(len(c.ends))
	}
}

// reset removes all rows.
func (c *chunk) reset() {
	for _, col := range c.cols {
		col.Reset()
	}
	c.ends, c.origins = c.ends[:0], c.origins[:0]
}

// reportBadRow passes a bad row to OnBadRow. It returns an error if there is no handler or there
// are too many bad rows.
func (f *File) reportBadRow(row BadRow) error {
	if f.config.OnBadRow == nil {
		return row.Cause
	}
	f.bad++
	if f.started && f.config.MaxBad.Exceeded(f.bad, f.good) {
		return fmt.Errorf("more than %s are bad; the last one: %w", f.config.MaxBad, row.Cause)
	}
	return f.config.OnBadRow(row)
}

// next appends up to maxRows rows to a chunk, or none at the end of the file.
func (f *File) next(to *chunk, maxRows int) error {
	f.started = true
	for len(to.ends) < maxRows && len(f.checked) > 0 {
		n, next := f.available(uint64(maxRows-len(to.ends))), f.checked[0]
		for i, col := range to.cols {
			col.AppendVec(next.cols[i].Slice(f.at, f.at+n))
		}
		to.ends = append(to.ends, next.ends[f.at:f.at+n]...)
		if f.config.keepOrigins {
			to.origins = append(to.origins, next.origins[f.at:f.at+n]...)
		}
		f.consume(n)
	}
	if len(to.ends) > 0 || f.end {
		return nil
	}
	err := f.fill(to, maxRows)
	if err == nil && f.parser.Unresolved() {
		err = f.parser.LateAmbiguity()
	}
	return err
}

// More lets Fill continue after the current end of a followed file. If ended is set, the file is no
// longer being written, so an unterminated last line is loaded too.
func (f *File) More(ended bool) {
	f.end = false
	f.lastLineComplete.Store(ended)
	f.rows.More(!ended)
}

// Fill implements client.Source.
func (f *File) Fill(cols []*value.Vec, maxRows int) (int, error) {
	to := chunk{cols: cols}
	err := f.next(&to, maxRows)
	return len(to.ends), err
}

// available returns the number of rows left in the first chunk, up to maxRows.
func (f *File) available(maxRows uint64) int {
	return int(min(maxRows, uint64(len(f.checked[0].ends)-f.at)))
}

// consume discards n rows of the first chunk.
func (f *File) consume(n int) {
	if f.at += n; f.at == len(f.checked[0].ends) {
		f.checked, f.at = f.checked[1:], 0
	}
}

// Skip implements client.Source. Bad rows are not counted.
func (f *File) Skip(maxRows uint64) (rows uint64, err error) {
	for rows < maxRows && len(f.checked) > 0 {
		n := f.available(maxRows - rows)
		f.consume(n)
		rows += uint64(n)
	}
	over := chunk{cols: f.schema.NewColumns(checkRows)}
	for rows < maxRows && !f.end && err == nil {
		over.reset()
		err = f.fill(&over, int(min(maxRows-rows, checkRows)))
		rows += uint64(len(over.ends))
	}
	return rows, err
}

// Notes briefly describes how the detected format differs from plain CSV.
func (f *File) Notes() (notes []string) {
	notes = append(notes, f.notes...)
	if f.layout != nil {
		notes = append(notes, f.layout.Notes(f.typed != nil)...)
	}
	if f.source != nil {
		notes = append(notes, f.source.notes()...)
	}
	if f.config.Zone != "" && !slices.ContainsFunc(f.schema.Types, func(t value.Type) bool {
		return t.Kind == value.TimestampTZ || t.Elem == value.TimestampTZ
	}) {
		notes = append(notes, "--zone has no effect, because no column is of type timestamptz")
	}
	for i, c := range f.schema.Relation.Columns {
		if c.Computed && f.hasValues(i) {
			notes = append(notes, fmt.Sprintf("the values of %s are not loaded, because the table "+
				"generates that column", c.Name))
		}
	}
	return append(notes, f.parser.Notes()...)
}

// hasValues reports whether a column is not NULL in one of the validated rows.
func (f *File) hasValues(column int) bool {
	for _, c := range f.checked {
		for row := range c.ends {
			if !c.cols[column].IsNull(row) {
				return true
			}
		}
	}
	return false
}
