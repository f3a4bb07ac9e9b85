package browser

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"os/exec"
	"slices"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/chromedp/cdproto"
	"github.com/chromedp/cdproto/log"
	"github.com/chromedp/cdproto/network"
	"github.com/chromedp/cdproto/page"
	"github.com/chromedp/cdproto/runtime"
	"github.com/chromedp/chromedp"

	"weir/internal/longtest"
)

// timeout limits the wait for a command or a condition.
const timeout = 2 * time.Minute

// Page is a browser tab.
type Page struct {
	T    *testing.T
	Home string // the only origin that the page may contact; empty for any
	tab  context.Context

	mu     sync.Mutex
	faults []string
}

// Open starts Chromium with an empty page, or skips the test if it is not installed. Requests to
// origins other than home are recorded in Faults.
func Open(t *testing.T, home string) *Page {
	t.Helper()
	b := &Page{T: t, Home: home}
	longtest.Require(t, "drives a browser")
	// The test's context ends before its cleanup functions, which may still use the page.
	tab, stop := chromedp.NewContext(context.Background(), chromedp.WithListener(b.record),
		chromedp.WithAllocatorOptions(chromedp.NoSandbox, chromedp.DisableGPU,
			chromedp.Flag("disable-component-update", true)))
	t.Cleanup(stop)
	if err := chromedp.Do(tab); errors.Is(err, exec.ErrNotFound) {
		t.Skip("no Chromium is installed")
	} else if err != nil {
		t.Fatal(err)
	}
	b.tab = tab
	return b
}

// Ask sends a DevTools command, waits for the response and decodes it, unless into is nil.
func (b *Page) Ask(method string, params, into any) {
	b.T.Helper()
	ctx, cancel := context.WithTimeout(b.tab, timeout)
	defer cancel()
	var result json.RawMessage
	err := chromedp.FromContext(ctx).Target.Call(ctx, method, params, &result)
	if err == nil && into != nil {
		err = json.Unmarshal(result, into) // unlike chromedp, it ignores the case of field names
	}
	if err != nil {
		b.T.Fatalf("%s: %v", method, err)
	}
}

// record notes an event if it is a fault.
func (b *Page) record(event any) {
	b.mu.Lock()
	defer b.mu.Unlock()
	fault := func(format string, args ...any) {
		b.faults = append(b.faults, fmt.Sprintf(format, args...))
	}
	switch e := event.(type) {
	case *runtime.EventExceptionThrown:
		fault("exception: %v", &chromedp.ExceptionError{ExceptionDetails: e.ExceptionDetails})
	case *runtime.EventConsoleAPICalled:
		if e.Type == "error" || e.Type == "warning" {
			args, _ := json.Marshal(e.Args) // they were decoded from JSON
			fault("console: %s", args)
		}
	case *log.EventEntryAdded:
		// Chromium logs HTTP error statuses, which are expected for rejected statements.
		if e.Entry.Source != "network" {
			fault("%s: %s %s", e.Entry.Level, e.Entry.Text, e.Entry.URL)
		}
	case *page.EventJavascriptDialogOpening:
		fault("a dialog: %s", e.Message)
	case *network.EventRequestWillBeSent:
		at := strings.TrimPrefix(e.Request.URL, "blob:")
		if b.Home != "" && !strings.HasPrefix(at, b.Home+"/") {
			fault("a request to %s", at)
		}
	}
}

// Run evaluates an expression in the page.
func (b *Page) Run(expression string) any {
	b.T.Helper()
	value, err := b.evaluate(expression)
	if err != nil {
		b.T.Fatalf("%s: %v", expression, err)
	}
	return value
}

func (b *Page) evaluate(expression string) (any, error) {
	ctx, cancel := context.WithTimeout(b.tab, timeout)
	defer cancel()
	return chromedp.Run(ctx, chromedp.Evaluate[any](expression, chromedp.EvalAwaitPromise))
}

// Until waits until an expression is true.
func (b *Page) Until(expression string) {
	b.T.Helper()
	for end := time.Now().Add(timeout); ; {
		value, err := b.evaluate(expression)
		if value == true {
			return
		}
		// Chromium answers with an error if the page navigates during the call.
		if err != nil && !errors.As(err, new(*cdproto.Error)) {
			b.T.Fatalf("%s: %v", expression, err)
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
	ctx, cancel := context.WithTimeout(b.tab, timeout)
	defer cancel()
	err := chromedp.Do(ctx, chromedp.SetUploadFiles(chromedp.CSS(selector), []string{file}))
	if err != nil {
		b.T.Fatalf("%s: %v", selector, err)
	}
}

// Faults returns the errors that the page has raised, the dialogs that it has opened, and its
// requests to origins other than Home.
func (b *Page) Faults() []string {
	b.mu.Lock()
	defer b.mu.Unlock()
	return slices.Clone(b.faults)
}
