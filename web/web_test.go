package web_test

import (
	"bytes"
	"crypto/sha256"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"net/http"
	"net/http/httptest"
	"net/url"
	"os"
	"os/exec"
	"regexp"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	"github.com/jackc/pgx/v5/pgconn"

	"weir/client"
	"weir/client/api"
	"weir/internal/browser"
	"weir/internal/longtest"
	"weir/internal/proxytest"
	"weir/node/nodetest"
	"weir/web"
	"weir/web/verify/verifytest"
)

// each visits the console's own files, skipping the third-party libraries in packages/.
func each(t *testing.T, visit func(name, text string)) {
	t.Helper()
	err := fs.WalkDir(web.Files, ".", func(name string, d fs.DirEntry, err error) error {
		if err != nil || d.IsDir() || strings.HasPrefix(name, "packages/") {
			return err
		}
		b, err := fs.ReadFile(web.Files, name)
		visit(name, string(b))
		return err
	})
	if err != nil {
		t.Fatal(err)
	}
}

// dangerous matches the constructs through which user data could become markup or code.
var dangerous = regexp.MustCompile(`innerHTML|outerHTML|dangerouslySet|insertAdjacent|style=|` +
	`document\.write|\beval\b|new Function|srcdoc|javascript:|setHTML|createContextualFragment`)

func TestTextStaysText(t *testing.T) {
	each(t, func(name, text string) {
		for i, line := range strings.Split(text, "\n") {
			if found := dangerous.FindString(line); found != "" {
				t.Errorf("%s:%d has %q", name, i+1, found)
			}
		}
	})
}

var address = regexp.MustCompile(`(?i)\b(?:https?|wss?):\s*//[^\s"'<>]*`)

func TestNoOtherHost(t *testing.T) {
	each(t, func(name, text string) {
		for _, found := range address.FindAllString(text, -1) {
			if found != "http://www.w3.org/2000/svg" {
				t.Errorf("%s names %s", name, found)
			}
		}
	})
}

// The page preloads each of its modules, so that the browser requests them in parallel.
func TestPreload(t *testing.T) {
	page, err := fs.ReadFile(web.Files, "index.html")
	if err != nil {
		t.Fatal(err)
	}
	named := map[string]bool{"app.js": true}
	preload := regexp.MustCompile(`modulepreload" href="console/([^"]+)"`)
	for _, m := range preload.FindAllSubmatch(page, -1) {
		named[string(m[1])] = true
		if _, err := fs.Stat(web.Files, string(m[1])); err != nil {
			t.Error(err)
		}
	}
	each(t, func(name, _ string) {
		if strings.HasSuffix(name, ".js") && !strings.HasPrefix(name, "verify/") && !named[name] {
			t.Errorf("index.html does not preload %s", name)
		}
	})
}

// TestScripts runs parts of the console without a browser.
func TestScripts(t *testing.T) {
	node, err := exec.LookPath("node")
	if err != nil {
		t.Skip("node is not installed")
	}
	for script, want := range map[string]string{
		// A tab that opens while another holds the block stream also gets the earlier blocks. A tab that
		// the node refuses draws nothing.
		"second_tab": "refused with 401\ndrawn 0 times\n5 blocks, drawn 1 times\n",
		// The memory of a page that stays open is bounded.
		"busy_stream": "1000 rows are marked\n",
		// Numbers keep their digits, and only additive columns are added.
		"exact": "ok\n",
		// Scripts, differences, completions and the graph's model.
		"changes": "ok\n",
		// The wall never shows totals of only some rows.
		"wall_limit": "50000 rows\nv has more than 50,000 rows, the limit of the wall.\n",
		// The timeline has no gap when a page opens.
		"busy_network": "60 s, at most 50 ms apart\n",
	} {
		out, err := exec.CommandContext(t.Context(), node, "testdata/"+script+".mjs").Output()
		if no, ok := errors.AsType[*exec.ExitError](err); ok && bytes.Contains(no.Stderr,
			[]byte("outside a module")) {
			t.Skip("this node is too old to see that a file is a module")
		}
		if err != nil || string(out) != want {
			t.Errorf("%s: %v\n%s, want\n%s", script, err, out, want)
		}
	}
}

