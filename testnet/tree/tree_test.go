package tree

import (
	"context"
	"encoding/json"
	"flag"
	"fmt"
	"math/rand/v2"
	"os/exec"
	"path/filepath"
	"strings"
	"sync"
	"testing"
	"time"

	"weir/internal/longtest"
	"weir/node/setup"
	"weir/testnet"
)

var kills = flag.Int("kills", 8, "nodes that TestParentEqualsPartsAfterKills kills")

const partSQL = `CREATE STREAM sales (at timestamptz, item int, WATERMARK FOR at AS at);
	CREATE MATERIALIZED VIEW odd AS SELECT at, item FROM sales WHERE item % 2 = 1;
	CREATE MATERIALIZED VIEW items AS SELECT item, count(*) AS n FROM sales GROUP BY item;
	CREATE MATERIALIZED VIEW seconds AS SELECT window_end, count(*) AS n
		FROM TUMBLE(sales, at, INTERVAL '1 second') GROUP BY window_end EMIT ON WINDOW CLOSE`

const parentSQL = `CREATE STREAM sales FROM NETWORK part1, part2 STREAM sales;
	CREATE STREAM odd FROM NETWORK part1, part2 VIEW odd;
	CREATE TABLE items FROM NETWORK part1, part2 VIEW items;
	CREATE STREAM seconds FROM NETWORK part1, part2 VIEW seconds`

func must(t *testing.T, err error) {
	t.Helper()
	if err != nil {
		t.Fatal(err)
	}
}

// TestParentEqualsPartsAfterKills kills nodes of all networks, and so their relays, under load.
// Each network has two validators, so most kills halt one. Half way, a validator of a part leaves.
func TestParentEqualsPartsAfterKills(t *testing.T) {
	longtest.RequireAll(t, "builds weir and runs three networks")
	weir := filepath.Join(t.TempDir(), "weir")
	out, err := exec.Command("go", "build", "-o", weir, "weir/cmd/weir").CombinedOutput()
	if err != nil {
		t.Fatalf("%v: %s", err, out)
	}
	ctx, cancel := context.WithTimeout(t.Context(), 5*time.Minute+time.Duration(*kills)*10*time.Second)
	defer cancel()
	ports, err := testnet.FreePortsFrom(19_100, 6)
	must(t, err)
	tree, err := Create(Options{
		Dir: t.TempDir(), Parts: Names(2), PartNodes: 2, ParentNodes: 2, BasePort: ports.PG,
		Executable: weir,
	})
	must(t, err)
	defer tree.Down()
	must(t, tree.Start(ctx, true))
	must(t, tree.Link(ctx, partSQL, parentSQL))

	var writers sync.WaitGroup
	writing, stop := context.WithCancel(ctx)
	defer stop()
	const insert = "INSERT INTO sales SELECT now(), i * i FROM generate_series(1, %d) i"
	for _, part := range tree.Parts {
		writers.Go(func() {
			for i := 0; writing.Err() == nil; i++ {
				// it may be down
				_ = Exec(writing, part.Nodes[i%2], setup.OwnerRole, fmt.Sprintf(insert, 1+i%50))
				time.Sleep(100 * time.Millisecond)
			}
		})
	}
	rng := rand.New(rand.NewPCG(38, 1))
	for k := range *kills {
		if k == *kills/2 {
			removeValidator(ctx, t, tree.Parts[0])
		}
		time.Sleep(time.Duration(rng.IntN(1500)) * time.Millisecond)
		must(t, tree.Networks()[rng.IntN(3)].Kill(rng.IntN(2)))
		must(t, tree.Start(ctx, true))
	}
	stop()
	writers.Wait()
	for _, part := range tree.Parts {
		must(t, Exec(ctx, part.Nodes[0], setup.OwnerRole, fmt.Sprintf(insert, 1)))
		for relation, columns := range map[string]string{
			"sales": "at, item", "odd": "at, item", "items": "item, n", "seconds": "window_end, n",
		} {
			query := fmt.Sprintf("SELECT count(*), md5(string_agg(concat(%s), ' ' ORDER BY %[1]s)) FROM %s",
				strings.Replace(columns, ",", ", '/'::text,", 1), relation)
			awaitEqual(ctx, t, tree.Parent, query+" WHERE network = '"+part.ChainID+"'", part, query)
		}
	}
}

func removeValidator(ctx context.Context, t *testing.T, n *testnet.Network) {
	res, err := Await(ctx, n, "SELECT validator FROM weir_validators")
	must(t, err)
	for _, sql := range []string{
		"CALL propose($$ALTER SYSTEM SET epoch_ms = 1000$$)", "CALL leave('" + *res.Rows[0][0] + "')",
	} {
		must(t, execAsAdmin(ctx, n, sql))
	}
	_, err = Await(ctx, n, "SELECT 1 FROM weir_validators WHERE power = 0")
	must(t, err)
}

func awaitEqual(
	ctx context.Context, t *testing.T, parent *testnet.Network, imported string,
	part *testnet.Network, own string,
) {
	rows := func(n *testnet.Network, query string) string {
		res, err := Await(t.Context(), n, query)
		if err != nil {
			return n.ChainID + ": " + err.Error()
		}
		b, _ := json.Marshal(res.Rows)
		return string(b)
	}
	for ; ; time.Sleep(200 * time.Millisecond) {
		got, want := rows(parent, imported), rows(part, own)
		if got == want && !strings.Contains(got, "null") {
			t.Log(part.ChainID, got)
			return
		} else if ctx.Err() != nil {
			t.Fatalf("%s gives %s, not %s\n%s", imported, got, want, rows(parent, "TABLE weir_links"))
		}
	}
}
