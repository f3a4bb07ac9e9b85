package load

import (
	"archive/zip"
	"bufio"
	"bytes"
	"cmp"
	"errors"
	"fmt"
	"io"
	"path/filepath"
	"strings"
	"sync/atomic"

	"weir/client/detect"
	"weir/client/fileio"
	"weir/stream/value"
)

// content describes how to convert the bytes of a file to text.
type content struct {
	in      io.ReaderAt
	metered *meter // wraps in, to measure progress
	// open returns the text from its beginning, as UTF-8 without a byte-order mark.
	open func(in io.ReaderAt) (io.Reader, error)
	// typed returns the rows of a workbook or Parquet file, and is nil for text. It is given the
	// type of the column into which each field is loaded.
	typed            func(io.ReaderAt, *detect.Layout, []value.Type) (typedRows, error)
	declared         *parquetTable // the schema, if the file has one
	json             bool
	array            bool // one JSON array or object of columns, converted to a line for each row
	transcoded       bool // converted from another encoding, so U+FFFD marks invalid bytes
	notes            []string
	lastLineComplete *atomic.Bool // for a followed file: treat the last line as complete
}

// meter records how far a file has been read.
type meter struct {
	in   io.ReaderAt
	read atomic.Int64
	text atomic.Int64 // bytes of text produced from it
}

func (m *meter) ReadAt(p []byte, at int64) (int, error) {
	n, err := m.in.ReadAt(p, at)
	if end := at + int64(n); end > m.read.Load() {
		m.read.Store(end)
	}
	return n, err
}

// Size returns the size of the file, which reading an archive requires.
func (m *meter) Size() int64 {
	size, err := fileio.Size(m.in)
	if err != nil {
		return 0
	}
	return size
}

// Bytes estimates the number of file bytes that correspond to the given amount of text. It may be
// called while other goroutines read the file.
func (c *content) Bytes(text int64) int64 {
	if all := c.metered.text.Load(); text < all {
		return int64(float64(text) / float64(all) * float64(c.metered.read.Load()))
	}
	return c.metered.read.Load()
}

// fileKind is the container format of a file.
type fileKind string

// The container formats. Text may be compressed.
const (
	fileText     fileKind = "text"
	fileWorkbook fileKind = "xlsx"
	fileParquet  fileKind = "parquet"
)

// kindOf recognises a file by its magic number, never by its name. For an unsupported format, the
// error explains how to convert it.
func kindOf(in io.ReaderAt) (fileKind, error) {
	head := make([]byte, 512)
	n, err := in.ReadAt(head, 0)
	if err != nil && !errors.Is(err, io.EOF) {
		return "", fmt.Errorf("read the file: %w", err)
	}
	head = head[:n]
	switch {
	case bytes.HasPrefix(head, []byte("PAR1")):
		return fileParquet, nil
	case bytes.HasPrefix(head, []byte("PARE")):
		return "", errors.New("the Parquet file is encrypted: write it without encryption")
	case bytes.HasPrefix(head, []byte("\xd0\xcf\x11\xe0\xa1\xb1\x1a\xe1")):
		return "", legacyOfficeError(in)
	case bytes.HasPrefix(head, []byte("PK\x03\x04")):
		z, err := fileio.Archive(in)
		if err != nil {
			return "", fmt.Errorf("the archive is damaged or incomplete: %w", err)
		}
		return archiveKind(z)
	case bytes.HasPrefix(head, []byte("%PDF")):
		return "", errors.New("the file is a PDF: export the table as CSV or .xlsx where it was made")
	}
	return fileText, refuseMarkup(head)
}

// refuseMarkup returns an error for HTML and XML, which many programs export under the extension
// .xls.
func refuseMarkup(head []byte) error {
	text := strings.ToLower(strings.TrimSpace(strings.TrimPrefix(string(head), "\ufeff")))
	for _, tag := range []string{"<html", "<!doctype html", "<table", "<?xml", "<meta", "<head"} {
		if strings.HasPrefix(text, tag) {
			return errors.New("the file is a web page or XML, whatever its name says: open it in Excel or " +
				"LibreOffice, and save it as .xlsx or CSV")
		}
	}
	return nil
}