const shop = `CREATE SCHEMA shop;
CREATE STREAM unrelated (n int);
CREATE STREAM shop.orders (at timestamptz, product text, units bigint, amount numeric(20,2));
CREATE MATERIALIZED VIEW shop.sales AS
  SELECT date_trunc('hour', at) AS hour, product, sum(amount) AS revenue, sum(units) AS units,
         avg(amount) AS basket
  FROM shop.orders GROUP BY 1, 2;
CREATE MATERIALIZED VIEW shop.products AS
  SELECT product, sum(units) AS units FROM shop.orders GROUP BY 1;
CREATE VIEW shop.kettles AS SELECT product, amount FROM shop.orders WHERE product = 'kettle';
CREATE MATERIALIZED VIEW shop.a_view_with_a_long_name_that_waits_for_its_windows AS
  SELECT window_start, count(*) FROM TUMBLE(shop.orders, at, INTERVAL '1 day') GROUP BY 1`

const orders = `INSERT INTO shop.orders VALUES
  ('2026-01-05 08:00Z', 'kettle', 9007199254740993, 316.08),
  ('2026-01-05 09:00Z', 'kettle', 1, 0.10), ('2026-01-05 09:00Z', 'kettle', 1, 0.10),
  ('2026-01-05 09:00Z', 'kettle', 1, 0.20),
  ('2026-01-05 09:30Z', '<img src=x onerror=alert(1)>' || repeat('W', 80), 1, 12345678901234567.89)`

// console is a browser in front of a node. A proxy between them can make the node lie.
type console struct {
	*browser.Page
	conn        *pgconn.PgConn
	genesisHash string
	genesisFile string
	nodeURL     string
	keys        map[string]*client.Key // of the organisations, for as and try
	// query, if set, is proven in place of the requested one. forge alters the rows in proofs.
	query atomic.Pointer[string]
	forge atomic.Bool
	// loseReceipt drops the response to the next transaction.
	loseReceipt atomic.Bool
	// loseAll drops the responses to all transactions, and away those to all requests for data.
	loseAll, away atomic.Bool
}

// substituted is the header of a request whose query was replaced. Its proof is not forged as well.
const substituted = "X-Substituted"

// openConsole runs a script on a node, and opens a browser.
func openConsole(t *testing.T, n *nodetest.Network, script string) *console {
	c := &console{genesisFile: n.GenesisFile(), nodeURL: n.URL()}
	genesis, err := os.ReadFile(n.GenesisFile())
	if err != nil {
		t.Fatal(err)
	}
	c.genesisHash = fmt.Sprintf("%x", sha256.Sum256(genesis))
	if c.conn, err = pgconn.Connect(t.Context(), n.DSN("weir")); err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { _ = c.conn.Conn().Close() })
	proxy := proxytest.New(t, n.URL())
	proxy.ErrorHandler = func(http.ResponseWriter, *http.Request, error) {} // the page has gone
	proxy.ModifyResponse = func(r *http.Response) error {
		if r.Request.URL.Path == api.PathTx && (c.loseReceipt.Swap(false) || c.loseAll.Load()) ||
			c.away.Load() && strings.HasPrefix(r.Request.URL.Path, "/v1/") {
			return io.ErrUnexpectedEOF
		}
		if r.Request.URL.Path != api.PathProve || !c.forge.Load() ||
			r.Request.Header.Get(substituted) != "" {
			return nil
		}
		defer r.Body.Close()
		file, err := io.ReadAll(r.Body)
		forged := bytes.ReplaceAll(file, []byte("kettle"), []byte("kittle"))
		r.Body = io.NopCloser(bytes.NewReader(forged))
		return err
	}
	server := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		if sql := c.query.Load(); sql != nil && r.URL.Path == api.PathProve {
			body := fmt.Sprintf(`{"sql": %q}`, *sql)
			r = r.Clone(r.Context())
			r.Header.Set(substituted, "yes")
			r.Body, r.ContentLength = io.NopCloser(strings.NewReader(body)), int64(len(body))
		}
		proxy.ServeHTTP(w, r)
	}))
	t.Cleanup(server.Close)
	c.Page = browser.Open(t, server.URL)
	for sql := range strings.SplitSeq(script, ";") {
		c.exec(sql)
	}
	return c
}

func (c *console) exec(sql string) {
	c.T.Helper()
	if _, err := c.conn.Exec(c.T.Context(), sql).ReadAll(); err != nil {
		c.T.Fatalf("%s: %v", sql, err)
	}
}

