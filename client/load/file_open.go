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

// FORMER PACKAGE files reads files that people, spreadsheets and other systems have written, and
// loads each of their rows once.
//
//	a file --> Open --> File: rows --> Loader --> client.Writer
//	             |        '-- bad ones --> Config.Aside
//	             '-- knows the file again by its text: goes on behind what is in
//
// Text, workbooks and Parquet files go the same way: package workbook and package parquet write a
// table as text, in which what has a type in the file stands without quotes. So the header, bad
// rows, and the place where a load goes on are found in one way for all. A table is decoded again
// for its marks: that costs time, but no memory and no disk.
//
// It asks the file what it proves, and the user what it leaves open. It never guesses.

const (
	// maxChecked is how many bytes of a file are read as rows before the first row is given.
	maxChecked = 64 << 20
	// MaxListed is how many bad rows an error lists.
	MaxListed = 10

	headBytes = 64 << 10 // in which the header is looked for
	checkRows = 4096     // in a piece of what was checked
)

// FileConfig says how a file is read.
type FileConfig struct {
	detect.Options
	JSON  bool   // lines of JSON, if it is text
	Sheet string // of a workbook; empty: the first whose header fits
	// Aside takes each bad row as it stands in the file, and the others are loaded. Without it
	// the file is refused if a row is bad.
	Aside func(BadRow) error
	// MaxBad is how many rows may go aside; beyond, the file is taken for a wrong one.
	MaxBad Share
	// Checked is how many bytes are checked first; 0 means maxChecked.
	Checked int64
	// SkipLast is how many lines at the end of the file are left out. Below 0 nobody has said, and a
	// last line that looks like a total is refused.
	SkipLast int
	// Growing says that the file may still be written: a last line that has no line end waits.
	Growing bool
	// Refused says why the network has refused the first row that is not in yet: it is bad.
	Refused string
	// Follow says that rows will come behind the present end: see File.More.
	Follow bool
	Resume
}

// File is a client.Source over a file. What the file proves about its encoding, separator, header,
// dates and decimal marks is used; what it leaves open is refused with a *detect.Refusal.
type File struct {
	content
	rows   rows.Reader
	config FileConfig
	schema *rows.Schema

	limit   int64 // bytes of the text that count
	waits   int   // number of the last line if it waits for its end
	layout  *detect.Layout
	reading *detect.Reading
	checked []piece  // rows that are not yet given
	at      int      // of the first piece, how many rows are
	given   bool     // rows have been given
	good    int      // rows that were read, but for those that are in already
	bad     int      // and those that went aside
	blank   []BadRow // that were read last: bad if a row follows
	end     bool
	seen    int64 // end of the last row that was read, also of one that went aside
	marks
}

// piece has rows, and for each how many bytes of text there are up to its end.
type piece struct {
	cols []*value.Vec
	ends []int64
}

// BadRow is a row that goes aside. Text and Header have a column more, named cause: once the row is
// mended, the file can be loaded without it.
type BadRow struct {
	Header string // of CSV
	Text   string
	Cause  *rows.InputError
}

