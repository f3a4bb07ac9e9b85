package source

import (
	"bytes"
	"compress/gzip"
	"errors"
	"net/http"
	"net/http/httptest"
	"slices"
	"strings"
	"testing"

	"weir/edge/record"
	"weir/edge/settings"
)

// disk is a Receiver with space for a limited number of messages.
type disk struct {
	records []string
	room    int
}

func (d *disk) Add(record.Record) error { return errors.New("a message is added whole") }
func (d *disk) Sync() error             { return nil }

func (d *disk) AddAll(records []record.Record) error {
	if d.room--; d.room < 0 {
		return ErrFull
	}
	for _, r := range records {
		d.records = append(d.records, string(r.Body))
	}
	return nil
}

func gzipped(text string) string {
	var b bytes.Buffer
	w := gzip.NewWriter(&b)
	_, _ = w.Write([]byte(text)) // never fails
	_ = w.Close()
	return b.String()
}

// post sends a message to a source with the given frame setting, and returns the HTTP status.
func post(t *testing.T, frame, kind, coding, body string, to Receiver) int {
	t.Helper()
	at, err := settings.Parse("http:8080")
	if err != nil {
		t.Fatal(err)
	}
	h, err := newHTTPSource(&settings.Source{Frame: frame}, at, Env{})
	if err != nil {
		t.Fatal(err)
	}
	r := httptest.NewRequestWithContext(t.Context(), http.MethodPost, "/", strings.NewReader(body))
	r.Header.Set("Content-Type", kind)
	r.Header.Set("Content-Encoding", coding)
	w := httptest.NewRecorder()
	h.handle(w, r, to)
	return w.Code
}

// TestMessages checks how each kind of body is split into records.
func TestMessages(t *testing.T) {
	const any, form = "application/json", "application/x-www-form-urlencoded"
	long := strings.Repeat("x", MaxBody)
	array := func(n int) string { return "[" + strings.Repeat("1,", n-1) + "1]" }
	for _, c := range []struct {
		name, frame, kind, coding, body string
		status                          int
		want                            []string
	}{
		{"an object", "json", any, "", "{\n \"a\": 1\n}\n", 204, []string{"{\n \"a\": 1\n}"}},
		{"an array", "json", any, "", `[{"a":1}, {"a":[2]}]`, 204, []string{`{"a":1}`, `{"a":[2]}`}},
		{"nothing", "json", any, "", "[]", 204, nil},
		{"lines", "json", any, "", "{\"a\":1}\r\n\n{\"a\":2}\n", 204, []string{`{"a":1}`, `{"a":2}`}},
		{
			"lines that curl -d joined", "json", form, "", `{"a":1}{"a":2}`, 204,
			[]string{`{"a":1}`, `{"a":2}`},
		},
		{
			"a broken line", "json", any, "", "{\"a\":1}\n{\"a\n{\"a\":3}", 204,
			[]string{`{"a":1}`, `{"a`, `{"a":3}`},
		},
		{"no JSON", "json", any, "", "a\nb", 204, []string{"a\nb"}},
		{"a form", "json", form, "", "a=1+2&b=x&b=y", 204, []string{`{"a":"1 2","b":["x","y"]}`}},
		{"a form with files", "json", "multipart/form-data; boundary=x", "", "--x--", 415, nil},
		{"text", "", "text/plain", "", "a\nb\n", 204, []string{"a\nb"}},
		{"text in lines", "line", "text/plain", "", "a\nb\n", 204, []string{"a", "b"}},
		{"packed", "json", any, "gzip", gzipped(`{"a":1}`), 204, []string{`{"a":1}`}},
		{"packed and long", "", any, "GZIP", gzipped(long), 204, []string{long}},
		{"packed and too long", "", any, "gzip", gzipped(long + "x"), 413, nil},
		{"cut off", "", any, "gzip", gzipped("text")[:20], 400, nil},
		{"not packed", "", any, "gzip", "text", 400, nil},
		{"packed otherwise", "", any, "br", "text", 415, nil},
		{"too many", "json", any, "", array(maxRecords + 1), 413, nil},
	} {
		t.Run(c.name, func(t *testing.T) {
			to := &disk{room: 1}
			if got := post(t, c.frame, c.kind, c.coding, c.body, to); got != c.status {
				t.Errorf("status %d, not %d", got, c.status)
			}
			if !slices.Equal(to.records, c.want) {
				t.Errorf("%.80q, not %.80q", to.records, c.want)
			}
		})
	}
	to := &disk{room: 1}
	got := post(t, "json", any, "", array(maxRecords), to)
	if got != 204 || len(to.records) != maxRecords {
		t.Error(got, len(to.records))
	}
	if got := post(t, "json", any, "", array(2), to); got != 503 {
		t.Error("without room: ", got)
	}
}

func TestFormInLatin1IsNotGarbled(t *testing.T) {
	const form = "city=Z%FCrich"
	if got := objects("application/x-www-form-urlencoded", []byte(form)); string(got[0]) != form {
		t.Errorf("%q", got)
	}
}
