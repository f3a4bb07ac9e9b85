package main

import (
	"archive/tar"
	"bytes"
	"context"
	"encoding/csv"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"os"
	"path/filepath"
	"regexp"
	"strings"
	"testing"
	"time"

	"github.com/jackc/pgx/v5/pgconn"
	"github.com/klauspost/compress/zstd"

	"weir/client"
	"weir/client/api"
	"weir/internal/longtest"
	"weir/node/config"
	"weir/protocol"
	"weir/testnet"
)

func TestFourOrganisationsUpgradeFromVersion3(t *testing.T) {
	longtest.Require(t, "runs a network of processes")
	t.Parallel() // it mostly waits
	runScript(t, fmt.Sprint("upgrade.sh ", protocol.Newest), "jq", "xz")
}

// TestUpgradeFromVersion1 takes the home of the first release to the newest version, and interrupts
// the command at each stage.
func TestUpgradeFromVersion1(t *testing.T) {
	const recorded = "../../node/testdata/v1"
	o := newRecorded(t, recorded, t.TempDir())
	upgrade := []string{"upgrade", "--home", o.home, "--protocol", fmt.Sprint(protocol.Newest)}
	o.during(func() {
		o.expectRecordedAnswers(recorded)
		o.expect(exitFailed, "weir upgrade", "sql", "-c", "DELETE FROM meters")
		o.expect(exitDone, "2622B0B75E18C9658BA88FD043250100E54F522A  weir", "upgrade", "--dry-run")
		o.expect(exitFailed, "use --yes", "upgrade")
		o.expect(exitFailed, `--govern-role with one of ["weir"]`, "upgrade", "--govern-role", "x")
		for _, line := range []string{
			"version 2: begins", "version 2 since", "version 3: proposing", "version 3: begins",
			"version 4: begins", "replacing", "replacing public.city_totals",
		} {
			o.interruptAt(line, append(upgrade, "--yes")...)
		}
		o.must(append(upgrade, "--yes")...)
		o.expectVersion(protocol.Newest)
		o.expectRecordedAnswers(recorded)

		var again upgraded
		if err := o.read(&again, upgrade...); err != nil || len(again.Steps)+len(again.Replaced) > 0 {
			t.Fatalf("a second run: %+v, %v", again, err)
		}
		var left []string
		for _, object := range again.Outdated {
			left = append(left, object.Name)
			o.expect(exitDone, "", "sql", "-c", object.SQL)
		}
		if got := strings.Join(left, " "); got != "public.cents(numeric) public.bills" {
			t.Errorf("these are left: %+v", again.Outdated)
		}
		if out := o.must(upgrade...); !strings.HasSuffix(out, "there is nothing to do.\n") {
			t.Errorf("after the printed statements: %s", out)
		}
		o.expectRecordedAnswers(recorded)
		o.expect(exitDone, "INSERT", "sql", "-c", "INSERT INTO meters (meter) VALUES ('m5')")
	})
	o.expect(exitDone, "", "audit")
}

// TestUpgradeTakesOwnersFromAFile also has the upgrade remove a row that an operator has left, and
// that would become an organisation.
func TestUpgradeTakesOwnersFromAFile(t *testing.T) {
	o := newRecorded(t, "../../node/testdata/v1", t.TempDir())
	admin, err := client.HomeKeys(o.home).Create("admin")
	check(t, err)
	file := filepath.Join(t.TempDir(), "owners.csv")
	check(t, os.WriteFile(file, fmt.Appendf(nil, "\ufeffvalidator,organisation,admin_key\r\n"+
		"2622b0b75e18c9658ba88fd043250100e54f522a, alpha, %s\r\n", admin.Public()), 0o600))
	o.during(func() {
		o.sign("CREATE TABLE protocol_owners " +
			"(validator text PRIMARY KEY, organisation text, admin_key text)")
		o.sign(fmt.Sprintf("INSERT INTO protocol_owners VALUES ('AB', 'stray', '%s')", admin.Public()))
		o.expect(exitFailed, `"AB" is not the address of a validator`, "upgrade", "--yes")
		o.expect(exitDone, "-- public.top_meters\nCREATE OR REPLACE MATERIALIZED VIEW",
			"upgrade", "--yes", "--keep-views", "--owners", file)
		o.expectVersion(protocol.Stable)
		o.expectValue("SELECT string_agg(org, ' ') FROM weir_orgs", "alpha")
		o.expectValue("SELECT max(protocol_version) FROM weir_views", "1")
	})
}

