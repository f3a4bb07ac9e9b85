package load

import (
	"archive/zip"
	"bufio"
	"bytes"
	"errors"
	"fmt"
	"io"
	"path/filepath"
	"strings"
	"sync/atomic"

	"weir/client/detect"
	"weir/client/fileio"
)

// content is how the bytes of a file become text.
type content struct {
	in      io.ReaderAt
	metered *meter // in, as the rows are read
	// open gives UTF-8 without a byte-order mark, from the beginning.
	open  func(in io.ReaderAt) (io.Reader, error)
	json  bool
	typed bool // a table whose values have types
	coded bool // U+FFFD stands for bytes that are no characters
	notes []string
	whole *atomic.Bool // of a file that is followed: its last line has ended
}

// meter notes how far a file has been read.
type meter struct {
	in   io.ReaderAt
	read atomic.Int64
	text atomic.Int64 // that was made of it
}

func (m *meter) ReadAt(p []byte, at int64) (int, error) {
	n, err := m.in.ReadAt(p, at)
	if end := at + int64(n); end > m.read.Load() {
		m.read.Store(end)
	}
	return n, err
}

// Size lets archives be read.
func (m *meter) Size() int64 {
	size, err := fileio.Size(m.in)
	if err != nil {
		return 0
	}
	return size
}

// Bytes returns how many bytes of the file stand for so much of its text, about, while other
// goroutines read it.
func (c *content) Bytes(text int64) int64 {
	if all := c.metered.text.Load(); text < all {
		return int64(float64(text) / float64(all) * float64(c.metered.read.Load()))
	}
	return c.metered.read.Load()
}

// fileKind is how a file stores its rows.
type fileKind string

// The kinds. Text may be compressed.
const (
	fileText fileKind = "text"
	workbook fileKind = "xlsx"
	Parquet  fileKind = "parquet"
)

// kindOf knows a file by its bytes, never by its name. What nobody here reads is refused, with what
// to do instead.
func kindOf(in io.ReaderAt) (fileKind, error) {
	head := make([]byte, 512)
	n, err := in.ReadAt(head, 0)
	if err != nil && !errors.Is(err, io.EOF) {
		return "", fmt.Errorf("read the file: %w", err)
	}
	head = head[:n]
	switch {
	case bytes.HasPrefix(head, []byte("PAR1")):
		return Parquet, nil
	case bytes.HasPrefix(head, []byte("PARE")):
		return "", errors.New("the Parquet file is encrypted: write it without encryption")
	case bytes.HasPrefix(head, []byte("\xd0\xcf\x11\xe0\xa1\xb1\x1a\xe1")):
		return "", oldOffice(in)
	case bytes.HasPrefix(head, []byte("PK\x03\x04")):
		z, err := fileio.Archive(in)
		if err != nil {
			return "", fmt.Errorf("the archive is damaged or not complete: %w", err)
		}
		return archived(z)
	case bytes.HasPrefix(head, []byte("%PDF")):
		return "", errors.New("the file is a PDF: export the table as CSV or .xlsx where it was made")
	}
	return fileText, markup(head)
}

// markup refuses web pages and XML, as which many programs write what they call .xls.
func markup(head []byte) error {
	text := strings.ToLower(strings.TrimSpace(strings.TrimPrefix(string(head), "\ufeff")))
	for _, tag := range []string{"<html", "<!doctype html", "<table", "<?xml", "<meta", "<head"} {
		if strings.HasPrefix(text, tag) {
			return errors.New("the file is a web page or XML, whatever its name says: open it in Excel or " +
				"LibreOffice, and save it as .xlsx or CSV")
		}
	}
	return nil
}

// oldOffice says what is in a file of Microsoft's old format.
func oldOffice(in io.ReaderAt) error {
	wide := func(s string) []byte {
		var b []byte
		for _, c := range []byte(s) {
			b = append(b, c, 0)
		}
		return b
	}
	buf, locked := make([]byte, 1<<20), wide("EncryptedPackage")
	for at := int64(0); ; at += int64(len(buf) - len(locked)) {
		n, err := in.ReadAt(buf, at)
		if bytes.Contains(buf[:n], locked) {
			return errors.New("the workbook has a password: save a copy without it (in Excel: File, Info, " +
				"Protect Workbook, Encrypt with Password), and load that")
		}
		if err != nil {
			return errors.New("the file is an old .xls workbook: open it in Excel or LibreOffice, and " +
				"save it as .xlsx or CSV")
		}
	}
}

