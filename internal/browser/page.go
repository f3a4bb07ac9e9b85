package browser

import (
	"bytes"
	"encoding/json"
	"fmt"
	"io"
	"os"
	"os/exec"
	"slices"
	"strings"
	"sync"
	"testing"
	"time"

	"weir/internal/longtest"
)

// Page is a browser tab.
type Page struct {
	T       *testing.T
	Home    string // the only origin that the page may contact; empty for any
	out     io.Writer
	session string

	mu      sync.Mutex
	last    int
	pending map[int]chan json.RawMessage
	faults  []string
}

// message is a DevTools message from Chromium: the response to a command, or an event.
type message struct {
	ID     int
	Method string
	Result json.RawMessage
	Error  *struct{ Message string }
	Params struct {
		Type             string
		Message          string
		Args             []struct{ Value, Description any }
		Request          struct{ URL string }
		ExceptionDetails struct {
			Text      string
			Exception struct{ Description string }
		}
		Entry struct{ Source, Level, Text, URL string }
	}
}

// Open starts Chromium with an empty page, or skips the test if it is not installed. Requests to
// origins other than home are recorded in Faults.
func Open(t *testing.T, home string) *Page {
	t.Helper()
	var path string
	for _, name := range []string{"chromium", "chromium-browser", "google-chrome"} {
		if found, err := exec.LookPath(name); err == nil {
			path = found
			break
		}
	}
	if path == "" {
		t.Skip("no Chromium is installed")
	}
	longtest.Require(t, "drives a browser")
	in, out, err := os.Pipe()
	if err != nil {
		t.Fatal(err)
	}
	events, events2, err := os.Pipe()
	if err != nil {
		t.Fatal(err)
	}
	cmd := exec.Command(path, "--headless=new", "--no-sandbox", "--disable-gpu", "--no-first-run",
		"--disable-background-networking", "--disable-component-update", "--disable-dev-shm-usage",
		"--remote-debugging-pipe", "--user-data-dir="+t.TempDir(), "about:blank")
	cmd.ExtraFiles = []*os.File{in, events2}
	if err := cmd.Start(); err != nil {
		t.Skipf("Chromium does not start: %v", err)
	}
	in.Close()
	events2.Close()
	b := &Page{T: t, Home: home, out: out, pending: map[int]chan json.RawMessage{}}
	go b.read(events)
	t.Cleanup(func() {
		b.session = ""
		b.send("Browser.close", nil)
		_ = cmd.Wait() // may report an error because it was closed
	})
	var targets struct {
		TargetInfos []struct{ TargetID, Type string }
	}
	b.Ask("Target.getTargets", nil, &targets)
	for _, one := range targets.TargetInfos {
		if one.Type != "page" {
			continue
		}
		var to struct{ SessionID string }
		b.Ask("Target.attachToTarget", map[string]any{"targetId": one.TargetID, "flatten": true}, &to)
		b.session = to.SessionID
		break
	}
	for _, domain := range []string{"Runtime", "Log", "Network", "Page"} {
		b.Ask(domain+".enable", nil, nil)
	}
	return b
}

// send sends a command and returns the channel for its response.
func (b *Page) send(method string, params any) chan json.RawMessage {
	b.mu.Lock()
	defer b.mu.Unlock()
	b.last++
	response := make(chan json.RawMessage, 1)
	b.pending[b.last] = response
	if params == nil {
		params = struct{}{}
	}
	command := map[string]any{"id": b.last, "method": method, "params": params}
	if b.session != "" {
		command["sessionId"] = b.session
	}
	raw, err := json.Marshal(command)
	if err == nil {
		_, err = b.out.Write(append(raw, 0))
	}
	if err != nil && method != "Browser.close" {
		b.T.Errorf("%s: %v", method, err)
	}
	return response
}

// Ask sends a DevTools command, waits for the response and decodes it.
func (b *Page) Ask(method string, params, into any) {
	b.T.Helper()
	if raw := b.wait(method, params); into != nil {
		if err := json.Unmarshal(raw, into); err != nil {
			b.T.Fatalf("%s: %v: %s", method, err, raw)
		}
	}
}

// wait sends a DevTools command and returns its result, which is empty if the command failed.
func (b *Page) wait(method string, params any) json.RawMessage {
	b.T.Helper()
	select {
	case raw := <-b.send(method, params):
		return raw
	case <-time.After(time.Minute):
		b.T.Fatalf("%s: Chromium does not answer", method)
		return nil
	}
}