// legacyOfficeError returns the error for an OLE compound file, which is either an encrypted or an
// old .xls workbook.
func legacyOfficeError(in io.ReaderAt) error {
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

// archiveKind determines the format of a zip archive from its members.
func archiveKind(z *zip.Reader) (fileKind, error) {
	if fileio.IsWorkbook(z) {
		return fileWorkbook, nil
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

// contentOf determines how to convert a file to text.
func (f *File) contentOf(in io.ReaderAt) (c content, err error) {
	c.in, c.metered, c.lastLineComplete = in, &meter{in: in}, new(atomic.Bool)
	kind, err := kindOf(in)
	if err != nil {
		return c, err
	}
	if kind != fileText && f.config.Follow {
		return c, fmt.Errorf("%s files do not grow, so they cannot be followed", kind)
	}
	switch kind {
	case fileParquet:
		err = f.openParquet(&c)
	case fileWorkbook:
		f.config.Cells = true
		err = f.openSheet(&c)
	default:
		c.json = f.config.JSON
		err = f.openText(&c)
	}
	return c, err
}

// openText determines the encoding of a text file.
func (f *File) openText(c *content) error {
	in, err := fileio.Decompress(c.in)
	if err != nil {
		return err
	}
	text, err := detect.FindText(in, f.config.Checked, f.config.Options)
	if err != nil {
		return err
	}
	if c.transcoded = text.Name != ""; c.transcoded {
		c.notes = append(c.notes, text.Name)
	}
	if c.json && !f.config.Follow {
		object, err := onlyObject(c.in, text, maxColumnsJSON)
		if err != nil {
			return err
		}
		if lines := columnsAsLines(object, f.schema.Columns()); lines != nil {
			c.array = true
			c.notes = append(c.notes, "one object of columns, in which pandas writes times as "+
				"milliseconds since 1970 by default")
			c.open = func(io.ReaderAt) (io.Reader, error) { return bytes.NewReader(lines), nil }
			return nil
		}
	}
	array := c.json && !f.config.Follow && isArray(c.in, text)
	c.array = array
	c.open = func(in io.ReaderAt) (io.Reader, error) {
		if f.config.Follow {
			return &growingReader{in: in, text: text, lastLineComplete: c.lastLineComplete}, nil
		}
		unpacked, err := fileio.Decompress(in)
		if err != nil {
			return nil, err
		}
		characters := text.Reader(bufio.NewReaderSize(unpacked, 64<<10))
		if array {
			return newArrayReader(characters), nil
		}
		return characters, nil
	}
	return nil
}

// openParquet reads the schema of a Parquet file.
func (f *File) openParquet(c *content) error {
	f.config.EmptyRows = cmp.Or(f.config.EmptyRows, "null")
	size, err := fileio.Size(c.in)
	if err != nil {
		return err
	}
	table, err := openParquet(c.in, size)
	if err != nil {
		return err
	}
	c.declared = table
	c.open = func(io.ReaderAt) (io.Reader, error) { return table.Text(), nil }
	c.typed = func(in io.ReaderAt, _ *detect.Layout, targets []value.Type) (typedRows, error) {
		metered, err := openParquet(in, size)
		if err != nil {
			return nil, err
		}
		if m, ok := in.(*meter); ok {
			m.read.Store(0) // the footer has been read
		}
		return metered.rows(targets), nil
	}
	return nil
}

// growingReader reads the complete lines of a growing file. It returns io.EOF after the last one,
// and more data once the file has grown.
type growingReader struct {
	in               io.ReaderAt
	text             *detect.Text
	lastLineComplete *atomic.Bool
	at               int64  // offset up to which data has been returned
	last             []byte // the bytes just before that offset
	part             io.Reader
}

func (g *growingReader) Read(p []byte) (int, error) {
	for {
		if g.part == nil {
			end, err := g.completeEnd()
			if err != nil {
				return 0, err
			}
			if end == g.at {
				return 0, io.EOF
			}
			decode := g.text.Continuation
			if g.at == 0 {
				decode = g.text.Reader
			}
			g.part = decode(bufio.NewReaderSize(io.NewSectionReader(g.in, g.at, end-g.at), 64<<10))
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

// errReplaced reports that the part of a followed file that was already read has changed, because
// the file was truncated and rewritten.
var errReplaced = errors.New("the file was truncated and rewritten")

// before returns the bytes just before the current offset.
func (g *growingReader) before() ([]byte, error) {
	last := make([]byte, min(g.at, 64))
	n, err := g.in.ReadAt(last, g.at-int64(len(last)))
	if err != nil && !errors.Is(err, io.EOF) {
		return nil, fmt.Errorf("read the file: %w", err)
	}
	return last[:n], nil
}

// completeEnd returns the offset after the last complete line.
func (g *growingReader) completeEnd() (int64, error) {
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
	if g.lastLineComplete.Load() {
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

// Format determines from --format or from the file name whether a text file is JSON or CSV.
func Format(format, file string) (json bool, err error) {
	format = cmp.Or(format, filepath.Ext(trimCompressedExt(file)))
	switch strings.ToLower(strings.TrimPrefix(format, ".")) {
	case "csv", "tsv", "txt", "tab":
		return false, nil
	case "ndjson", "jsonl", "json":
		return true, nil
	case "xlsx", "xlsm", "xls", "parquet":
		return false, fmt.Errorf("the name of %s says %s, but the file is text: use --format csv or "+
			"--format ndjson", file, strings.TrimPrefix(filepath.Ext(file), "."))
	}
	return false, fmt.Errorf("the name of %s says neither CSV nor JSON: use --format", file)
}

// compressedExts lists the extensions of compressed files. They are only stripped to find the
// extension of the row format; compression itself is detected from the contents.
var compressedExts = map[string]bool{".gz": true, ".zst": true, ".bz2": true, ".zip": true}

// trimCompressedExt returns a file name without its compression extension.
func trimCompressedExt(file string) string {
	if ext := filepath.Ext(file); compressedExts[strings.ToLower(ext)] {
		return strings.TrimSuffix(file, ext)
	}
	return file
}
