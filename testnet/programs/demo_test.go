package programs

import (
	"os"
	"os/exec"
	"regexp"
	"strconv"
	"strings"
	"testing"
	"time"

	"weir/client"
	"weir/client/api"
	"weir/internal/longtest"
	"weir/testnet"
)

// weir demo --keep-running returns, and leaves a network of four organisations that goes on
// receiving events until it is stopped.
func TestKeptDemo(t *testing.T) {
	longtest.Require(t, "builds weir and runs a network of processes")
	binary, err := weirBinary()
	if err != nil {
		t.Fatal(err)
	}
	ports, err := testnet.FreePortsFrom(8_200, 4)
	if err != nil {
		t.Fatal(err)
	}
	tmp := t.TempDir()
	weir := func(args ...string) string {
		t.Helper()
		cmd := exec.Command(binary, args...)
		cmd.Env = append(os.Environ(), "TMPDIR="+tmp)
		out, err := cmd.CombinedOutput()
		if err != nil {
			t.Fatalf("weir %v: %v\n%s", args, err, out)
		}
		return string(out)
	}
	await := func(what string, holds func() bool) {
		t.Helper()
		for end := time.Now().Add(time.Minute); !holds(); time.Sleep(200 * time.Millisecond) {
			if time.Now().After(end) {
				t.Fatalf("never true: %s", what)
			}
		}
	}
	out := weir("demo", "--keep-running", "--base-port", strconv.Itoa(ports.PG))
	dir := regexp.MustCompile(`down --dir (\S+)`).FindStringSubmatch(out)[1]
	t.Cleanup(func() { weir("testnet", "down", "--dir", dir, "--remove") })
	found := regexp.MustCompile(
		`(?s)process (\d+) replays.*(http://\S+)/#/wall/agency\.sales\?trust=`).
		FindStringSubmatch(out)
	if found == nil {
		t.Fatalf("the output names no sender or no wall:\n%s", out)
	}
	if regexp.MustCompile(`closed_windows\s+-+\s+0\n`).MatchString(out) {
		t.Errorf("no window has closed:\n%s", out)
	}
	n, err := testnet.Open(dir)
	if err != nil {
		t.Fatal(err)
	}
	airline, agency := found[2], n.Nodes[2].HTTP()
	for query, node := range map[string]string{
		"SELECT 'yes' FROM weir_validators HAVING count(DISTINCT org) = 4":                    airline,
		"SELECT 'yes' FROM airports HAVING sum(flights) > 20010":                              airline,
		"SELECT 'yes' FROM agency.bookings WHERE weir_producer LIKE '%live' LIMIT 1":          agency,
		"SELECT 'yes' FROM flights_late HAVING count(*) FILTER (WHERE flight_id = 20000) = 0": airline,
	} {
		await(query, func() bool {
			return strings.Contains(weir("sql", "--home", dir, "--node", node, "-c", query), "yes")
		})
	}
	checkSearchPath(t, found[2])
	weir("testnet", "down", "--dir", dir)
	await("the sender has ended", func() bool {
		line, _ := os.ReadFile("/proc/" + found[1] + "/cmdline")
		return len(line) == 0
	})
}

// checkSearchPath checks that a request to the airline's node can resolve names as the agency does.
func checkSearchPath(t *testing.T, url string) {
	c, err := client.New(url)
	if err != nil {
		t.Fatal(err)
	}
	defer c.Close()
	for path, finds := range map[api.SearchPath]bool{
		{}: false, {Role: "agency"}: true, {List: "public"}: false, {List: "x, agency"}: true,
		{List: `"$user"`, Role: "agency"}: true,
	} {
		ctx := api.WithSearchPath(t.Context(), path)
		_, described := c.Relation(ctx, "sales")
		_, queried := c.Query(ctx, "SELECT count(*) FROM sales")
		_, proven := c.ProveRanges(ctx, "SELECT count(*) FROM sales")
		for _, err := range []error{described, queried, proven} {
			if (err == nil) != finds {
				t.Errorf("%+v: %v", path, err)
			}
		}
	}
}

// The members of a kept demo can go on to propose and vote.
func TestKeptDemoHasAdminKeys(t *testing.T) {
	longtest.Require(t, "builds weir and runs a network of processes")
	binary, err := weirBinary()
	if err != nil {
		t.Fatal(err)
	}
	ports, err := testnet.FreePortsFrom(8_200, 3)
	if err != nil {
		t.Fatal(err)
	}
	t.Setenv("TMPDIR", t.TempDir())
	weir := func(args ...string) string {
		t.Helper()
		out, err := exec.Command(binary, args...).CombinedOutput()
		if err != nil {
			t.Fatalf("weir %v: %v\n%s", args, err, out)
		}
		return string(out)
	}
	out := weir("demo", "charging", "--keep-running", "--base-port", strconv.Itoa(ports.PG))
	found := regexp.MustCompile(`--home (\S+) --node (\S+)`).FindStringSubmatch(out)
	t.Cleanup(func() { weir("testnet", "down", "--dir", found[1], "--remove") })
	weir("sql", "--home", found[1], "--node", found[2], "--key", "supplier", "--role", "supplier",
		"-c", "CALL propose('CREATE TABLE notes (n int)', role => 'clearing')")
}