// archived says what is in an archive.
func archived(z *zip.Reader) (fileKind, error) {
	if is(z) {
		return workbook, nil
	}
	for _, f := range z.File {
		what := ""
		switch strings.ToLower(f.Name) {
		case "xl/workbook.bin":
			what = "a binary workbook (.xlsb)"
		case "content.xml":
			what = "an OpenDocument file (.ods)"
		case "word/document.xml":
			what = "a Word document"
		case "index/document.iwa":
			what = "a Numbers document"
		default:
			continue
		}
		return "", fmt.Errorf("the file is %s: open it where it was made or in LibreOffice, and save "+
			"the table as .xlsx or CSV", what)
	}
	return fileText, nil
}

// contentOf finds out how a file becomes text.
func (f *File) contentOf(in io.ReaderAt) (c content, err error) {
	c.in, c.metered, c.whole = in, &meter{in: in}, new(atomic.Bool)
	kind, err := kindOf(in)
	if err != nil {
		return c, err
	}
	if kind != fileText && f.config.Follow {
		return c, fmt.Errorf("a file of this kind (%s) is written at once, and does not grow", kind)
	}
	switch kind {
	case Parquet:
		c.typed = true
		if f.config.EmptyRows == "" {
			f.config.EmptyRows = "null"
		}
		c.open = func(in io.ReaderAt) (io.Reader, error) {
			size, err := fileio.Size(in)
			if err != nil {
				return nil, err
			}
			t, err := openParquet(in, size)
			if err != nil {
				return nil, err
			}
			return t.Text(), nil
		}
	case workbook:
		c.typed = true
		err = f.openSheet(&c)
	default:
		c.json = f.config.JSON
		err = f.openText(&c)
	}
	return c, err
}

// openText finds the encoding.
func (f *File) openText(c *content) error {
	in, err := fileio.OpenUnpack(c.in)
	if err != nil {
		return err
	}
	text, err := detect.FindText(in, f.config.Checked, f.config.Options)
	if err != nil {
		return err
	}
	if c.coded = text.Name != ""; c.coded {
		c.notes = append(c.notes, text.Name)
	}
	c.open = func(in io.ReaderAt) (io.Reader, error) {
		if f.config.Follow {
			return &growing{in: in, text: text, whole: c.whole}, nil
		}
		unpacked, err := fileio.OpenUnpack(in)
		if err != nil {
			return nil, err
		}
		return text.Reader(bufio.NewReaderSize(unpacked, 64<<10)), nil
	}
	return nil
}

// openSheet finds the sheet whose header names the columns.
func (f *File) openSheet(c *content) error {
	z, err := fileio.Archive(c.in)
	if err != nil {
		return err
	}
	book, err := openWorkbook(z)
	if err != nil {
		return err
	}
	sheets, err := f.sheets(book)
	if err != nil {
		return err
	}
	if len(book.Sheets) > 1 {
		c.notes = append(c.notes, fmt.Sprintf("sheet %q", sheets[0].Name))
	}
	if len(sheets) > 1 {
		c.notes = append(c.notes, fmt.Sprintf("%d other sheets have the same columns: load them with "+
			"--sheet %q and so on", len(sheets)-1, sheets[1].Name))
	}
	sheet := sheets[0]
	c.open = func(in io.ReaderAt) (io.Reader, error) {
		if m, ok := in.(*meter); ok {
			m.read.Store(m.Size()) // parts of archives are read in any order
		}
		return book.Text(sheet)
	}
	return nil
}

// sheets returns those that fit the relation, or the one that is named.
func (f *File) sheets(book *book) (fit []Sheet, err error) {
	var first error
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
		if err := f.fits(head); err != nil {
			if first == nil && len(bytes.TrimSpace(head)) > 0 {
				first = fmt.Errorf("sheet %q: %w", s.Name, err)
			}
			continue
		}
		fit = append(fit, s)
	}
	switch {
	case len(fit) > 0:
		return fit, nil
	case first != nil:
		return nil, first
	case f.config.Sheet != "":
		return nil, fmt.Errorf("the workbook has no sheet %q with cells, but %s", f.config.Sheet,
			strings.Join(names, ", "))
	}
	return nil, fmt.Errorf("the workbook has no visible sheet with cells; of %s name one with --sheet",
		strings.Join(names, ", "))
}