// TestUpgradeLeavesCorrectViewsAlone has views that were replaced from a window on, or that have
// inherited operators, so that their plans are not those of their texts.
func TestUpgradeLeavesCorrectViewsAlone(t *testing.T) {
	o := newRecorded(t, "../../node/testdata/v4", t.TempDir())
	o.during(func() {
		var res upgraded
		err := o.read(&res, "upgrade", "--home", o.home, "--dry-run")
		// One view may show rows that were erased.
		if err != nil || len(res.Steps) > 0 || len(res.Outdated) != 1 ||
			res.Outdated[0].Name != "public.hits" {
			t.Errorf("to its own version: %+v, %v", res, err)
		}
		out := o.must("upgrade", "--home", o.home, "--dry-run", "--protocol", "5")
		// Another takes the last value of two streams without sort keys, and a third has sessions.
		if !strings.Contains(out, "version 5 is a draft") || !strings.Contains(out, "public.latest") ||
			!strings.Contains(out, "public.bursts") || strings.Count(out, "\n  materialized view") != 3 {
			t.Errorf("to the draft: %s", out)
		}
		if !strings.Contains(out, "public.bookings of weir is closed to alice, analysts") ||
			!strings.Contains(out, "GRANT SELECT ON public.bookings TO alice, analysts") ||
			strings.Contains(out, "public.holdings of") {
			t.Errorf("the objects that lose readers: %s", out)
		}
		c, err := client.New(o.node)
		check(t, err)
		defer c.Close()
		for _, version := range []uint32{3, protocol.Newest + 1} {
			if _, err := c.Outdated(t.Context(), version, ""); !strings.Contains(fmt.Sprint(err), "4 to") {
				t.Errorf("the outdated views for version %d: %v", version, err)
			}
		}
	})
}

// TestDevUpgradesBeforeItAcceptsSQL connects as early as it can, again and again.
func TestDevUpgradesBeforeItAcceptsSQL(t *testing.T) {
	const recorded = "../../node/testdata/v1"
	base := t.TempDir()
	o := newRecorded(t, recorded, filepath.Join(base, "dev"))
	dev := func(version uint32, flags ...string) string {
		t.Helper()
		ctx, stop := context.WithCancel(t.Context())
		defer stop()
		var out bytes.Buffer
		done := make(chan int, 1)
		go func() {
			done <- run(ctx, append([]string{"dev", "--home", base}, flags...), nil, &out, &out, assemble())
			stop()
		}()
		conn, err := pgconn.Connect(ctx, o.wireURL())
		for ; err != nil && ctx.Err() == nil; conn, err = pgconn.Connect(ctx, o.wireURL()) {
			time.Sleep(time.Millisecond)
		}
		if err != nil {
			t.Fatalf("weir dev ends with %d: %s", <-done, &out)
		}
		check(t, conn.Exec(ctx, "UPDATE meters SET price = price WHERE false").Close())
		check(t, conn.Close(ctx))
		o.expectVersion(version)
		o.expectRecordedAnswers(recorded)
		o.expectValue("SELECT max(protocol_version) FROM weir_views", "1")
		if stop(); <-done != exitDone {
			t.Fatal(&out)
		}
		return out.String()
	}
	if out := dev(protocol.Stable); !strings.Contains(out, "protocol: version 4 since block") {
		t.Errorf("the first start: %s", out)
	}
	if out := dev(protocol.Stable); strings.Contains(out, "protocol:") {
		t.Errorf("the second start: %s", out)
	}
	if out := dev(5, "--protocol", "5"); !strings.Contains(out, "version 5 is a draft") {
		t.Errorf("a start with --protocol: %s", out)
	}
	dev(5)
	o.home = base
	o.expect(exitFailed, "cannot go back to version 4", "dev", "--protocol", "4")
	for _, command := range [][]string{{"dev"}, {"init"}, {"testnet", "up"}, {"upgrade"}} {
		for _, version := range []string{"3", "6"} {
			o.expect(exitUsage, "must be 4, or 5 for the draft", append(command, "--protocol", version)...)
		}
	}
}

func check(t *testing.T, err error) {
	t.Helper()
	if err != nil {
		t.Fatal(err)
	}
}

