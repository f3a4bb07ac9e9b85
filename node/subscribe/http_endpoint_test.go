package subscribe_test

import (
	"bufio"
	"context"
	"encoding/json"
	"fmt"
	"io"
	"net"
	"net/http"
	"os/exec"
	"strconv"
	"strings"
	"testing"
	"time"

	"weir/client/api"
	"weir/node/httpapi"
	"weir/node/session"
	"weir/node/subscribe"
	"weir/node/subscribe/feedtest"
	"weir/stream/value"
)

const ddl = `CREATE TABLE t (id bigint PRIMARY KEY, v text);
	CREATE TABLE "Odd ""name" (id bigint PRIMARY KEY); CREATE TABLE secret (id bigint PRIMARY KEY);
	CREATE MATERIALIZED VIEW counts AS SELECT v, count(*) AS n FROM t GROUP BY v`

// httpServe starts an HTTP API with only the changefeed endpoint, and returns its URL.
func httpServe(t *testing.T, n *feedtest.Network, d subscribe.Endpoint) string {
	t.Helper()
	d.Sessions, d.Source = &session.Sessions{Node: n}, n
	srv := httpapi.New(nil, httpapi.Options{Routes: []httpapi.Route{d.Route()}})
	ln, err := net.Listen("tcp", "127.0.0.1:0")
	if err != nil {
		t.Fatal(err)
	}
	ctx, stop := context.WithCancel(context.Background())
	ended := make(chan error, 1)
	go func() { ended <- srv.Serve(ctx, ln) }()
	t.Cleanup(func() {
		stop()
		if err := <-ended; err != nil {
			t.Error(err)
		}
		if open, _ := n.Feeds(); open != 0 {
			t.Errorf("%d feeds are still open", open)
		}
	})
	return "http://" + ln.Addr().String() + api.PathChanges
}

func row(weight, id int64, v string) feedtest.Change {
	return feedtest.Change{
		Table: "t", Weight: weight, Row: []value.Datum{value.NewInt8(id), value.NewText(v)},
	}
}

// source reads events like a browser's EventSource.
type source struct {
	t      *testing.T
	url    string
	lastID string
	body   io.ReadCloser
	lines  *bufio.Scanner
}

// open connects, and sends the last event id if there is one.
func (s *source) open() {
	s.t.Helper()
	req, err := http.NewRequestWithContext(s.t.Context(), "GET", s.url, nil)
	if err != nil {
		s.t.Fatal(err)
	}
	if s.lastID != "" {
		req.Header.Set("Last-Event-ID", s.lastID)
	}
	res, err := http.DefaultClient.Do(req)
	if err != nil {
		s.t.Fatal(err)
	}
	if res.StatusCode != 200 || res.Header.Get("Content-Type") != "text/event-stream" {
		s.t.Fatalf("%s, %v", res.Status, res.Header)
	}
	s.body, s.lines = res.Body, bufio.NewScanner(res.Body)
}

// next returns the type and data of the next event.
func (s *source) next() (name string, e api.Changes) {
	s.t.Helper()
	id, data := s.lastID, ""
	for s.lines.Scan() {
		field, rest, _ := strings.Cut(s.lines.Text(), ":")
		rest = strings.TrimPrefix(rest, " ")
		switch {
		case s.lines.Text() == "":
			s.lastID = id
			if data == "" {
				name = ""
				continue
			}
			if err := json.Unmarshal([]byte(data), &e); err != nil {
				s.t.Fatal(err)
			}
			return name, e
		case field == "id":
			id = rest
		case field == "event":
			name = rest
		case field == "data":
			data += rest
		}
	}
	return "end", e
}

func formatEvent(e api.Changes) string {
	out := strconv.FormatInt(e.Height, 10)
	for _, c := range e.Columns {
		out += " " + c.Name + ":" + c.Type
	}
	for _, c := range e.Changes {
		out += fmt.Sprintf(" %+d", c.Diff)
		for _, v := range c.Row {
			if v == nil {
				out += ",-"
			} else {
				out += "," + *v
			}
		}
	}
	if e.Snapshot {
		out += " snapshot"
	}
	if e.Whole {
		out += " whole"
	}
	return out
}

