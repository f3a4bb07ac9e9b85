package node_test

import (
	"flag"
	"testing"

	abci "github.com/cometbft/cometbft/abci/types"

	"weir/client/verdict"
	"weir/consensus"
	"weir/node/home"
	"weir/node/maintenance"
	"weir/testnet/recorded"
)

// These are like version1, for later protocol versions. The file "make" in each has produced it.
const version2, version3, version4 = "testdata/v2", "testdata/v3", "testdata/v4"

var recordTo = flag.String("chain", "", "folder for the chain of a recorded home")

func TestVersion2(t *testing.T) {
	checkRecordedHome(t, version2,
		map[string]int{"view.weir": 3, "stream.weir": 4, "functions.weir": 3})
}

func TestVersion3(t *testing.T) {
	checkRecordedHome(t, version3,
		map[string]int{"view.weir": 3, "functions.weir": 2, "lineage.weir": 1, "blinded.weir": 2})
}

func TestVersion4(t *testing.T) {
	checkRecordedHome(t, version4, map[string]int{
		"rules.weir": 2, "values.weir": 1, "lineage.weir": 1, "customer.weir": 2, "call.weir": 1,
	},
		[2]string{"CALL book('r1', '[2,4)', NULL)", "23P01"},
		[2]string{"CALL book('r3', '[2,4)', NULL)", "CALL [[5]]"},
		[2]string{"SELECT count(*) FROM booking_log", "SELECT 1 [[5]]"},
		[2]string{"UPDATE holdings SET units = -units", "23514"},
		[2]string{"ALTER MATERIALIZED VIEW paused RESUME", "ALTER MATERIALIZED VIEW []"},
		[2]string{"TABLE paused", "SELECT 1 [[usd 1265.78]]"},
	)
	_, err := verdict.Verify(readFile(t, version4, "rules.weir"), verdict.Options{
		Genesis:    readFile(t, openRecordedHome(t, version4).home, "config", "genesis.json"),
		ApprovedBy: []string{"weir", "beta"},
	})
	if err != nil {
		t.Error(err)
	}
}

// provenRows verifies the proof of a query or a call, and returns its rows.
func provenRows(file []byte, o verdict.Options) ([][]*string, error) {
	if verdict.IsCall(file) {
		c, err := verdict.VerifyCall(file, o)
		if err != nil {
			return nil, err
		}
		return c.Outcome.Rows, nil
	}
	v, err := verdict.Verify(file, o)
	if err != nil {
		return nil, err
	}
	return v.Answer.Rows, nil
}

// checkRecordedHome opens a home. Its blocks must replay to the same hashes, queries must
// return the same results, the old proofs must verify, and the network must continue, after an
// upgrade if its version is not writable. further has more statements for that, with outcomes.
func checkRecordedHome(
	t *testing.T, folder string, rowsOfProofs map[string]int, further ...[2]string,
) {
	if testing.Short() {
		t.Skip("runs a validator for some seconds")
	}
	n := openRecordedHome(t, folder)
	trust := verdict.Options{Genesis: readFile(t, n.home, "config", "genesis.json")}
	for file, want := range rowsOfProofs {
		if rows, err := provenRows(readFile(t, folder, file), trust); err != nil || len(rows) != want {
			t.Errorf("%s has %d rows, want %d: %v", file, len(rows), want, err)
		}
	}
	if *recordTo != "" {
		recordHome(t, n.home)
	}
	n.start(t)
	c := n.connect(t)
	checkRecordedQueries(t, c, folder)
	n.operator(t).Upgrade(n.home)
	checkRecordedQueries(t, c, folder)
	run(t, c, "INSERT 0 1", "INSERT INTO cities (name) VALUES ('Bodø')")
	run(t, c, "INSERT 0 1", "INSERT INTO meters (meter, city) SELECT 'm4', max(id) FROM cities")
	var meters int
	err := c.QueryRow(t.Context(), "SELECT meters FROM city_totals WHERE city = 'Bodø'").Scan(&meters)
	if err != nil || meters != 1 {
		t.Errorf("the views have %d meters in Bodø after a new one: %v", meters, err)
	}
	for _, step := range further {
		expectOutcome(t, c.PgConn(), step[0], step[1])
	}
	if err := n.stop(); err != nil {
		t.Fatal(err)
	}
	r, err := maintenance.Audit(t.Context(), n.home, maintenance.AuditOptions{From: 1})
	if err != nil || r.Fault != nil {
		t.Errorf("executed again: %+v, %v", r, err)
	}
}

// recordHome records the blocks of a home, which contain transactions as sessions and the loader
// send them.
func recordHome(t *testing.T, dir string) {
	must := func(err error) {
		t.Helper()
		if err != nil {
			t.Fatal(err)
		}
	}
	gen, err := home.ReadGenesis(dir)
	must(err)
	c := recorded.Chain{Start: recorded.Start{Domain: gen.Domain, Founders: gen.Founders}}
	c.Init, err = consensus.Genesis(dir)
	must(err)
	stores, err := consensus.OpenStores(dir)
	must(err)
	for h := int64(1); h < stores.Height(); h++ {
		b := recorded.Block{Agreed: &abci.ResponseFinalizeBlock{}}
		b.Request, err = stores.Request(h)
		must(err)
		b.Agreed.AppHash, _, err = stores.Agreed(h)
		must(err)
		c.Blocks = append(c.Blocks, b)
	}
	must(stores.Close())
	must(c.Save(t.Context(), *recordTo, "home"))
}
