package web_test

import (
	"errors"
	"net/url"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"weir/client"
	"weir/client/verify"
	"weir/internal/browser"
	"weir/internal/longtest"
	"weir/testnet/liar"
	page "weir/web/verify"
	"weir/web/verify/verifytest"
)

// askConsole proves a query as the Prove button of the Ask page does. The page offers that only for
// a query that the node answers, which one that needs erased rows is too.
func (c *console) askConsole(q liar.Question) (string, error) {
	c.open("check", 1280, 800)
	c.has("h1", "Check")
	c.open("ask/"+url.PathEscape(q.Subject), 1280, 800)
	c.has("button.main", "Run")
	c.Run(`document.querySelector("button.main").click()`)
	c.Until(`!!document.querySelector("button.sign")`)
	c.Run(`document.querySelector("button.sign").click()`)
	const outcome = `document.querySelector(".proof .verdict, .note.stop")`
	c.Until(`!!(` + outcome + ` ?? document.querySelector(".choose input"))`)
	if c.Run("!"+outcome) == true {
		c.Choose(".choose input", q.Genesis)
		c.Until("!!" + outcome)
	}
	if text := c.Run(outcome + ".textContent").(string); !strings.HasPrefix(text, "Proven") {
		return "", errors.New(text)
	}
	return c.Run(`document.querySelector('table[aria-label="Result rows"] tbody tr')
		.lastElementChild.textContent.trim()`).(string), nil
}

func TestConsoleRefusesTheLiesOfTheNewestVersion(t *testing.T) {
	longtest.Require(t, "drives a browser")
	verifytest.UseFresh(t)
	nodes := []*liar.Node{liar.StartNewest(t), liar.StartAttesting(t), liar.StartSuccessor(t)}
	for _, node := range nodes {
		c := &console{Page: browser.Open(t, node.URL)}
		node.Check(t, c.askConsole, liar.Query, liar.Current, liar.SelfContained)
	}
}

func TestConsoleRefusesEveryLie(t *testing.T) {
	longtest.Require(t, "drives a browser")
	verifytest.UseFresh(t)
	node := liar.Start(t)
	c := &console{Page: browser.Open(t, node.URL)}
	node.Check(t, c.askConsole, liar.Query, liar.Current)

	// Both verifiers of files show the query as it is, and the relations. They refuse an
	// ambiguous file.
	const query = "SELECT url FROM clicks WHERE weir_offset = 1 -- the second row, no other LIMIT 0"
	honest, err := client.New(node.Honest.URL())
	if err != nil {
		t.Fatal(err)
	}
	b, fetchErr := honest.ProveRanges(t.Context(), query)
	e, err := verify.Decode(b)
	if err != nil {
		t.Fatal(fetchErr, err)
	}
	e.Retention = nil
	stripped, err := verify.Build(e)
	dir := t.TempDir()
	file, html := filepath.Join(dir, "answer.weir"), filepath.Join(dir, "verify.html")
	ambiguous := filepath.Join(dir, "ambiguous.weir")
	err = errors.Join(err, os.WriteFile(file, b, 0o600), os.WriteFile(ambiguous, stripped, 0o600),
		os.WriteFile(html, page.Page("test"), 0o600))
	if err != nil {
		t.Fatal(err)
	}
	check := func(input string) {
		t.Helper()
		c.Choose(input, file)
		c.Shows("stream public.clicks, owned by weir", " UTC")
		c.has("pre .line:only-child", query)
		c.Choose(input, ambiguous)
		c.Shows("the file is ambiguous", "does not prove that they had not expired")
	}
	c.open("check", 1280, 800)
	c.Until(`!!document.querySelector(".drop input")`)
	check(".drop input")
	c.Ask("Page.navigate", map[string]any{"url": "file://" + html}, nil)
	c.Until(`document.readyState === "complete" && !!document.querySelector("#proof input")`)
	c.Choose("#trust input", node.Honest.GenesisFile())
	check("#proof input")
}