// try runs a statement that an organisation signs with its admin key.
func (c *console) try(org, sql string) error {
	node, err := client.New(c.nodeURL)
	if err != nil {
		return err
	}
	defer node.Close()
	signer, err := node.NewSigner(c.T.Context(), c.keys[org], org)
	if err == nil {
		_, err = signer.Exec(c.T.Context(), sql)
	}
	return err
}

// as is try for a statement that must succeed.
func (c *console) as(org, sql string) {
	c.T.Helper()
	if err := c.try(org, sql); err != nil {
		c.T.Fatalf("%s: %v", sql, err)
	}
}

func (c *console) open(path string, width, height int) {
	c.T.Helper()
	c.Ask("Emulation.setDeviceMetricsOverride", map[string]any{
		"width": width, "height": height, "deviceScaleFactor": 1, "mobile": false,
	}, nil)
	c.Ask("Page.navigate", map[string]any{"url": c.Home + "/#/" + path}, nil)
}

// has waits until an element that matches the selector contains each text.
func (c *console) has(selector string, texts ...string) {
	c.T.Helper()
	for _, text := range texts {
		c.Until(fmt.Sprintf("[...document.querySelectorAll(%q)].some((e) => e.textContent.includes(%q))",
			selector, text))
	}
}

// await waits for a condition outside the page.
func (c *console) await(what string, holds func() bool) {
	c.T.Helper()
	for end := time.Now().Add(2 * time.Minute); !holds(); time.Sleep(50 * time.Millisecond) {
		if time.Now().After(end) {
			c.T.Fatalf("never true: %s", what)
		}
	}
}

// fits waits until the elements that match the selector exist and are as wide as their content.
func (c *console) fits(selector string) {
	c.T.Helper()
	c.Until(fmt.Sprintf(`((all) => all.length > 0 && all.every((e) => e.scrollWidth <= e.clientWidth))(
		[...document.querySelectorAll(%q)])`, selector))
}

// drawn is true once the chart's canvas has a pixel in the colour of the first series.
const drawn = `(() => {
	const canvas = document.querySelector(".plot canvas");
	if (!canvas?.width) return false;
	const rgb = getComputedStyle(document.querySelector(".key"), "::before").backgroundColor;
	const want = rgb.match(/\d+/g).map(Number);
	const { data } = canvas.getContext("2d").getImageData(0, 0, canvas.width, canvas.height);
	return data.some((_, i) => i % 4 === 0 && want.every((n, k) => data[i + k] === n));
})()`

// TestInBrowser shares one node and one browser between its parts, which run in order.
func TestInBrowser(t *testing.T) {
	longtest.Require(t, "drives a browser")
	verifytest.UseFresh(t)
	c := openConsole(t, nodetest.Start(t), shop+";"+orders)
	for _, part := range []struct {
		name string
		run  func()
	}{
		{"overview", c.overview},
		{"exact numbers and charts", c.charts},
		{"plain view", c.plainView},
		{"wall without a time column", c.wallWithoutTime},
		{"wall", c.wall},
		{"wall of a lying node", c.lyingNode},
		{"totals", c.totals},
		{"verdicts", c.verdicts},
		{"the present", c.present},
	} {
		t.Log(part.name)
		part.run()
	}
	if c.Run("document.images.length") != 0.0 {
		t.Error("a value has become markup")
	}
	for _, fault := range c.Faults() {
		t.Error(fault)
	}
}

func (c *console) overview() {
	c.open("", 1280, 800)
	c.Shows("in the stream shop.orders", "shop.a_view_with_a_long_name")
	c.fits("html, .scroll")
	// The strip has no gap that is wider than the longest pause between the node's blocks.
	c.Until(`(async () => {
		const node = await import("/console/lib/node.js"), { height } = await node.status();
		const stop = new AbortController(), times = [];
		await node.blocks(0, stop.signal, (b) => {
			if (b.height > 1) times.push(Date.parse(b.time));
			if (b.height >= height) stop.abort();
		}).catch(() => {});
		const widest = (list) => Math.max(0, ...list.slice(1).map((x, i) => x - list[i]));
		const path = document.querySelector(".signatures path").getAttribute("d");
		const lines = [...path.matchAll(/M(-?[\d.]+)/g)].map((m) => 100 * m[1]); // in milliseconds
		return lines.length > 2 && widest(lines) < widest(times) + 1100;
	})()`)
}