// newRecorded unpacks a recorded home as a local network with free ports.
func newRecorded(t *testing.T, folder, home string) *operated {
	t.Helper()
	if testing.Short() {
		t.Skip("runs a validator")
	}
	extractArchive(t, filepath.Join(folder, "home.tar.zst"), home)
	ports, err := testnet.FreePortsFrom(14_500+10*(os.Getpid()%50), 1)
	check(t, err)
	conf, err := config.Load(home)
	check(t, err)
	conf.Listen.PG, conf.Listen.HTTP = loopback(ports.PG), loopback(ports.HTTP)
	conf.Listen.Metrics = loopback(ports.Metrics)
	conf.Access = &config.Access{TrustLocal: true, Reviewed: true}
	check(t, conf.Write(home))

	file, free := filepath.Join(home, "config", "config.toml"), []int{ports.RPC, ports.P2P}
	text, err := os.ReadFile(file)
	check(t, err)
	text = regexp.MustCompile(`(?m)^laddr = "tcp:.*`).ReplaceAllFunc(text, func([]byte) (line []byte) {
		line, free = fmt.Appendf(nil, `laddr = "tcp://%s"`, loopback(free[0])), free[1:]
		return line
	})
	check(t, os.WriteFile(file, text, 0o600))
	moved := &testnet.Node{Home: filepath.Join(home, "before a move"), Ports: ports}
	text, err = json.Marshal(testnet.Network{Nodes: []*testnet.Node{moved}})
	check(t, err)
	check(t, os.WriteFile(filepath.Join(home, "testnet.json"), text, 0o600))
	return &operated{t: t, home: home, node: "http://" + conf.Listen.HTTP, pg: conf.Listen.PG}
}

func extractArchive(t *testing.T, archive, home string) {
	packed, err := os.ReadFile(archive)
	check(t, err)
	plain, err := zstd.NewReader(bytes.NewReader(packed))
	check(t, err)
	defer plain.Close()
	for r := tar.NewReader(plain); ; {
		h, err := r.Next()
		if errors.Is(err, io.EOF) {
			return
		}
		check(t, err)
		if path := filepath.Join(home, h.Name); !h.FileInfo().IsDir() {
			data, err := io.ReadAll(r)
			check(t, errors.Join(err, os.MkdirAll(filepath.Dir(path), 0o700)))
			check(t, os.WriteFile(path, data, 0o600))
		}
	}
}

// interrupter is a terminal at which somebody interrupts the command as soon as it prints a text.
type interrupter struct {
	bytes.Buffer
	text   string
	cancel func()
}

func (i *interrupter) Write(b []byte) (int, error) {
	if bytes.HasPrefix(b, []byte(i.text)) {
		i.cancel()
	}
	return i.Buffer.Write(b)
}

func (o *operated) interruptAt(text string, args ...string) {
	o.t.Helper()
	ctx, cancel := context.WithCancel(o.t.Context())
	defer cancel()
	out := &interrupter{text: text, cancel: cancel}
	status := run(ctx, args, nil, out, out, assemble())
	if status != exitFailed || !strings.Contains(out.String(), "the same command continues") {
		o.t.Fatalf("interrupted at %q: exit status %d\n%s", text, status, out)
	}
}

func (o *operated) wireURL() string { return "postgres://weir@" + o.pg + "/weir" }

// sign executes a statement with the owner's key.
func (o *operated) sign(statement string) {
	o.t.Helper()
	o.expect(exitDone, "", "sql", "--key", "weir", "-c", statement)
}

func (o *operated) expectVersion(want uint32) {
	o.t.Helper()
	var st api.Status
	if err := o.read(&st, "status", "--node", o.node); st.ProtocolVersion != int64(want) {
		o.t.Fatalf("the network has version %d, want %d: %v", st.ProtocolVersion, want, err)
	}
}

func (o *operated) expectValue(query, want string) {
	o.t.Helper()
	var res api.Result
	check(o.t, o.read(&res, "sql", "--node", o.node, "-c", query))
	if got := *res.Rows[0][0]; got != want {
		o.t.Errorf("%s returns %s, want %s", query, got, want)
	}
}

// expectRecordedAnswers compares the results of ask.sql with those of the home's release.
func (o *operated) expectRecordedAnswers(folder string) {
	o.t.Helper()
	queries, err := os.ReadFile(filepath.Join(folder, "ask.sql"))
	check(o.t, err)
	want, err := os.ReadFile(filepath.Join(folder, "expected.csv"))
	check(o.t, err)
	conn, err := pgconn.Connect(o.t.Context(), o.wireURL())
	check(o.t, err)
	defer conn.Close(o.t.Context())
	results, err := conn.Exec(o.t.Context(), string(queries)).ReadAll()
	check(o.t, err)
	var lines [][]string
	for _, r := range results {
		var names []string
		for _, f := range r.FieldDescriptions {
			names = append(names, f.Name)
		}
		lines = append(lines, names)
		for _, row := range r.Rows {
			var texts []string
			for _, cell := range row {
				texts = append(texts, string(cell))
			}
			lines = append(lines, texts)
		}
	}
	var got bytes.Buffer
	check(o.t, csv.NewWriter(&got).WriteAll(lines))
	if !bytes.Equal(got.Bytes(), want) {
		o.t.Errorf("the home answers\n%s\nnot\n%s", &got, want)
	}
}
