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
	// maxStrings is the maximum total size of a workbook's shared strings in bytes.
	maxStrings = 256 << 20
	// maxSheetRows and maxSheetColumns are Excel's limits.
	maxSheetRows    = 1 << 20
	maxSheetColumns = 1 << 14
)

// workbook is an open .xlsx file.
type workbook struct {
	Sheets []worksheet

	files   map[string]*zip.File
	strings stringTable
	styles  []style
	epoch   int64 // day 0 of the date system, in days since 1970
	// uncalculated is set if the program that saved the workbook says that it has not calculated the
	// formulas.
	uncalculated bool
}

// worksheet is one sheet of a workbook.
type worksheet struct {
	Name   string
	Hidden bool
	file   *zip.File
}

// stringTable stores the shared strings in one contiguous buffer.
type stringTable struct {
	all  []byte
	ends []uint32
}

func (t *stringTable) add(s string) { // s may be one of several runs of a string
	t.all = append(t.all, s...)
}

func (t *stringTable) get(i int) (string, bool) {
	if i < 0 || i >= len(t.ends) {
		return "", false
	}
	from := uint32(0)
	if i > 0 {
		from = t.ends[i-1]
	}
	return string(t.all[from:t.ends[i]]), true
}

// errDamaged is the error for a corrupt workbook.
var errDamaged = errors.New("the workbook is damaged: open it in Excel or LibreOffice, and save " +
	"it again")

// openWorkbook reads the list of sheets, the shared strings and the styles.
func openWorkbook(z *zip.Reader) (*workbook, error) {
	b := &workbook{files: map[string]*zip.File{}}
	for _, f := range z.File {
		b.files[cleanPartName(f.Name)] = f
	}
	links := map[string]relationship{}
	if err := b.each("xl/_rels/workbook.xml.rels", func(e xml.StartElement, _ *xmlParser) error {
		if e.Name.Local == "Relationship" {
			links[attr(e, "Id")] = relationship{path.Base(attr(e, "Type")), resolveTarget(attr(e, "Target"))}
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
	err := b.each("xl/workbook.xml", func(e xml.StartElement, _ *xmlParser) error {
		switch e.Name.Local {
		case "workbookPr":
			if isTrue(attr(e, "date1904")) {
				b.epoch = -24107 // 1 January 1904
			}
		case "calcPr":
			onSave := attr(e, "calcOnSave")
			b.uncalculated = isTrue(attr(e, "fullCalcOnLoad")) || onSave != "" && !isTrue(onSave)
		case "sheet":
			l := links[attr(e, "id")]
			if l.kind == "worksheet" && b.files[l.to] != nil {
				b.Sheets = append(b.Sheets, worksheet{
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

// relationship is a reference from the workbook to another part of the archive.
type relationship struct{ kind, to string }

func cleanPartName(name string) string {
	return strings.ToLower(strings.TrimPrefix(strings.ReplaceAll(name, `\`, "/"), "/"))
}

func resolveTarget(name string) string {
	if strings.HasPrefix(name, "/") {
		return cleanPartName(name)
	}
	return cleanPartName(path.Join("xl", name))
}

func attr(e xml.StartElement, name string) string {
	for _, a := range e.Attr {
		if a.Name.Local == name {
			return a.Value
		}
	}
	return ""
}

func isTrue(attribute string) bool { return attribute == "1" || attribute == "true" }

// xmlParser reads one XML part of a workbook.
type xmlParser struct {
	*xml.Decoder
	in io.ReadCloser
}

func openPart(f *zip.File) (*xmlParser, error) {
	in, err := fileio.Member(f)
	if err != nil {
		return nil, err
	}
	return &xmlParser{xml.NewDecoder(in), in}, nil
}

// token returns the next token, without resolving namespaces.
func (p *xmlParser) token() (xml.Token, error) {
	t, err := p.RawToken()
	var syntax *xml.SyntaxError
	if errors.As(err, &syntax) || errors.Is(err, io.ErrUnexpectedEOF) {
		return nil, fmt.Errorf("%w (%w)", errDamaged, err)
	}
	return t, err
}

// text returns the character data up to the end of the current element.
func (p *xmlParser) text() (string, error) {
	var b strings.Builder
	for {
		t, err := p.token()
		if err != nil {
			return "", err
		}
		switch t := t.(type) {
		case xml.CharData:
			b.Write(t)
		case xml.EndElement:
			return b.String(), nil
		}
	}
}

// each calls do for each start element of the named part.
func (b *workbook) each(name string, do func(xml.StartElement, *xmlParser) error) error {
	f := b.files[name]
	if f == nil {
		return fmt.Errorf("%w (%s is missing)", errDamaged, name)
	}
	p, err := openPart(f)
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

// readStrings reads the shared strings, omitting phonetic annotations.
func (b *workbook) readStrings(name string) error {
	phonetic, begun := false, false
	end := func() {
		if begun {
			b.strings.ends = append(b.strings.ends, uint32(len(b.strings.all)))
		}
	}
	err := b.each(name, func(e xml.StartElement, p *xmlParser) error {
		switch e.Name.Local {
		case "si":
			end()
			begun, phonetic = true, false
		case "r":
			phonetic = false
		case "rPh":
			phonetic = true
		case "t":
			text, err := p.text()
			if !phonetic {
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

// unescape decodes escapes such as _x000D_, which Excel uses for characters that XML cannot
// represent.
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
