package edge

import (
	"bytes"
	"context"
	"encoding/json"
	"io"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"github.com/jackc/pgx/v5"
	"github.com/spf13/cobra"

	"weir/app/auth"
	"weir/client"
	"weir/cmd/internal/cli"
	"weir/edge/source"
	"weir/node/nodetest"
)

// fixture runs commands with a home and a network.
type fixture struct {
	t    *testing.T
	home string
	node string

	sources map[string]source.Open
}

func (d *fixture) run(ctx context.Context, in io.Reader, args ...string) (out string, status int) {
	var stdout, stderr bytes.Buffer
	sh := &cli.Shell{Out: &stdout, Err: &stderr}
	root := Shell{
		In: in, Out: &stdout, Err: &stderr, Print: sh.Print, LoadKey: client.HomeKeys(d.home).Load,
		JSON:    func() bool { return sh.Output == cli.JSON },
		HomeDir: func() (string, error) { return d.home, nil },
		NodeFlag: func(cmd *cobra.Command, to *[]string) {
			cmd.Flags().StringSliceVar(to, "node", []string{d.node}, "")
		},
		Connect:      func(nodes ...string) (*client.Client, error) { return client.New(nodes...) },
		ExtraSources: d.sources,
	}.Command()
	root.PersistentFlags().StringVar(&sh.Output, "output", cli.Text, "")
	root.PersistentPreRunE = func(*cobra.Command, []string) error { return sh.Begin() }
	status = sh.Run(ctx, root, args)
	if stderr.Len() > 0 {
		d.t.Logf("%q says: %s", args, stderr.String())
	}
	return stdout.String() + stderr.String(), status
}

const plant = `
[network.plant]
nodes = ["NODE"]
role = "scales"

[[source]]
name = "scale-1"
from = "stdin:"
match = '^(?P<kg>[0-9.]+) kg (?P<item>\w+)$'
time = "received"
bad = "aside"
to = ["plant.weights"]
gaps = "plant.gaps"
`

// owner starts a network, and returns a function that runs statements as its owner.
func owner(t *testing.T) (n *nodetest.Network, exec func(sql string)) {
	t.Helper()
	if testing.Short() {
		t.Skip("runs a validator")
	}
	admin, err := client.GenerateKey("admin")
	if err != nil {
		t.Fatal(err)
	}
	n = nodetest.Start(t, nodetest.Signs(admin.Private), func(g *auth.Genesis) {
		g.Roles[0].Keys[0].Admin = true
	})
	c, err := client.New(n.URL())
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(c.Close)
	signer, err := c.NewSigner(t.Context(), admin, "weir")
	if err != nil {
		t.Fatal(err)
	}
	return n, func(sql string) {
		t.Helper()
		if _, err := signer.Exec(t.Context(), strings.TrimSuffix(sql, ";")); err != nil {
			t.Fatalf("%s: %v", sql, err)
		}
	}
}

// TestEdge follows the steps of a user who connects a scale: check, try, enrol and run.
func TestEdge(t *testing.T) {
	n, exec := owner(t)
	d := &fixture{t: t, home: t.TempDir(), node: n.URL()}
	exec("CREATE ROLE scales")
	exec("CREATE STREAM weights (kg numeric(8,2), item text, received timestamptz)")
	file := filepath.Join(d.home, "edge.toml")
	text := strings.ReplaceAll(plant, "NODE", n.URL())
	if err := os.WriteFile(file, []byte(text), 0o600); err != nil {
		t.Fatal(err)
	}
	out, status := d.run(t.Context(), nil, "check", file)
	if status != 0 || !strings.Contains(out, "plant.weights") || !strings.Contains(out, "promise") {
		t.Fatal(status, out)
	}
	out, status = d.run(t.Context(), strings.NewReader("1.5 kg nuts\nnoise\x1b"), "try", file)
	if status != 0 || !strings.Contains(out, "kg=1.50  item=nuts") || strings.Contains(out, "\x1b") ||
		!strings.Contains(out, "no row") {
		t.Error(status, out)
	}
	if out, status = d.run(t.Context(), nil, "enrol", file); status != 0 {
		t.Fatal(out)
	}
	t.Log(out)
	for _, sql := range strings.Split(out, "\n") {
		if sql != "" && !strings.HasPrefix(sql, "--") {
			exec(sql)
		}
	}
	d.weigh(file)
	conn, err := pgx.Connect(t.Context(), n.DSN("weir"))
	if err != nil {
		t.Fatal(err)
	}
	defer conn.Close(context.Background())
	var sum string
	err = conn.QueryRow(t.Context(), "SELECT sum(kg)::text FROM weights").Scan(&sum)
	if err != nil || sum != "3.75" {
		t.Error(sum, err)
	}
	out, status = d.run(t.Context(), nil, "spool", "check", filepath.Join(d.home, "spool", "scale-1"))
	if status != 0 || !strings.HasPrefix(out, "0 records") { // all records are committed
		t.Error(status, out)
	}
}