// BadRows are the rows for which a file is refused.
type BadRows struct {
	Listed []*rows.InputError // the first MaxListed
	Count  int
	Last   int // how many stand at the end of the file, where a total does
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

// OpenFile finds out how a file is written, where it goes on, and checks its rows, up to maxChecked
// bytes. A compressed file counts as what it unpacks to. What the file leaves open is refused all
// at once.
func OpenFile(in io.ReaderAt, schema *rows.Schema, config FileConfig) (*File, error) {
	f, err := fileOpen(in, schema, config)
	return f, config.all(err, func(config FileConfig) error {
		_, err := fileOpen(in, schema, config)
		return err
	})
}

func fileOpen(in io.ReaderAt, schema *rows.Schema, config FileConfig) (*File, error) {
	if config.Checked == 0 {
		config.Checked = maxChecked
	}
	if err := config.Check(); err != nil {
		return nil, err
	}
	f := &File{
		limit: math.MaxInt64, config: config, schema: schema, reading: detect.NewReading(config.Options),
	}
	if err := f.find(in); err != nil {
		return nil, err
	}
	f.reading.Rows = f.typed
	if err := f.resume(); err != nil {
		return nil, err
	}
	bad, err := f.check()
	if err == nil && f.reading.Open() {
		f.reading.Learn = true
		if _, err = f.check(); err == nil {
			err = f.reading.Settle()
		}
		if err == nil {
			bad, err = f.check()
		}
	}
	if err != nil {
		return nil, err
	}
	if bad.Count > 0 && (config.Aside == nil || config.MaxBad.Below(f.bad, f.good)) {
		return nil, bad
	}
	if err := f.total(); err != nil {
		return nil, err
	}
	return f, f.resumeCounted()
}

// errEmpty is a file without a line.
var errEmpty = &rows.InputError{Line: 1, Reason: "the file has no header with column names"}

// known reports whether rows of a file are in, as far as its beginning says.
func known(in io.ReaderAt, schema *rows.Schema, config FileConfig) bool {
	config.Checked, config.Follow = headBytes, false
	f := &File{
		limit: math.MaxInt64, config: config, schema: schema, reading: detect.NewReading(config.Options),
	}
	if f.find(in) != nil {
		return false
	}
	known, _, err := f.known()
	return err == nil && known != nil
}

// grows reports whether a file is text that can grow: what is packed is written at once.
func grows(in io.ReaderAt) bool {
	kind, err := kindOf(in)
	return err == nil && kind == fileText && !fileio.Packed(in)
}

// find finds the kind of file, its encoding and the layout.
func (f *File) find(in io.ReaderAt) (err error) {
	if f.content, err = f.contentOf(in); err != nil {
		return err
	}
	if f.config.SkipLast > 0 {
		if f.limit, err = f.endWithout(f.config.SkipLast); err != nil {
			return err
		}
	}
	if f.config.Growing && !f.config.Follow && !f.typed {
		if err := f.holdHalfLine(); err != nil {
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

// characters opens the text that counts from its beginning: UTF-8, without a byte-order mark.
func (f *File) characters() (io.Reader, error) {
	text, err := f.open(f.in)
	if err != nil || f.limit == math.MaxInt64 {
		return text, err
	}
	return io.LimitReader(text, f.limit), nil
}

// begin opens the rows from the first on.
func (f *File) begin() error {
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
		f.rows = rows.NewJSON(text, f.schema, f.reading, f.config.Ignore, f.coded)
		f.rows.More(f.config.Follow)
		return nil
	}
	table := &rows.CSV{
		Records: detect.NewRecords(text, f.layout.Separator), Schema: f.schema, Layout: f.layout,
		Reading: f.reading, Options: &f.config.Options, Coded: f.coded, Typed: f.typed,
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

// check reads rows until enough bytes are read, and keeps them.
func (f *File) check() (*BadRows, error) {
	bad := &BadRows{}
	if err := f.begin(); err != nil {
		return nil, err
	}
	aside := f.config.Aside
	defer func() { f.config.Aside = aside }()
	var kept []BadRow
	lastGood := -1 // how many rows were good at the last bad one
	f.config.Aside = func(row BadRow) error {
		if bad.Count++; bad.Count <= MaxListed {
			bad.Listed = append(bad.Listed, row.Cause)
		}
		if bad.Last++; f.good > lastGood {
			bad.Last, lastGood = 1, f.good
		}
		if aside != nil {
			kept = append(kept, row)
		}
		return nil
	}
	for read := int64(0); !f.end && read <= f.config.Checked; {
		next := piece{cols: f.schema.NewColumns(checkRows)}
		if err := f.fill(&next, checkRows); err != nil {
			return nil, err
		}
		if _, read = f.rows.Place(); f.reading.Open() && !f.reading.Learn {
			return bad, nil
		}
		if !f.reading.Learn && len(next.ends) > 0 {
			f.checked = append(f.checked, next)
		}
	}
	if !f.end || f.good > lastGood || f.good == 0 || f.json {
		bad.Last = 0
	}
	if f.reading.Learn || aside == nil || f.config.MaxBad.Below(f.bad, f.good) {
		return bad, nil
	}
	for _, row := range kept {
		if err := aside(row); err != nil {
			return nil, err
		}
	}
	return bad, nil
}

// badRow writes the cause behind a row.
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

// maxBlank is how many rows of separators alone are held back until a row follows.
const maxBlank = 10_000

// fill reads rows from the file; bad ones go aside. Those that are in already are passed over.
func (f *File) fill(to *piece, most int) error {
	for len(to.ends) < most {
		err := f.rows.Next(to.cols)
		line, end := f.rows.Place()
		bad, isBad := errors.AsType[*rows.InputError](err)
		switch isIn := end <= f.from.Next || line < f.first; {
		case errors.Is(err, io.EOF):
			f.end = true
			if !f.config.Follow { // spreadsheets write rows of separators below a table
				f.blank = nil
			}
			f.metered.text.Store(f.seen)
			return nil
		case err != nil && !isBad:
			return err
		case isIn:
			for _, c := range to.cols {
				c.Truncate(len(to.ends))
			}
			continue
		case isBad && bad.Blank && len(f.blank) < maxBlank:
			f.blank = append(f.blank, f.badRow(f.rows.Raw(), bad))
			continue
		}
		if err == nil && f.good+f.bad == 0 && f.config.Refused != "" {
			for _, c := range to.cols {
				c.Truncate(len(to.ends))
			}
			isBad, bad = true, &rows.InputError{Line: line, Reason: f.config.Refused, Row: f.typed}
		}
		for _, row := range f.blank {
			if err := f.putAside(row); err != nil {
				return err
			}
		}
		f.blank = nil
		if f.seen = end; isBad {
			if err := f.putAside(f.badRow(f.rows.Raw(), bad)); err != nil {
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

// putAside sends a bad row aside, or returns why it is bad.
func (f *File) putAside(row BadRow) error {
	if f.config.Aside == nil {
		return row.Cause
	}
	f.bad++
	if f.given && f.config.MaxBad.Below(f.bad, f.good) {
		return fmt.Errorf("more than %s are bad; the last one: %w", f.config.MaxBad, row.Cause)
	}
	return f.config.Aside(row)
}

// next gives up to max rows, none at the end.
func (f *File) next(to *piece, most int) error {
	f.given = true
	for len(to.ends) < most && len(f.checked) > 0 {
		n, next := f.take(uint64(most-len(to.ends))), f.checked[0]
		for i, col := range to.cols {
			col.AppendVec(next.cols[i].Slice(f.at, f.at+n))
		}
		to.ends = append(to.ends, next.ends[f.at:f.at+n]...)
		f.pass(n)
	}
	if len(to.ends) > 0 || f.end {
		return nil
	}
	err := f.fill(to, most)
	if err == nil && f.reading.Open() {
		err = f.reading.Late()
	}
	return err
}

// More lets Fill go on behind the present end of a file that is followed. If nobody writes to the
// file any more, its last line counts without a line end, too.
func (f *File) More(ended bool) {
	f.end = false
	f.whole.Store(ended)
	f.rows.More(!ended)
}

// Fill implements client.Source.
func (f *File) Fill(cols []*value.Vec, most int) (int, error) {
	to := piece{cols: cols}
	err := f.next(&to, most)
	return len(to.ends), err
}

// take returns how many of max rows the first piece has.
func (f *File) take(most uint64) int {
	return int(min(most, uint64(len(f.checked[0].ends)-f.at)))
}

// pass gives up rows of the first piece.
func (f *File) pass(n int) {
	if f.at += n; f.at == len(f.checked[0].ends) {
		f.checked, f.at = f.checked[1:], 0
	}
}

// Skip implements client.Source. Rows that went aside do not count.
func (f *File) Skip(most uint64) (rows uint64, err error) {
	for rows < most && len(f.checked) > 0 {
		n := f.take(most - rows)
		f.pass(n)
		rows += uint64(n)
	}
	over := piece{cols: f.schema.NewColumns(checkRows)}
	for rows < most && !f.end && err == nil {
		for _, c := range over.cols {
			c.Reset()
		}
		over.ends = over.ends[:0]
		err = f.fill(&over, int(min(most-rows, checkRows)))
		rows += uint64(len(over.ends))
	}
	return rows, err
}

// Notes say in a few words what was found out about a file that is no plain one.
func (f *File) Notes() (notes []string) {
	notes = append(notes, f.notes...)
	if f.layout != nil {
		notes = append(notes, f.layout.Notes(f.typed)...)
	}
	return append(notes, f.reading.Notes()...)
}

// Share is a number of rows, or a share of them.
type Share = toleranceShare

// ParseShare reads a number, such as 100, or a share, such as 0.5%.
func ParseShare(text string) (Share, error) { return parseTolerance(text) }
