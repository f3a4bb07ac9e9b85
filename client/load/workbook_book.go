package load

import (
	"archive/zip"
	"encoding/xml"
	"errors"
	"fmt"
	"io"
	"path"
	"strconv"
	"strings"

	"weir/client/fileio"
)

const (
	// maxStrings is how many bytes the texts may have that the cells of a workbook share.
	maxStrings = 256 << 20
	// maxRows and maxColumns are those of Excel.
	maxRows    = 1 << 20
	maxColumns = 1 << 14
)

// book is a workbook.
type book struct {
	Sheets []Sheet

	files   map[string]*zip.File
	strings texts
	styles  []style
	epoch   int64 // days from 1970 to day 0
}

// Sheet is a table of a workbook.
type Sheet struct {
	Name   string
	Hidden bool
	file   *zip.File
}

// texts are strings in one piece of memory.
type texts struct {
	all  []byte
	ends []uint32
}

func (t *texts) add(s string) { // s may be the part of one
	t.all = append(t.all, s...)
}

func (t *texts) get(i int) (string, bool) {
	if i < 0 || i >= len(t.ends) {
		return "", false
	}
	from := uint32(0)
	if i > 0 {
		from = t.ends[i-1]
	}
	return string(t.all[from:t.ends[i]]), true
}

// errDamaged is a workbook that Excel could not open either.
var errDamaged = errors.New("the workbook is damaged: open it in Excel or LibreOffice, and save " +
	"it again")

// is reports whether an archive is a workbook.
func is(z *zip.Reader) bool {
	for _, f := range z.File {
		if name := strings.ToLower(f.Name); name == "xl/workbook.xml" || name == "xl\\workbook.xml" {
			return true
		}
	}
	return false
}

// openWorkbook reads what all sheets share.
func openWorkbook(z *zip.Reader) (*book, error) {
	b := &book{files: map[string]*zip.File{}}
	for _, f := range z.File {
		b.files[clean(f.Name)] = f
	}
	links := map[string]link{}
	if err := b.each("xl/_rels/workbook.xml.rels", func(e xml.StartElement, _ *parser) error {
		if e.Name.Local == "Relationship" {
			links[attr(e, "Id")] = link{path.Base(attr(e, "Type")), target(attr(e, "Target"))}
		}
		return nil
	}); err != nil {
		return nil, err
	}
	for _, l := range links {
		read := map[string]func(string) error{
			"sharedStrings": b.readStrings, "styles": b.readStyles,
		}[l.kind]
		if read == nil || b.files[l.to] == nil {
			continue
		}
		if err := read(l.to); err != nil {
			return nil, err
		}
	}
	b.epoch = -25569 // 30 December 1899
	err := b.each("xl/workbook.xml", func(e xml.StartElement, _ *parser) error {
		switch e.Name.Local {
		case "workbookPr":
			if on := attr(e, "date1904"); on == "1" || on == "true" {
				b.epoch = -24107 // 1 January 1904
			}
		case "sheet":
			l := links[attr(e, "id")]
			if l.kind == "worksheet" && b.files[l.to] != nil {
				b.Sheets = append(b.Sheets, Sheet{
					Name: attr(e, "name"), Hidden: strings.Contains(strings.ToLower(attr(e, "state")), "hidden"),
					file: b.files[l.to],
				})
			}
		}
		return nil
	})
	if err == nil && len(b.Sheets) == 0 {
		err = errors.New("the workbook has no sheet with cells")
	}
	return b, err
}

// link is a file that a workbook refers to.
type link struct{ kind, to string }

func clean(name string) string {
	return strings.ToLower(strings.TrimPrefix(strings.ReplaceAll(name, `\`, "/"), "/"))
}

func target(name string) string {
	if strings.HasPrefix(name, "/") {
		return clean(name)
	}
	return clean(path.Join("xl", name))
}

func attr(e xml.StartElement, name string) string {
	for _, a := range e.Attr {
		if a.Name.Local == name {
			return a.Value
		}
	}
	return ""
}

// parser reads a file of a workbook.
type parser struct {
	*xml.Decoder
	in io.ReadCloser
}

func workbookOpen(f *zip.File) (*parser, error) {
	in, err := fileio.Member(f)
	if err != nil {
		return nil, err
	}
	return &parser{xml.NewDecoder(in), in}, nil
}

// token returns the next token, with the names as they stand.
func (p *parser) token() (xml.Token, error) {
	t, err := p.RawToken()
	var syntax *xml.SyntaxError
	if errors.As(err, &syntax) || errors.Is(err, io.ErrUnexpectedEOF) {
		return nil, fmt.Errorf("%w (%w)", errDamaged, err)
	}
	return t, err
}

// text returns the characters up to the end of the element that was read last.
func (p *parser) text() (string, error) {
	var first string
	var b strings.Builder
	for {
		t, err := p.token()
		if err != nil {
			return "", err
		}
		switch t := t.(type) {
		case xml.CharData:
			if first == "" && b.Len() == 0 {
				first = string(t)
				continue
			}
			b.WriteString(first)
			first = ""
			b.Write(t)
		case xml.EndElement:
			if b.Len() == 0 {
				return first, nil
			}
			return b.String() + first, nil
		}
	}
}

// each calls do for each element of a file.
func (b *book) each(name string, do func(xml.StartElement, *parser) error) error {
	f := b.files[name]
	if f == nil {
		return fmt.Errorf("%w (%s is missing)", errDamaged, name)
	}
	p, err := workbookOpen(f)
	if err != nil {
		return err
	}
	defer p.in.Close()
	for {
		t, err := p.token()
		if errors.Is(err, io.EOF) {
			return nil
		}
		if e, ok := t.(xml.StartElement); ok && err == nil {
			err = do(e, p)
		}
		if err != nil {
			return err
		}
	}
}

// readStrings reads the texts that cells share. Those that say how others are pronounced do not
// count.
func (b *book) readStrings(name string) error {
	spoken, begun := false, false
	end := func() {
		if begun {
			b.strings.ends = append(b.strings.ends, uint32(len(b.strings.all)))
		}
	}
	err := b.each(name, func(e xml.StartElement, p *parser) error {
		switch e.Name.Local {
		case "si":
			end()
			begun, spoken = true, false
		case "r":
			spoken = false
		case "rPh":
			spoken = true
		case "t":
			text, err := p.text()
			if !spoken {
				b.strings.add(unescape(text))
			}
			if len(b.strings.all) > maxStrings {
				return fmt.Errorf("the workbook has more than %d MiB of text: save the sheet as CSV, and "+
					"load that", maxStrings>>20)
			}
			return err
		}
		return nil
	})
	end()
	return err
}

// unescape reads _x000D_, as which Excel writes what XML cannot have.
func unescape(text string) string {
	if !strings.Contains(text, "_x") {
		return text
	}
	var b strings.Builder
	for {
		at := strings.Index(text, "_x")
		if at < 0 || at+7 > len(text) {
			return b.String() + text
		}
		code, err := strconv.ParseUint(text[at+2:at+6], 16, 16)
		if err != nil || text[at+6] != '_' || code == 0 || code >= 0xd800 && code < 0xe000 {
			b.WriteString(text[:at+2])
			text = text[at+2:]
			continue
		}
		b.WriteString(text[:at])
		b.WriteRune(rune(code))
		text = text[at+7:]
	}
}
