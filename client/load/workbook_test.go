package load

import (
	"archive/zip"
	"bytes"
	"fmt"
	"io"
	"runtime"
	"strings"
	"testing"

	"weir/internal/fuzztest"
)

// sheet returns the text of a workbook whose only sheet has the given XML rows.
func sheet(t testing.TB, rows string) (string, error) {
	text, err := opened(t, rows)
	if err != nil {
		return "", err
	}
	all, err := io.ReadAll(io.LimitReader(text, 4<<20))
	return string(all), err
}

func opened(t testing.TB, rows string) (io.Reader, error) {
	var b bytes.Buffer
	z := zip.NewWriter(&b)
	for name, text := range map[string]string{
		"xl/workbook.xml": `<workbook><sheets><sheet name="a" r:id="r1"/></sheets></workbook>`,
		"xl/_rels/workbook.xml.rels": `<Relationships><Relationship Id="r1" Type="x/worksheet" ` +
			`Target="worksheets/a.xml"/></Relationships>`,
		"xl/worksheets/a.xml": rows,
	} {
		w, err := z.Create(name)
		if err == nil {
			_, err = io.WriteString(w, text)
		}
		if err != nil {
			t.Fatal(err)
		}
	}
	if err := z.Close(); err != nil {
		t.Fatal(err)
	}
	r, err := zip.NewReader(bytes.NewReader(b.Bytes()), int64(b.Len()))
	if err != nil {
		t.Fatal(err)
	}
	book, err := openWorkbook(r)
	if err != nil {
		return nil, err
	}
	return book.Text(book.Sheets[0])
}

// TestMergedTextOverEmptyRows checks that a long string merged across many rows is not held in
// memory once per row.
func TestMergedTextOverEmptyRows(t *testing.T) {
	text, err := opened(t, `<row r="1"><c t="inlineStr"><is><t>`+strings.Repeat("x", 32_000)+
		`</t></is></c></row><row r="20000"></row><mergeCells><mergeCell ref="A1:A20000"/></mergeCells>`)
	if err != nil {
		t.Fatal(err)
	}
	var before, after runtime.MemStats
	runtime.ReadMemStats(&before)
	if _, err := io.CopyN(io.Discard, text, 1<<20); err != nil {
		t.Fatal(err)
	}
	runtime.ReadMemStats(&after)
	if mib := (after.TotalAlloc - before.TotalAlloc) >> 20; mib > 64 {
		t.Errorf("1 MiB of text takes %d MiB of memory", mib)
	}
}

func TestCellWithManyRunsTakesNoQuadraticTime(t *testing.T) {
	const runs = 30_000
	rows := `<row r="1"><c t="inlineStr"><is>` + strings.Repeat("<r><t>x</t></r>", runs) +
		`</is></c></row>`
	fuzztest.Bounded(t, runs, func() {
		if text, err := sheet(t, rows); err != nil || strings.Count(text, "x") != runs {
			t.Errorf("%d bytes, %v", len(text), err)
		}
	})
}

// TestLimits checks that Excel's last row and column are accepted, and anything beyond them is
// refused.
func TestLimits(t *testing.T) {
	for rows, ok := range map[string]bool{
		fmt.Sprintf(`<row r="%d"><c><v>1</v></c></row>`, maxSheetRows):   true,
		fmt.Sprintf(`<row r="%d"><c><v>1</v></c></row>`, maxSheetRows+1): false,
		`<row r="1"><c r="XFD1"><v>1</v></c></row>`:                      true,
		`<row r="1"><c r="XFE1"><v>1</v></c></row>`:                      false,
		`<row r="2"></row><row r="1"></row>`:                             false,
	} {
		if _, err := sheet(t, rows); (err == nil) != ok {
			t.Errorf("%s: %v", rows, err)
		}
	}
}

// FuzzSheet checks that no sheet makes the reader panic, and that each row becomes one record.
func FuzzSheet(f *testing.F) {
	f.Add(`<row r="2"><c r="B2" t="inlineStr"><is><t>a"b</t></is></c><c t="e"><v>#N/A</v></c></row>`)
	f.Add(`<row><c s="1"><f>1</f></c></row><mergeCells><mergeCell ref="A1:A3"/></mergeCells>`)
	f.Fuzz(func(t *testing.T, rows string) {
		text, err := sheet(t, rows)
		if err == nil && text != "" && len(text) < 4<<20 && !strings.HasSuffix(text, "\n") {
			t.Errorf("%q ends within a line", text)
		}
	})
}