// weigh runs the gateway, sends two weighings, and checks the status while it runs.
func (d *fixture) weigh(file string) {
	t := d.t
	in, scale := io.Pipe()
	ended := make(chan string)
	go func() {
		out, _ := d.run(t.Context(), in, "run", file)
		ended <- out
	}()
	for _, line := range []string{"1.5 kg nuts\n", "noise\n", "2.25 kg figs\n"} {
		if _, err := io.WriteString(scale, line); err != nil {
			t.Fatal(err)
		}
	}
	out, status := "", 0
	var all []struct {
		Sources []struct {
			Flows []struct{ Rows, Aside int64 }
		}
	}
	for end := time.Now().Add(time.Minute); ; time.Sleep(50 * time.Millisecond) {
		out, status = d.run(t.Context(), nil, "status", "--output", "json")
		if status != 0 || json.Unmarshal([]byte(out), &all) != nil {
			t.Fatal(status, out)
		}
		if len(all) == 1 && all[0].Sources[0].Flows[0].Rows == 2 {
			break
		}
		if time.Now().After(end) {
			t.Fatal("the rows are not in: ", out)
		}
	}
	if all[0].Sources[0].Flows[0].Aside != 1 {
		t.Error(out)
	}
	if out, _ = d.run(t.Context(), nil, "status"); !strings.Contains(out, "scale-1") {
		t.Error(out)
	}
	_ = scale.Close() // never fails
	if out := <-ended; strings.Count(out, "\n") != 2 || !strings.Contains(out, "did not fit are in") {
		t.Error(out)
	}
}

// TestOneLine checks that rejected input stays spooled for the same command line, and that the
// command reports this. A later command for another relation sends only its own rows.
func TestOneLine(t *testing.T) {
	n, exec := owner(t)
	d := &fixture{t: t, home: t.TempDir(), node: n.URL()}
	key, err := client.HomeKeys(d.home).Create("scale")
	if err != nil {
		t.Fatal(err)
	}
	for _, sql := range []string{
		"CREATE ROLE scales", "CREATE STREAM weights (kg bigint)", "CREATE STREAM notes (kg bigint)",
		"CALL add_key('scales', '" + key.Public().String() + "', 'stdin')",
	} {
		exec(sql)
	}
	feed := func(text, to string, more ...string) (string, int) {
		return d.run(t.Context(), strings.NewReader(text), append([]string{
			"run", "stdin:", "--frame", "json", "--to", to, "--key", "scale", "--role", "scales",
		}, more...)...)
	}
	const waits = "1 record waits in "
	out, status := feed(`{"kg":1}`, "weights")
	_, sql, _ := strings.Cut(out, "can authorise this source with: ")
	sql, _, ok := strings.Cut(sql, ";")
	if status == 0 || !ok || !strings.Contains(out, waits) {
		t.Fatal(status, out)
	}
	exec(sql)
	exec(strings.Replace(sql, "weights", "notes", 1))
	if out, status = feed("", "weights"); status != 0 || out != "" {
		t.Error(status, out)
	}
	out, status = feed(`{"kg":2} {"kilos":3}`+"\n"+`{"kg":4}`, "notes")
	if status != 1 || !strings.Contains(out, "2 records wait in ") {
		t.Error(status, out)
	}
	out, status = feed("", "notes", "--bad", "aside")
	if status != 1 || !strings.Contains(out, "1 record does not fit") {
		t.Error(status, out)
	}
	conn, err := pgx.Connect(t.Context(), n.DSN("weir"))
	if err != nil {
		t.Fatal(err)
	}
	defer conn.Close(context.Background())
	var got string
	err = conn.QueryRow(t.Context(), "SELECT (SELECT sum(kg) FROM weights)::text || ' ' || "+
		"(SELECT sum(kg) FROM notes)::text").Scan(&got)
	if err != nil || got != "1 4" {
		t.Error(got, err)
	}
}
