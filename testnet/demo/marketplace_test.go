package demo

import (
	"bytes"
	"fmt"
	"io"
	"io/fs"
	"net/http"
	"net/http/httptest"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/cockroachdb/pebble"

	"weir/client/networks"
	"weir/client/verdict"
	"weir/internal/longtest"
	"weir/internal/proxytest"
	"weir/light/deep"
	"weir/stream/row"
	"weir/stream/value"
	"weir/testnet"
	"weir/testnet/tree"
)

// TestPricesStayPrivate searches everything that the sellers send to the common network, and all
// its files. Its consensus logs hold the traffic between its validators, which is encrypted on the
// wire.
func TestPricesStayPrivate(t *testing.T) {
	longtest.Require(t, "builds weir and runs three networks")
	const item, price = "secret-anvil", "7919.3571246809" // too long to occur by chance
	ports, err := testnet.FreePortsFrom(19_000, 5)
	must(t, err)
	var mu sync.Mutex
	var traffic []byte
	m := &marketplace{
		story: story{dir: t.TempDir(), began: time.Now(), Options: Options{
			Out: t.Output(), BasePort: ports.PG, Verify: func(file, genesis []byte) (*Proven, error) {
				return deep.Verify(file, verdict.Options{Genesis: genesis})
			},
		}},
		prices:     [2]string{fmt.Sprintf("('%s', %s), ('rope', 1)", item, price), "('drill', 64)"},
		executable: filepath.Join(t.TempDir(), "weir"),
		via: func(url string) string {
			proxy := proxytest.New(t, url)
			proxy.ModifyResponse = func(r *http.Response) error {
				body, err := io.ReadAll(r.Body)
				mu.Lock()
				defer mu.Unlock()
				traffic, r.Body = append(traffic, body...), io.NopCloser(bytes.NewReader(body))
				return err
			}
			server := httptest.NewServer(proxy)
			t.Cleanup(server.Close)
			return server.URL
		},
	}
	out, err := exec.Command("go", "build", "-o", m.executable, "weir/cmd/weir").CombinedOutput()
	if err != nil {
		t.Fatalf("%v: %s", err, out)
	}
	if err = m.run(t.Context()); m.tree != nil {
		defer m.tree.Down()
	}
	must(t, err)
	claim, err := tree.Await(t.Context(), m.tree.Parts[0], "SELECT amount FROM claims")
	must(t, err)
	file, err := networks.Read(networks.Path(m.tree.Parent.Nodes[1].Home))
	must(t, err)
	relay, err := file["acme"].Connect()
	must(t, err)
	_, err = relay.Query(t.Context(), "TABLE prices")
	if !strings.Contains(fmt.Sprint(err), "42501") {
		t.Errorf("the relay's token reads the prices: %v", err)
	}
	must(t, m.tree.Down())

	mu.Lock()
	defer mu.Unlock()
	seller, common := contents(t, m.tree.Parts[0]), contents(t, m.tree.Parent)
	for name, data := range map[string][]byte{"traffic": traffic, "disks": common} {
		if !bytes.Contains(data, encoded(t, *claim.Rows[0][0])) {
			t.Errorf("the search does not find the exported total in the %s", name)
		}
		for _, secret := range [][]byte{[]byte(item), []byte(price), encoded(t, price)} {
			if bytes.Contains(data, secret) {
				t.Errorf("the %s of the common network have %q", name, secret)
			}
		}
	}
	if !bytes.Contains(seller, []byte(item)) || !bytes.Contains(seller, []byte(price)) {
		t.Error("the search does not find the price at its seller")
	}
}

func must(t *testing.T, err error) {
	t.Helper()
	if err != nil {
		t.Fatal(err)
	}
}

// encoded returns the bytes that a number has within a stored row.
func encoded(t *testing.T, number string) []byte {
	d, err := value.Parse(number, value.Of(value.Numeric))
	if err != nil {
		t.Fatal(err)
	}
	return row.AppendRowDatums(nil, []value.Datum{d})[1:] // without the bitmap of NULLs
}

// contents returns all files of a stopped network's nodes, and the uncompressed entries of its
// stores.
func contents(t *testing.T, n *testnet.Network) (all []byte) {
	var stores []string
	for _, node := range n.Nodes {
		must(t, filepath.WalkDir(node.Home, func(path string, d fs.DirEntry, err error) error {
			if err != nil || !d.Type().IsRegular() {
				return err
			}
			if d.Name() == "CURRENT" {
				stores = append(stores, filepath.Dir(path))
			}
			b, err := os.ReadFile(path)
			all = append(all, b...)
			return err
		}))
	}
	if len(stores) == 0 {
		t.Error("no store was found")
	}
	for _, dir := range stores {
		db, err := pebble.Open(dir, &pebble.Options{ReadOnly: true})
		must(t, err)
		it, err := db.NewIter(nil)
		must(t, err)
		for it.First(); it.Valid(); it.Next() {
			all = append(append(all, it.Key()...), it.Value()...)
		}
		must(t, it.Close())
		must(t, db.Close())
	}
	return all
}