// read dispatches responses and events until Chromium exits.
func (b *Page) read(from io.Reader) {
	var buf []byte
	for chunk := make([]byte, 64<<10); ; {
		n, err := from.Read(chunk)
		if err != nil {
			return
		}
		buf = append(buf, chunk[:n]...)
		for {
			end := bytes.IndexByte(buf, 0)
			if end < 0 {
				break
			}
			var m message
			if json.Unmarshal(buf[:end], &m) == nil {
				b.dispatch(&m)
			}
			buf = buf[end+1:]
		}
	}
}

func (b *Page) dispatch(m *message) {
	b.mu.Lock()
	defer b.mu.Unlock()
	p := &m.Params
	fault := func(format string, args ...any) {
		b.faults = append(b.faults, fmt.Sprintf(format, args...))
	}
	switch m.Method {
	case "":
		b.pending[m.ID] <- m.Result
		delete(b.pending, m.ID)
	case "Runtime.exceptionThrown":
		fault("exception: %s %s", p.ExceptionDetails.Text, p.ExceptionDetails.Exception.Description)
	case "Runtime.consoleAPICalled":
		if p.Type == "error" || p.Type == "warning" {
			fault("console: %v", p.Args)
		}
	case "Log.entryAdded":
		// Chromium logs HTTP error statuses, which are expected for rejected statements.
		if p.Entry.Source != "network" {
			fault("%s: %s %s", p.Entry.Level, p.Entry.Text, p.Entry.URL)
		}
	case "Page.javascriptDialogOpening":
		fault("a dialog: %s", p.Message)
	case "Network.requestWillBeSent":
		at := strings.TrimPrefix(p.Request.URL, "blob:")
		if b.Home != "" && !strings.HasPrefix(at, b.Home+"/") {
			fault("a request to %s", at)
		}
	}
}

// Run evaluates an expression in the page.
func (b *Page) Run(expression string) any {
	b.T.Helper()
	value, ok := b.evaluate(expression)
	if !ok {
		b.T.Fatalf("%s: Chromium could not evaluate it", expression)
	}
	return value
}

// evaluate is like Run, but ok is false if Chromium returns an error, as it does when the page
// navigates during the call.
func (b *Page) evaluate(expression string) (value any, ok bool) {
	b.T.Helper()
	var got *struct {
		Result           struct{ Value any }
		ExceptionDetails *struct{ Exception struct{ Description string } }
	}
	raw := b.wait("Runtime.evaluate", map[string]any{
		"expression": expression, "returnByValue": true, "awaitPromise": true,
	})
	if json.Unmarshal(raw, &got) != nil || got == nil {
		return nil, false
	}
	if e := got.ExceptionDetails; e != nil {
		b.T.Fatalf("%s: %s", expression, e.Exception.Description)
	}
	return got.Result.Value, true
}

// Until waits until an expression is true.
func (b *Page) Until(expression string) {
	b.T.Helper()
	for end := time.Now().Add(2 * time.Minute); ; {
		if value, _ := b.evaluate(expression); value == true {
			return
		}
		if time.Now().After(end) {
			b.T.Fatalf("never true: %s\n%v", expression, b.Run("document.body.innerText"))
		}
		time.Sleep(20 * time.Millisecond)
	}
}

// Shows waits until the page contains the given texts.
func (b *Page) Shows(texts ...string) {
	b.T.Helper()
	for _, text := range texts {
		quoted, _ := json.Marshal(text)
		b.Until("document.body?.innerText.includes(" + string(quoted) + ") ?? false")
	}
}

// Choose selects a file in a file input.
func (b *Page) Choose(selector, file string) {
	b.T.Helper()
	b.Until("!!document.querySelector(" + fmt.Sprintf("%q", selector) + ")")
	var doc struct{ Root struct{ NodeID int } }
	b.Ask("DOM.getDocument", nil, &doc)
	var found struct{ NodeID int }
	b.Ask("DOM.querySelector", map[string]any{
		"nodeId": doc.Root.NodeID, "selector": selector,
	}, &found)
	b.Ask("DOM.setFileInputFiles", map[string]any{
		"nodeId": found.NodeID, "files": []string{file},
	}, nil)
}

// Faults returns the errors that the page has raised, the dialogs that it has opened, and its
// requests to origins other than Home.
func (b *Page) Faults() []string {
	b.mu.Lock()
	defer b.mu.Unlock()
	return slices.Clone(b.faults)
}