// TestEvents checks that a client that reconnects with the last id receives each height completely
// and exactly once.
func TestEvents(t *testing.T) {
	n := feedtest.New(t, ddl)
	n.ChunkRows = 2
	n.Block(t, "", row(1, 1, "a"), row(1, 2, "b"), row(1, 3, "c"))
	s := &source{t: t, url: httpServe(t, n, subscribe.Endpoint{}) + "?relation=t&snapshot=1"}
	want := func(texts ...string) {
		t.Helper()
		for _, w := range texts {
			if name, e := s.next(); name != "changes" || formatEvent(e) != w {
				t.Errorf("%s: %s, want %s", name, formatEvent(e), w)
			}
		}
	}
	s.open()
	want("2 id:bigint v:text", "2 +1,1,a +1,2,b snapshot")
	if s.lastID != "" {
		t.Errorf("a part of a height has the id %s", s.lastID)
	}
	want("2 +1,3,c snapshot whole")
	n.Block(t, "", row(-1, 1, "a"), row(1, 1, "x"), row(-1, 2, "b"))
	want("3 -1,1,a +1,1,x")
	s.body.Close() // in the middle of a height
	if s.lastID != "2" {
		t.Errorf("the last id is %s, want 2", s.lastID)
	}
	s.open()
	want("2 id:bigint v:text", "3 -1,1,a +1,1,x", "3 -1,2,b whole")
	n.Block(t, "", feedtest.Change{Table: "t", Weight: 1, Row: []value.Datum{value.NewInt8(7), {}}})
	want("4 +1,7,- whole")
	n.Drop(t, "t")
	if name, _ := s.next(); name != "error" {
		t.Errorf("a dropped relation: %s", name)
	}
	if name, _ := s.next(); name != "end" {
		t.Errorf("behind the error: %s", name)
	}
}

// get sends one request whose response is finite.
func get(t *testing.T, url string, header ...string) (status int, body string) {
	t.Helper()
	ctx, cancel := context.WithTimeout(t.Context(), 2*time.Minute)
	defer cancel()
	req, err := http.NewRequestWithContext(ctx, "GET", url, nil)
	if err != nil {
		t.Fatal(err)
	}
	for i := 0; i < len(header); i += 2 {
		req.Header.Set(header[i], header[i+1])
	}
	res, err := http.DefaultClient.Do(req)
	if err != nil {
		t.Fatal(err)
	}
	defer res.Body.Close()
	all, err := io.ReadAll(res.Body)
	if err != nil {
		t.Fatal(err)
	}
	return res.StatusCode, string(all)
}

// TestResponses checks the parameters, the NDJSON format and all kinds of invalid request.
func TestResponses(t *testing.T) {
	n := feedtest.New(t, ddl)
	n.Block(t, "", row(1, 1, "a"), row(1, 2, "b")) // height 2
	n.Block(t, "", row(-1, 1, "a"))                // height 3
	n.Block(t, "")                                 // height 4
	url := httpServe(t, n, subscribe.Endpoint{})
	const lines = "application/x-ndjson"
	for ask, want := range map[string]string{
		"relation=counts&after=2&upto=4": `{"height":2,"columns":[{"name":"v","type":"text"},` +
			`{"name":"n","type":"bigint"}]}
{"height":3,"changes":[{"diff":-1,"row":["a","1"]}],"whole":true}
{"height":4,"whole":true}
`,
		"query=SELECT+id+FROM+t+WHERE+id>1;&snapshot=1&after=2&upto=3": `{"height":2,"columns":[` +
			`{"name":"id","type":"bigint"}]}
{"height":2,"snapshot":true,"changes":[{"diff":1,"row":["2"]}],"whole":true}
{"height":3,"whole":true}
`,
		"relation=Odd+%22name&upto=4": `{"height":4,"columns":[{"name":"id","type":"bigint"}]}
{"height":4,"whole":true}
`,
	} {
		ask = strings.ReplaceAll(ask, ";", "%3B")
		if status, got := get(t, url+"?"+ask, "Accept", lines); status != 200 || got != want {
			t.Errorf("%s: %d\n%s\nwant\n%s", ask, status, got, want)
		}
	}
	n.Forget(2)
	const both = "400 22023 specify exactly one of relation= and query="
	for ask, want := range map[string]string{
		"":                             both,
		"relation=t&query=TABLE+t":     both,
		"relation=t&after=x":           "400 22023 after must be a block height",
		"relation=t&upto=-1":           "400 22023 upto must be a block height",
		"relation=t&after=3&upto=2":    "400 22023 upto must not be below after",
		"relation=t&snapshot=yes":      "400 22023 snapshot must be 1 or 0",
		"relation=nowhere":             `404 42P01 relation "nowhere" does not exist`,
		"relation=t+WHERE+id=1":        `404 42P01 relation "t WHERE id=1" does not exist`,
		"relation=secret":              `403 42501 permission denied for relation "secret"`,
		"relation=t&after=1":           "410 55000 height 1 is not kept",
		"query=DELETE+FROM+t":          "422 25006 DELETE is not a query",
		"query=SELECT+1;SELECT+2":      "422 42601 exactly one statement is expected",
		"query=SELECT+count(*)+FROM+t": "422 0A000 the query needs state of its own",
	} {
		status, body := get(t, url+"?"+strings.ReplaceAll(ask, ";", "%3B"))
		var e api.Error
		if err := json.Unmarshal([]byte(body), &e); err != nil {
			t.Errorf("%s: %d %s", ask, status, body)
		}
		if got := fmt.Sprintf("%d %s %s", status, e.SQLState, e.Message); got != want {
			t.Errorf("%s: %s, want %s", ask, got, want)
		}
	}
	if status, _ := get(t, url+"?relation=t&upto=4", "Last-Event-ID", "4"); status != 204 {
		t.Errorf("a browser that has everything: %d, want 204", status)
	}
}