func (c *console) charts() {
	c.open("data/shop.sales", 1280, 800)
	c.has("h1", "shop.sales")
	c.has("td", "316.08", "9007199254740993", "0.13333333333333333333", "12345678901234567.89")
	c.Until(`document.querySelector("td .cut")?.firstChild.data === "0.1333"`)
	c.Until(drawn)
	c.has("figcaption", "2026-01-05 09:00:00+00", "kettle 0.40", "12,345,678,901,234,567.89")
	c.Run(`document.querySelector(".u-over").dispatchEvent(new MouseEvent("mouseenter"))`)
	c.Run(`(() => { const over = document.querySelector(".u-over"), at = over.getBoundingClientRect();
		over.dispatchEvent(new MouseEvent("mousemove", { clientX: at.x + 5, clientY: at.y + 5 })); })()`)
	c.has("figcaption", "kettle 316.08")

	c.open("data/shop.products", 390, 800)
	c.has(".bars li", "kettle9,007,199,254,740,996", "<img src=x")
	c.fits("html")

	c.open("ask/"+url.PathEscape("SELECT hour, sum(revenue) FROM shop.sales GROUP BY 1"), 1280, 800)
	c.has("button.main", "Run")
	c.Run(`document.querySelector("button.main").click()`)
	c.Until(drawn)
	c.exec("INSERT INTO shop.orders VALUES ('2026-01-05 10:00Z', 'mug', 1, 7.70)")
	c.has("figcaption", "sum 7.70")
}

func (c *console) plainView() {
	c.open("data/shop.kettles", 1280, 800)
	c.has("h1", "is a plain view")
	c.has("td", "316.08")
	c.Until(`!/backfilled|0 rows|Why\?|raised an error/.test(document.body.innerText)`)
	c.open("data", 1280, 800)
	c.has(".relations li", "plain view")
	c.open("", 1280, 800)
	c.has("th", "shop.products")
	c.Until(`!document.body.innerText.includes("kettles")`)
}

func (c *console) wallWithoutTime() {
	c.exec("CREATE TABLE stock (item text PRIMARY KEY, units int)")
	c.exec("INSERT INTO stock SELECT 'item ' || n, n FROM generate_series(1, 13) n")
	c.open("wall/stock", 1280, 720)
	c.has(".ranking:only-child", "top 10 of 13", "item 1313")
	c.fits("html, .bars b")
	c.Until("document.documentElement.scrollHeight <= innerHeight")
}

func (c *console) wall() {
	c.open("wall", 390, 844)
	c.has("h1", "shop.sales")
	c.has(".unverified .totals", "12,345,678,901,234,892.07", "9,007,199,254,740,998")
	c.has("footer", "Not verified")
	for _, size := range [][2]int{{390, 844}, {1280, 720}, {3840, 2160}, {1920, 1080}} {
		c.open("wall/shop.sales?trust="+c.genesisHash, size[0], size[1])
		c.has(".verified .totals", "12,345,678,901,234,892.07")
		c.fits("html, .totals button, .bars b, figcaption, footer")
		if size[0] > size[1] {
			c.Until("document.documentElement.scrollHeight <= innerHeight")
		}
	}
	c.Until(drawn)
	c.Until(`!document.querySelector(".totals").textContent.includes("basket")`)
	c.has(".ranking li:nth-child(2)", "kettle316.48")
	c.exec("INSERT INTO shop.orders VALUES ('2026-01-05 10:00Z', 'mug', 1, 400)")
	c.has(".verified .ranking li:nth-child(2)", "mug407.70")
	c.has("footer", "Verified in this page")
}

// lyingNode checks that the wall keeps its last verified figures, marked as such, whatever else the
// node sends.
func (c *console) lyingNode() {
	c.forge.Store(true)
	c.has("[role=alert]", "proof failed verification")
	c.exec("INSERT INTO shop.orders VALUES ('2026-01-05 10:00Z', 'mug', 1, 1)")
	c.query.Store(new("SELECT * FROM shop.sales WHERE product = 'mug'"))
	c.has("[role=alert]", "a different query")
	c.has(".stopped .ranking", "kettle316.48", "mug407.70")
	c.Until(drawn) // now in grey
	c.forge.Store(false)
	c.query.Store(nil)
	c.has(".verified .ranking", "mug408.70")

	c.open("wall/shop.sales?trust="+strings.Repeat("0", 64), 1280, 720)
	c.Shows("This node does not belong to the network that you trust.")
	c.Until(`!document.querySelector(".totals, .strike")`)
}