// fits reports why a sheet has no header for the relation, or none at all if that is not made yet.
func (f *File) fits(head []byte) error {
	opt := f.config.Options
	opt.Separator = ","
	if len(f.schema.Types) == 0 {
		_, _, err := detect.FreeLayout(head, opt)
		return err
	}
	_, err := detect.FindLayout(head, f.schema.Relation.Name, f.schema.Columns(), opt)
	return err
}

// growing gives the lines of a file that have ended, and io.EOF behind them for the time being.
type growing struct {
	in    io.ReaderAt
	text  *detect.Text
	whole *atomic.Bool
	at    int64  // up to which it was given
	last  []byte // before that place
	part  io.Reader
}

func (g *growing) Read(p []byte) (int, error) {
	for {
		if g.part == nil {
			end, err := g.ended()
			if err != nil {
				return 0, err
			}
			if end == g.at {
				return 0, io.EOF
			}
			g.part = g.text.Reader(bufio.NewReaderSize(io.NewSectionReader(g.in, g.at, end-g.at), 64<<10))
			g.at = end
			if g.last, err = g.before(); err != nil {
				return 0, err
			}
		}
		n, err := g.part.Read(p)
		if errors.Is(err, io.EOF) {
			g.part, err = nil, nil
		}
		if n > 0 || err != nil {
			return n, err
		}
	}
}

// errReplaced says that a file that was followed has other text now where it was read: it was
// emptied and written anew.
var errReplaced = errors.New("the file was emptied and written anew")

// before returns what stands before the present place.
func (g *growing) before() ([]byte, error) {
	last := make([]byte, min(g.at, 64))
	n, err := g.in.ReadAt(last, g.at-int64(len(last)))
	if err != nil && !errors.Is(err, io.EOF) {
		return nil, fmt.Errorf("read the file: %w", err)
	}
	return last[:n], nil
}

// ended returns where the last line ends that has its end.
func (g *growing) ended() (int64, error) {
	last, err := g.before()
	if err == nil && !bytes.Equal(last, g.last) {
		err = errReplaced
	}
	if err != nil {
		return 0, err
	}
	size, err := fileio.Size(g.in)
	if err != nil {
		return 0, err
	}
	wide := strings.HasPrefix(g.text.Name, "utf-16")
	if wide {
		size -= (size - g.at) % 2
	}
	if g.whole.Load() {
		return max(size, g.at), nil
	}
	buf := make([]byte, 64<<10)
	for end := size; end > g.at; {
		begin := max(g.at, end-int64(len(buf)))
		part := buf[:end-begin]
		if _, err := g.in.ReadAt(part, begin); err != nil && !errors.Is(err, io.EOF) {
			return 0, fmt.Errorf("read the file: %w", err)
		}
		for i := bytes.LastIndexByte(part, '\n'); i >= 0; i = bytes.LastIndexByte(part[:i], '\n') {
			if !wide {
				return begin + int64(i) + 1, nil
			}
			if even := i &^ 1; part[even]+part[even+1] == '\n' {
				return begin + int64(even) + 2, nil
			}
		}
		end = begin
	}
	return g.at, nil
}

// Format finds out whether a name or --format says JSON or CSV, for files that are text.
func Format(format, file string) (json bool, err error) {
	if format == "" {
		format = filepath.Ext(unpacked(file))
	}
	switch strings.ToLower(strings.TrimPrefix(format, ".")) {
	case "csv", "tsv", "txt", "tab":
		return false, nil
	case "ndjson", "jsonl":
		return true, nil
	case "xlsx", "xlsm", "xls", "parquet":
		return false, fmt.Errorf("the name of %s says %s, but the file is text: use --format csv or "+
			"--format ndjson", file, strings.TrimPrefix(filepath.Ext(file), "."))
	}
	return false, fmt.Errorf("the name of %s says neither CSV nor NDJSON: use --format", file)
}

// packed are the endings of compressed files. Whether one is compressed its bytes say; its name
// says only the format of its rows.
var packed = map[string]bool{".gz": true, ".zst": true, ".bz2": true, ".zip": true}

// unpacked is a file's name without the ending that a compression gives it.
func unpacked(file string) string {
	if ext := filepath.Ext(file); packed[strings.ToLower(ext)] {
		return strings.TrimSuffix(file, ext)
	}
	return file
}