// TestSubscriberLimit checks that a subscriber beyond the limit is rejected until another
// disconnects.
func TestSubscriberLimit(t *testing.T) {
	n := feedtest.New(t, ddl)
	url := httpServe(t, n, subscribe.Endpoint{Readers: 2}) + "?relation=t"
	var all []*source
	for range 2 {
		s := &source{t: t, url: url}
		s.open()
		s.next()
		all = append(all, s)
	}
	if status, body := get(t, url); status != 503 || !strings.Contains(body, "limit of 2 HTTP") {
		t.Errorf("a third reader: %d %s", status, body)
	}
	all[0].body.Close()
	for end := time.Now().Add(2 * time.Minute); ; time.Sleep(5 * time.Millisecond) {
		if status, _ := get(t, url+"&upto=1"); status == 200 {
			break
		}
		if time.Now().After(end) {
			t.Fatal("the place of a reader who has left stays taken")
		}
	}
	all[1].body.Close()
}

// TestHTTPSlowReader checks that a client that stops reading is disconnected.
func TestHTTPSlowReader(t *testing.T) {
	n := feedtest.New(t, ddl)
	n.ChunkRows = 2
	var rows []feedtest.Change
	for id := range int64(6) {
		rows = append(rows, row(1, id, strings.Repeat("x", 1<<20)))
	}
	n.Block(t, "", rows...)
	url := httpServe(t, n, subscribe.Endpoint{Write: 50 * time.Millisecond})
	conn, err := net.Dial("tcp", strings.Split(url, "/")[2])
	if err != nil {
		t.Fatal(err)
	}
	defer conn.Close()
	if err := conn.(*net.TCPConn).SetReadBuffer(4096); err != nil {
		// or the kernel would buffer everything
		t.Fatal(err)
	}
	fmt.Fprintf(conn, "GET %s?relation=t&snapshot=1 HTTP/1.1\r\nHost: x\r\n\r\n", api.PathChanges)
	for began := false; ; time.Sleep(5 * time.Millisecond) {
		open, opened := n.Feeds()
		if began = began || opened > 0; began && open == 0 {
			break
		}
	}
}

// TestCurl checks that the curl command in the manual prints changes as they happen.
func TestCurl(t *testing.T) {
	curl, err := exec.LookPath("curl")
	if err != nil {
		t.Skip("curl is not installed: ", err)
	}
	n := feedtest.New(t, ddl)
	ctx, cancel := context.WithTimeout(t.Context(), 2*time.Minute)
	defer cancel()
	cmd := exec.CommandContext(ctx, curl, "-sN", httpServe(t, n, subscribe.Endpoint{})+"?relation=t")
	out, err := cmd.StdoutPipe()
	if err != nil {
		t.Fatal(err)
	}
	if err := cmd.Start(); err != nil {
		t.Fatal(err)
	}
	lines := bufio.NewScanner(out)
	for lines.Scan() && !strings.HasPrefix(lines.Text(), "data: ") {
		continue
	}
	n.Block(t, "", row(1, 5, "e"))
	for lines.Scan() && !strings.HasPrefix(lines.Text(), "data: ") {
		continue
	}
	const want = `data: {"height":2,"changes":[{"diff":1,"row":["5","e"]}],"whole":true}`
	if lines.Text() != want {
		t.Errorf("%s, want %s", lines.Text(), want)
	}
	cancel()
	_ = cmd.Wait() // it was killed
}
