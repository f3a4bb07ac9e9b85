package load

import (
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"math"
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
	JSON  bool   // a text file is NDJSON rather than CSV
	Sheet string // workbook sheet; empty for the first with a matching header
	// OnBadRow receives each bad row verbatim, and the other rows are loaded. If it is nil, a bad row
	// causes the file to be refused.
	OnBadRow func(BadRow) error
	// MaxBad limits the number of bad rows. A file with more is assumed to be the wrong file.
	MaxBad Tolerance
	// Checked is the number of bytes to validate before loading; 0 means maxChecked.
	Checked int64
	// SkipLast is the number of lines to skip at the end of the file. If it is negative, meaning
	// unspecified, a file whose last line looks like a total is refused.
	SkipLast int
	// Growing is set if the file may still be being written. An unterminated last line is then held
	// back.
	Growing bool
	// Rejection is the reason why the network rejected the first uncommitted row. If it is set, that
	// row is treated as bad.
	Rejection string
	// Follow is set if rows will be appended after the current end; see File.More.
	Follow bool
	Resume
}

// File is a client.Source that reads a file. It infers the encoding, separator, header, date order
// and decimal mark from the data, and fails with a *detect.Refusal if any of them is ambiguous.
type File struct {
	content
	rows   rows.Reader
	config FileConfig
	schema *rows.Schema

	limit       int64 // number of text bytes to load
	pendingLine int   // number of the last line, if it is held back as incomplete
	layout      *detect.Layout
	parser      *detect.Parser
	checked     []chunk  // validated rows that have not been returned yet
	at          int      // rows already returned from the first chunk
	started     bool     // some rows have been returned
	good        int      // valid rows read, excluding those already committed
	bad         int      // bad rows read
	blank       []BadRow // trailing blank rows, which are bad only if a row follows
	end         bool
	seen        int64 // end offset of the last row read, including bad rows
	marks
}

// chunk holds parsed rows and the text offset at which each of them ends.
type chunk struct {
	cols []*value.Vec
	ends []int64
}

// BadRow is a row that cannot be loaded. Text and Header have an extra column named cause, which is
// to be ignored when the corrected rows are loaded.
type BadRow struct {
	Header string // CSV only
	Text   string
	Cause  *rows.InputError
}

