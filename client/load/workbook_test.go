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
	"weir/stream/value"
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

// workbookOf returns a workbook whose only sheet has the given XML rows. Style 1 is a timestamp.
func workbookOf(t testing.TB, rows string) *bytes.Reader {
	var b bytes.Buffer
	z := zip.NewWriter(&b)
	for name, text := range map[string]string{
		"xl/workbook.xml": `<workbook><sheets><sheet name="a" r:id="r1"/></sheets></workbook>`,
		"xl/_rels/workbook.xml.rels": `<Relationships><Relationship Id="r1" Type="x/worksheet" ` +
			`Target="worksheets/a.xml"/><Relationship Id="r2" Type="x/styles" Target="s.xml"/>` +
			`</Relationships>`,
		"xl/s.xml":            `<cellXfs><xf numFmtId="0"/><xf numFmtId="22"/></cellXfs>`,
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
	return bytes.NewReader(b.Bytes())
}

func opened(t testing.TB, rows string) (io.Reader, error) {
	file := workbookOf(t, rows)
	r, err := zip.NewReader(file, file.Size())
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

func TestCellsAreRoundedOnlyOnRequest(t *testing.T) {
	const sum = `<c><f>0.1+0.2</f><v>0.30000000000000004</v></c>`
	after := func(micros float64) string {
		return fmt.Sprintf(`<c s="1"><v>%v</v></c>`, 46053.5+micros/86_400e6)
	}
	for _, c := range []struct{ column, cell, exact, rounded string }{
		{"numeric", sum, "0.30000000000000004", "0.3"},
		{"numeric(8,2)", sum, "use --round", "0.30"},
		{"double precision", sum, "0.30000000000000004", "0.30000000000000004"},
		{"numeric(8,2)", `<c><v>1.1000000000000001</v></c>`, "1.10", "1.10"},
		{"timestamp", `<c s="1"><v>46053.3368055556</v></c>`, "08:05:00", "08:05:00"},
		{"timestamp", after(1000*timeNoise - 1), "12:00:00", "12:00:00"},
		{"timestamp", after(1000*timeNoise + 1), "use --round", "12:00:00"},
		{"timestamp", after(123_456), "use --round", "12:00:00.123"},
		{"date", after(0), "use --round", "2026-01-31"},
	} {
		typ, err := ParseType(c.column)
		if err != nil {
			t.Fatal(err)
		}
		file := workbookOf(t, `<row><c t="str"><v>v</v></c></row><row>`+c.cell+`</row>`)
		for round, want := range map[bool]string{false: c.exact, true: c.rounded} {
			cols, err := ReadAll(file, FileConfig{Round: round}, []Column{{Name: "v", Type: typ}})
			got := fmt.Sprint(err)
			if err == nil {
				got = value.Format(cols[0].Datum(0))
			}
			if !strings.HasSuffix(got, want) {
				t.Errorf("%s as %s, round %t: %s, not %s", c.cell, c.column, round, got, want)
			}
		}
	}
}