// BadRows is the error for a file that is refused because of bad rows.
type BadRows struct {
	Listed []*rows.InputError // the first MaxListed
	Count  int
	Last   int // how many are at the end of the file, where a total would be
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
	if config.Checked == 0 {
		config.Checked = maxChecked
	}
	if err := config.Check(); err != nil {
		return nil, err
	}
	f := &File{
		limit: math.MaxInt64, config: config, schema: schema, parser: detect.NewParser(config.Options),
	}
	if err := f.detectFormat(in); err != nil {
		return nil, err
	}
	f.parser.Rows = f.typed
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
	if bad.Count > 0 && (config.OnBadRow == nil || config.MaxBad.Exceeded(f.bad, f.good)) {
		return nil, bad
	}
	if err := f.refuseTotalRow(); err != nil {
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

// canGrow reports whether a file is uncompressed text, the only format that can be appended to.
func canGrow(in io.ReaderAt) bool {
	kind, err := kindOf(in)
	return err == nil && kind == fileText && !fileio.IsCompressed(in)
}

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
	if f.config.Growing && !f.config.Follow && !f.typed {
		if err := f.holdPartialLine(); err != nil {
			return err
		}
	}
	if f.json {
		return nil
	}
	text, err := f.characters()
	if err != nil {
		return err
	}
	head, err := io.ReadAll(io.LimitReader(text, headBytes))
	if err != nil {
		return fmt.Errorf("read the file: %w", err)
	}
	if len(head) == 0 {
		return errEmpty
	}
	f.layout, err = f.findLayout(head)
	return err
}

func (f *File) findLayout(head []byte) (*detect.Layout, error) {
	opt := f.config.Options
	if f.typed {
		opt.Separator = ","
	}
	return detect.FindLayout(head, f.schema.Relation.Name, f.schema.Columns(), opt)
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
func (f *File) rewind() error {
	f.metered.read.Store(0)
	text, err := f.open(f.metered)
	if err != nil {
		return err
	}
	if f.limit < math.MaxInt64 {
		text = io.LimitReader(text, f.limit)
	}
	f.checked, f.end, f.good, f.bad, f.blank = nil, false, 0, 0, nil
	if f.json {
		f.rows = rows.NewJSON(text, f.schema, f.parser, f.config.Ignore, f.transcoded)
		f.rows.More(f.config.Follow)
		return nil
	}
	table := &rows.CSV{
		Records: detect.NewRecords(text, f.layout.Separator), Schema: f.schema, Layout: f.layout,
		Parser: f.parser, Options: &f.config.Options, Transcoded: f.transcoded, Typed: f.typed,
	}
	table.SkipSpace, table.Counted = f.layout.SkipSpace, f.typed
	table.More(f.config.Follow)
	for table.Line() < f.layout.Line {
		if _, err := table.Records.Next(); err != nil && !errors.As(err, new(*detect.RecordError)) {
			return err
		}
	}
	f.rows = table
	return nil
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
	lastGood := -1 // number of valid rows before the last bad one
	f.config.OnBadRow = func(row BadRow) error {
		if bad.Count++; bad.Count <= MaxListed {
			bad.Listed = append(bad.Listed, row.Cause)
		}
		if bad.Last++; f.good > lastGood {
			bad.Last, lastGood = 1, f.good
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
	if !f.end || f.good > lastGood || f.good == 0 || f.json {
		bad.Last = 0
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

// badRow appends the cause to the text of a row.
func (f *File) badRow(row string, why *rows.InputError) BadRow {
	if f.json {
		text := strings.TrimSpace(row)
		if object, ok := strings.CutSuffix(text, "}"); ok {
			cause, _ := json.Marshal(why.Error())
			text = object + `,"cause":` + string(cause) + "}"
		}
		return BadRow{Text: text, Cause: why}
	}
	separator := string(f.layout.Separator)
	return BadRow{
		Header: f.layout.Header + separator + "cause", Cause: why,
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
			for _, c := range to.cols {
				c.Truncate(len(to.ends))
			}
			continue
		case isBad && bad.Blank && len(f.blank) < maxBlank:
			f.blank = append(f.blank, f.badRow(f.rows.Raw(), bad))
			continue
		}
		if err == nil && f.good+f.bad == 0 && f.config.Rejection != "" {
			for _, c := range to.cols {
				c.Truncate(len(to.ends))
			}
			isBad, bad = true, &rows.InputError{Line: line, Reason: f.config.Rejection, Row: f.typed}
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
		f.good++
	}
	f.metered.text.Store(f.seen)
	return nil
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

// next appends up to maxSheetRows rows to a chunk, or none at the end of the file.
func (f *File) next(to *chunk, maxRows int) error {
	f.started = true
	for len(to.ends) < maxRows && len(f.checked) > 0 {
		n, next := f.available(uint64(maxRows-len(to.ends))), f.checked[0]
		for i, col := range to.cols {
			col.AppendVec(next.cols[i].Slice(f.at, f.at+n))
		}
		to.ends = append(to.ends, next.ends[f.at:f.at+n]...)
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

// available returns the number of rows left in the first chunk, up to maxSheetRows.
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
		for _, c := range over.cols {
			c.Reset()
		}
		over.ends = over.ends[:0]
		err = f.fill(&over, int(min(maxRows-rows, checkRows)))
		rows += uint64(len(over.ends))
	}
	return rows, err
}

// Notes briefly describes how the detected format differs from plain CSV.
func (f *File) Notes() (notes []string) {
	notes = append(notes, f.notes...)
	if f.layout != nil {
		notes = append(notes, f.layout.Notes(f.typed)...)
	}
	return append(notes, f.parser.Notes()...)
}
